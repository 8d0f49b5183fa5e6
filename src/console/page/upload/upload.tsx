// Runs uploads one at a time: checks which files already exist and whether the rest fit, sends them, and reports the
// result.

import { signal } from '@preact/signals';
import { countText, listText, sizeText } from '../../../base/words.ts';
import { existing, freeNames } from '../files/actions.tsx';
import { kindOf } from '../files/kinds.ts';
import { keepThumbnail, makeThumbnail, originalBytesMax } from '../files/make-thumbnail.ts';
import { closePrompt, showPrompt } from '../parts/dialog.tsx';
import { Button } from '../parts/page.tsx';
import { call, drawId, Failure } from '../state/api.ts';
import { failureText, notice, ownChanges } from '../state/notice.ts';
import { below, nameOf, parentOf } from '../state/place.ts';
import { remember } from '../state/session.ts';
import type { Found } from './found-files.ts';
import { isResumed, type Progress, patiently, type Sending, sendAll } from './send.ts';

export interface Running {
  readonly files: number;
  readonly bytes: number;
  readonly filesSent: number;
  readonly bytesSent: number;
  /** Absent while the files are being scanned. */
  readonly beganMs?: number;
  readonly waits?: Failure | undefined;
  readonly stop: () => void;
}

type Planned = Sending & { readonly replacedBytes?: number };

export const running = signal<Running | undefined>(undefined);
let last = Promise.resolve();

export function upload(folder: string, found: AsyncIterable<Found>): void {
  last = last.then(() => run(folder, found));
}

async function run(folder: string, found: AsyncIterable<Found>): Promise<void> {
  const stopped = new AbortController();
  let state: Running = { files: 0, bytes: 0, filesSent: 0, bytesSent: 0, stop: () => stopped.abort() };
  const update = (some: Partial<Running>): void => {
    state = { ...state, ...some };
    if (!stopped.signal.aborted) running.value = state;
  };
  const refusals: string[] = [];
  const progress: Progress = {
    operation: drawId(),
    abort: stopped.signal,
    sent: (files, bytes) => update({ filesSent: state.filesSent + files, bytesSent: state.bytesSent + bytes }),
    refused: (path, why) => void refusals.push(`“${nameOf(path)}”: ${why}.`),
    waits: (waits) => update({ waits }),
  };
  let [skipped, trouble] = [0, ''];
  update({});
  notice.value = undefined;
  remember('unfinished', nameOf(folder));
  try {
    const [all, folders] = [[] as Sending[], [] as string[]];
    for await (const { below: relative, file } of found) {
      stopped.signal.throwIfAborted();
      if (file === undefined) folders.push(below(folder, relative));
      else all.push({ path: below(folder, relative), file });
    }
    const files = await withoutClashes(all, progress);
    const bytes = files.reduce((sum, { file }) => sum + file.size, 0);
    skipped = all.length - files.length;
    await mustFit(folder, files, progress);
    update({ files: files.length, bytes, beganMs: Date.now() });
    for (let at = 0; at < folders.length; at += 200)
      await patiently(progress, () =>
        call('makeFolders', { paths: folders.slice(at, at + 200), operation: progress.operation }),
      );
    await sendAll(files, progress);
    // Tiles generate any missing thumbnails later.
    makeThumbnails(files).catch(() => undefined);
  } catch (error) {
    trouble = stopped.signal.aborted
      ? 'Upload stopped.'
      : error instanceof Failure
        ? failureText(error)
        : 'The browser could not read the files.';
  }
  stopped.abort();
  remember('unfinished', undefined);
  const said = [
    state.filesSent > 0
      ? `Uploaded ${countText(state.filesSent, 'file')} to “${nameOf(folder)}”.`
      : 'No files were uploaded.',
    skipped > 0 ? `Skipped ${countText(skipped, 'existing file')}.` : '',
    refusals.length > 0 ? `Could not upload ${countText(refusals.length, 'file')}. ${refusals[0]}` : '',
    trouble,
  ];
  running.value = undefined;
  notice.value = {
    text: said.filter(Boolean).join(' '),
    isTrouble: trouble !== '' || refusals.length > 0,
    operation: state.filesSent > 0 ? progress.operation : undefined,
  };
  ownChanges.value += 1;
}

