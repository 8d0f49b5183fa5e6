// Runs uploads one at a time: checks which files already exist and whether the rest fit, sends them, and reports the
// result.

import { signal } from '@preact/signals';
import { countText, listText, sizeText } from '../../../base/human-format.ts';
import { findExisting, freeNames } from '../files/actions.tsx';
import { kindOf } from '../files/kinds.ts';
import { isDecodedName } from '../../../model/thumbnail.ts';
import { storeThumbnail, generateThumbnail, originalBytesMax } from '../files/generate-thumbnail.ts';
import { closePrompt, showPrompt } from '../parts/dialog.tsx';
import { Button } from '../parts/page.tsx';
import { call, generateId, ApiError } from '../state/api.ts';
import { failureText, notice, localChangeCount } from '../state/notice.ts';
import { folderTitle } from '../state/people.ts';
import { childPath, nameOf, parentOf } from '../state/router.ts';
import { saveLocal } from '../state/session.ts';
import type { SelectedFile } from './selected-files.ts';
import { isResumed, type UploadObserver, withRetries, type UploadFile, sendAll } from './send.ts';

export interface ActiveUpload {
  readonly files: number;
  readonly bytes: number;
  readonly filesSent: number;
  readonly bytesSent: number;
  /** Absent while the files are being scanned. */
  readonly startedMs?: number;
  readonly retryCause?: ApiError | undefined;
  readonly stop: () => void;
}

type PlannedFile = UploadFile & { readonly replacedBytes?: number };

export const activeUpload = signal<ActiveUpload | undefined>(undefined);
let queueTail = Promise.resolve();

export function upload(folder: string, found: AsyncIterable<SelectedFile>): void {
  queueTail = queueTail.then(() => run(folder, found));
}

async function run(folder: string, found: AsyncIterable<SelectedFile>): Promise<void> {
  const stopped = new AbortController();
  let state: ActiveUpload = { files: 0, bytes: 0, filesSent: 0, bytesSent: 0, stop: () => stopped.abort() };
  const update = (changes: Partial<ActiveUpload>): void => {
    state = { ...state, ...changes };
    if (!stopped.signal.aborted) activeUpload.value = state;
  };
  const rejections: string[] = [];
  const progress: UploadObserver = {
    operation: generateId(),
    abort: stopped.signal,
    onSent: (files, bytes) => update({ filesSent: state.filesSent + files, bytesSent: state.bytesSent + bytes }),
    onRejected: (path, reason) => void rejections.push(`“${nameOf(path)}”: ${reason}.`),
    onWaiting: (retryCause) => update({ retryCause }),
  };
  let [skipped, errorText] = [0, ''];
  update({});
  notice.value = undefined;
  saveLocal('unfinished', folderTitle(folder));
  try {
    const [all, folders] = [[] as UploadFile[], [] as string[]];
    for await (const { relativePath, file } of found) {
      stopped.signal.throwIfAborted();
      if (file === undefined) folders.push(childPath(folder, relativePath));
      else all.push({ path: childPath(folder, relativePath), file });
    }
    const files = await resolveConflicts(all, progress);
    const bytes = files.reduce((sum, { file }) => sum + file.size, 0);
    skipped = all.length - files.length;
    await mustHaveSpace(folder, files, progress);
    update({ files: files.length, bytes, startedMs: Date.now() });
    for (let at = 0; at < folders.length; at += 200)
      await withRetries(progress, () =>
        call('makeFolders', { paths: folders.slice(at, at + 200), operation: progress.operation }),
      );
    await sendAll(files, progress);
    // Tiles generate any missing thumbnails later.
    generateThumbnails(files).catch(() => undefined);
  } catch (error) {
    errorText = stopped.signal.aborted
      ? 'Upload stopped.'
      : error instanceof ApiError
        ? failureText(error)
        : 'The browser could not read the files.';
  }
  stopped.abort();
  saveLocal('unfinished', undefined);
  const messages = [
    state.filesSent > 0
      ? `Uploaded ${countText(state.filesSent, 'file')} to “${folderTitle(folder)}”.`
      : 'No files were uploaded.',
    skipped > 0 ? `Skipped ${countText(skipped, 'existing file')}.` : '',
    rejections.length > 0 ? `Could not upload ${countText(rejections.length, 'file')}. ${rejections[0]}` : '',
    errorText,
  ];
  activeUpload.value = undefined;
  notice.value = {
    text: messages.filter(Boolean).join(' '),
    isError: errorText !== '' || rejections.length > 0,
    operation: state.filesSent > 0 ? progress.operation : undefined,
  };
  localChangeCount.value += 1;
}

function byFolder(files: readonly UploadFile[]): ReadonlyMap<string, readonly UploadFile[]> {
  const folders = new Map<string, UploadFile[]>();
  for (const each of files) {
    const group = folders.get(parentOf(each.path)) ?? [];
    group.push(each);
    folders.set(parentOf(each.path), group);
  }
  return folders;
}

