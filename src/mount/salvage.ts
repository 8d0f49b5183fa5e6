// Keeps what was written to a file that another client has removed or replaced. It becomes a private file in the trash,
// and never has a name in a directory, where it could be mistaken for the file or block an `rmdir`.

import { mustExist } from '../base/assert.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import type { FileDraft, RemoteFiles } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { FileContent, Outcome } from '../model/operation.ts';
import { isWrongPath, parentOf } from './leased/core/paths.ts';

interface UnsavedFile {
  readonly lastPath: string;
  readonly info: NodeInfo;
  readonly draft: FileDraft;
}

/** Characters of the old name that fit beside the suffix, at four bytes each. */
const nameCharactersMax = 56;

/** Returns its path for `trash restore`, in the nearest directory that still exists. */
export async function salvage(file: UnsavedFile, remote: RemoteFiles, signal: AbortSignal): Promise<string> {
  for (let directory = parentOf(file.lastPath); directory !== '/'; directory = parentOf(directory)) {
    try {
      const { kind } = await remote.stat(directory, 'never', signal);
      if (kind === 'directory') return await saveIn(directory, file, remote, signal);
    } catch (error) {
      // The directory may also go during the upload: `rm -r` removes it right after the file.
      if (!isWrongPath(error)) throw error;
    }
  }
  return saveIn('/', file, remote, signal);
}

async function saveIn(
  directory: string,
  { lastPath, info, draft }: UnsavedFile,
  remote: RemoteFiles,
  signal: AbortSignal,
): Promise<string> {
  const name = [...baseName(lastPath)].slice(0, nameCharactersMax).join('');
  const path = joinPath(directory, `${name}.unsaved-${info.ino}`);
  const isRoot = ((await remote.access.me(signal))?.uid ?? 0) === 0;
  const attributes = { mode: 0o600, mtimeMs: info.mtimeMs, ...(isRoot && { uid: info.uid, gid: info.gid }) };
  const publish = async (content: FileContent): Promise<Outcome> => {
    const operations = [
      { kind: 'publish', path, content, attributes, parents: 'must-exist', expect: { kind: 'absent' } },
      { kind: 'remove', path, what: 'file' },
    ] as const;
    const [outcome] = await remote.run([{ kind: 'together', operations }], { signal });
    const result = mustExist(outcome, 'every operation has an outcome');
    return result.ok ? { ...result, contentId: await contentIdOf(content) } : result;
  };
  const contentIdOf = async (content: FileContent) =>
    content.kind === 'inline' ? remote.contents.idOf(content.bytes) : content.contentId;
  const read = (start: number, length: number): Promise<Uint8Array> => draft.read({ start, end: start + length });
  await remote.upload({ kind: 'file', bytes: draft.bytes, read }, path, { signal, publish, chunksInFlight: 1 });
  return path;
}