function byFolder(files: readonly Sending[]): ReadonlyMap<string, readonly Sending[]> {
  const folders = new Map<string, Sending[]>();
  for (const each of files) {
    const group = folders.get(parentOf(each.path)) ?? [];
    group.push(each);
    folders.set(parentOf(each.path), group);
  }
  return folders;
}

const namesOf = (files: readonly Sending[]): string[] => files.map(({ path }) => nameOf(path));

/** Skips files with the same name, size and time. The user decides about other existing names. */
async function withoutClashes(all: readonly Sending[], progress: Progress): Promise<readonly Planned[]> {
  const [fresh, clashing, editors] = [[] as Planned[], [] as Planned[], new Set<string>()];
  const folders = byFolder(all);
  for (const [folder, files] of folders) {
    const found = await patiently(progress, () => existing(folder, namesOf(files)));
    for (const each of files) {
      const [there, editor] = [found.entries.get(nameOf(each.path)), found.editors.get(each.path)];
      if (there?.bytes === each.file.size && there.mtimeMs === each.file.lastModified) continue;
      (there === undefined ? fresh : clashing).push({ ...each, replacedBytes: there?.bytes ?? 0 });
      if (editor !== undefined) editors.add(editor);
    }
  }
  const choice = clashing.length === 0 ? 'skip' : await askAboutClashes(namesOf(clashing), [...editors]);
  if (choice !== 'both') return choice === 'skip' ? fresh : fresh.concat(clashing);
  for (const [folder, files] of byFolder(clashing)) {
    const free = await patiently(progress, () => freeNames(folder, namesOf(files), namesOf(folders.get(folder) ?? [])));
    for (const { path, file } of files) fresh.push({ path: below(folder, free.get(nameOf(path)) ?? ''), file });
  }
  return fresh;
}

async function askAboutClashes(
  names: readonly string[],
  editors: readonly string[],
): Promise<'replace' | 'both' | 'skip'> {
  let choice: 'replace' | 'both' | 'skip' = 'skip';
  const choose = (chosen: typeof choice) => (): void => {
    choice = chosen;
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
        <Button look="primary" does={choose('both')}>
          Keep both
        </Button>
        <Button does={choose('replace')}>Replace</Button>
        <Button does={choose('skip')}>Skip</Button>
      </div>
    </>,
  );
  return choice;
}

/** The pieces of a resumed upload already take their space, and a replaced file frees its part of a quota. */
async function mustFit(folder: string, files: readonly Planned[], progress: Progress): Promise<void> {
  const { freeBytes, usedBytes, quota } = await patiently(progress, () => call('room', { path: folder }));
  const bytes = files
    .filter((each) => !isResumed(each))
    .reduce((sum, { file, replacedBytes = 0 }) => sum + file.size - (quota === undefined ? 0 : replacedBytes), 0);
  if (bytes <= freeBytes) return;
  const room =
    quota === undefined
      ? `the cluster has ${sizeText(freeBytes)} available`
      : `“${nameOf(quota)}” has ${sizeText(freeBytes)} left of its ${sizeText(usedBytes + freeBytes)} quota`;
  throw new Failure({
    code: 'no-room',
    status: 507,
    message: `Not enough space for ${sizeText(bytes)}: ${room}`,
    hint: 'Sort a folder by size to find large files',
  });
}

/** Uses the local files, because this device may be the only one that can decode their format. */
async function makeThumbnails(files: readonly Sending[]): Promise<void> {
  const pictures = files.filter(
    ({ file }) => kindOf({ name: file.name, kind: 'file' }) === 'picture' && file.size <= originalBytesMax,
  );
  for (const [folder, group] of byFolder(pictures)) {
    const { entries } = await existing(folder, namesOf(group));
    for (const { path, file } of group) {
      const entry = entries.get(nameOf(path));
      if (entry?.bytes !== file.size || entry.mtimeMs !== file.lastModified) continue;
      const url = URL.createObjectURL(file);
      const made = await makeThumbnail(url, entry).catch(() => undefined);
      URL.revokeObjectURL(url);
      if (made !== undefined) await keepThumbnail(path, entry, made);
    }
  }
}