const namesOf = (files: readonly UploadFile[]): string[] => files.map(({ path }) => nameOf(path));

/** Skips files with the same name, size and time. The user decides about other existing names. */
async function resolveConflicts(all: readonly UploadFile[], progress: UploadObserver): Promise<readonly PlannedFile[]> {
  const [fresh, conflicting, editors] = [[] as PlannedFile[], [] as PlannedFile[], new Set<string>()];
  const folders = byFolder(all);
  for (const [folder, files] of folders) {
    const found = await withRetries(progress, () => findExisting(folder, namesOf(files)));
    for (const each of files) {
      const [existingEntry, editor] = [found.entries.get(nameOf(each.path)), found.editors.get(each.path)];
      if (existingEntry?.bytes === each.file.size && existingEntry.mtimeMs === each.file.lastModified) continue;
      (existingEntry === undefined ? fresh : conflicting).push({ ...each, replacedBytes: existingEntry?.bytes ?? 0 });
      if (editor !== undefined) editors.add(editor);
    }
  }
  const choice = conflicting.length === 0 ? 'skip' : await promptForConflicts(namesOf(conflicting), [...editors]);
  if (choice !== 'both') return choice === 'skip' ? fresh : fresh.concat(conflicting);
  for (const [folder, files] of byFolder(conflicting)) {
    const free = await withRetries(progress, () =>
      freeNames(folder, namesOf(files), namesOf(folders.get(folder) ?? [])),
    );
    for (const { path, file } of files) fresh.push({ path: childPath(folder, free.get(nameOf(path)) ?? ''), file });
  }
  return fresh;
}

async function promptForConflicts(
  names: readonly string[],
  editors: readonly string[],
): Promise<'replace' | 'both' | 'skip'> {
  let choice: 'replace' | 'both' | 'skip' = 'skip';
  const choose = (selected: typeof choice) => (): void => {
    choice = selected;
    closePrompt();
  };
  await showPrompt(
    names.length === 1 ? 'A file with this name already exists' : `${countText(names.length, 'file')} already exist`,
    <>
      <p>
        <bdi>{listText(names)}</bdi>. If you replace a file, the previous version is kept in its version history.
      </p>
      {editors.length > 0 && (
        <p class="warning">
          {listText(editors)} {editors.length === 1 ? 'is' : 'are'} editing {names.length === 1 ? 'it' : 'some of them'}{' '}
          right now.
        </p>
      )}
      <div class="buttons">
        <Button variant="primary" onClick={choose('both')}>
          Keep both
        </Button>
        <Button onClick={choose('replace')}>Replace</Button>
        <Button onClick={choose('skip')}>Skip</Button>
      </div>
    </>,
  );
  return choice;
}

/** The pieces of a resumed upload already take their space, and a replaced file frees its part of a quota. */
async function mustHaveSpace(folder: string, files: readonly PlannedFile[], progress: UploadObserver): Promise<void> {
  const { freeBytes, usedBytes, quota } = await withRetries(progress, () => call('room', { path: folder }));
  const bytes = files
    .filter((each) => !isResumed(each))
    .reduce((sum, { file, replacedBytes = 0 }) => sum + file.size - (quota === undefined ? 0 : replacedBytes), 0);
  if (bytes <= freeBytes) return;
  const availableText =
    quota === undefined
      ? `the cluster has ${sizeText(freeBytes)} available`
      : `“${nameOf(quota)}” has ${sizeText(freeBytes)} left of its ${sizeText(usedBytes + freeBytes)} quota`;
  throw new ApiError({
    code: 'no-room',
    status: 507,
    message: `Not enough space for ${sizeText(bytes)}: ${availableText}`,
    hint: 'Sort a folder by size to find large files',
  });
}

/** Uses the local files, because this device may be the only one that can decode their format. */
async function generateThumbnails(files: readonly UploadFile[]): Promise<void> {
  const pictures = files.filter(
    ({ file }) =>
      kindOf({ name: file.name, kind: 'file' }) === 'picture' &&
      !isDecodedName(file.name) &&
      file.size <= originalBytesMax,
  );
  for (const [folder, group] of byFolder(pictures)) {
    const { entries } = await findExisting(folder, namesOf(group));
    for (const { path, file } of group) {
      const entry = entries.get(nameOf(path));
      if (entry?.bytes !== file.size || entry.mtimeMs !== file.lastModified) continue;
      const url = URL.createObjectURL(file);
      const thumbnail = await generateThumbnail(url, entry).catch(() => undefined);
      URL.revokeObjectURL(url);
      if (thumbnail !== undefined) await storeThumbnail(path, entry, thumbnail);
    }
  }
}
