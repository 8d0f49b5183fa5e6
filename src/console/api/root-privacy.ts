// Root's first page is `/`, which every user can read. What root creates there in the console gets no bits for others.
// It keeps those of root's group, because a grant would not cover it otherwise once it is moved into a shared folder.

import { mapLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { mustBeDone } from '../../client/wire/session.ts';
import { homesPath } from '../../model/access.ts';
import { bucketsName } from '../../model/s3.ts';
import type { ConsoleCallContext, CurrentUser } from './call.ts';

export function newFolderMode(me: CurrentUser, path: string): number {
  return privateTopOf(me, path) === path ? 0o750 : 0o755;
}

/** Call before uploading to `paths`. Creates their top folders, and returns the modes of the new files in `/`. */
export async function prepareUpload(
  { files, me, signal }: ConsoleCallContext,
  paths: readonly string[],
  operationId: string,
): Promise<ReadonlyMap<string, { readonly mode: number }>> {
  const modes = new Map<string, { readonly mode: number }>();
  const prepare = async (path: string, inner: AbortSignal): Promise<void> => {
    if ((await statIfThere(files, path, 'final-symlink', inner)) !== undefined) return;
    if (paths.includes(path)) return void modes.set(path, { mode: 0o640 });
    const folder = { kind: 'make-directory', path, mode: newFolderMode(me, path), parents: 'make' } as const;
    for (const outcome of await files.run([folder], { signal: inner, operationId })) mustBeDone(outcome, { path });
  };
  await mapLimit(
    new Set(paths.flatMap((path) => privateTopOf(me, path) ?? [])),
    limits.s3LookupConcurrency,
    prepare,
    signal,
  );
  return modes;
}

/** All users pass through the folders of homes and buckets. An open cluster has no other users. */
function privateTopOf({ uid, key }: CurrentUser, path: string): string | undefined {
  const top = path.split('/', 2).join('/');
  return uid !== 0 || key === undefined || top === homesPath || top === `/${bucketsName}` ? undefined : top;
}
