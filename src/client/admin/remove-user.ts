// Removes a user and disposes of their files. The account is disabled first and removed last, so an interrupted removal
// locks the user out and can be repeated.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { homesPath } from '../../model/access.ts';
import { systemPath } from '../../model/console.ts';
import type { Operation } from '../../model/operation.ts';
import type { RemoteFiles } from '../remote-files.ts';
import { statIfThere } from '../stat-if-there.ts';

/** `trash` removes only the home directory: the user's files elsewhere are part of other people's work. */
export type FileDisposal = { readonly kind: 'keep' | 'trash' } | { readonly kind: 'transfer'; readonly to: string };

export async function removeUserAndFiles(
  files: RemoteFiles,
  { name, disposal }: { readonly name: string; readonly disposal: FileDisposal },
  options: { readonly signal: AbortSignal; readonly operationId: string },
): Promise<void> {
  const { signal } = options;
  const { users } = await files.access.users(signal);
  const uidOf = (user: string): number => {
    const uid = users.find((each) => each.name === user)?.uid;
    if (uid === undefined) throw new OffshoreError('no-such-user', { user });
    return uid;
  };
  const uid = uidOf(name);
  if (disposal.kind === 'transfer' && uidOf(disposal.to) === uid)
    throw new OffshoreError(
      'bad-option',
      {},
      { message: 'Files cannot be transferred to the user who is being removed' },
    );
  // This fails for the built-in users and below format level 5, before anything has changed.
  await files.access.changeUser({ kind: 'reset', name }, signal);
  await files.access.changeUser({ kind: 'state', name, state: 'off' }, signal);
  const run = async (operations: readonly Operation[]): Promise<void> => {
    for (const outcome of await files.run(operations, options))
      if (!outcome.ok && outcome.code !== 'not-found') throw new OffshoreError(outcome.code, outcome.details);
  };
  const home = `${homesPath}/${name}`;
  const hasHome = (await statIfThere(files, home, 'never', signal))?.uid === uid;
  if (hasHome && disposal.kind === 'trash') await run([{ kind: 'remove', path: home, what: 'tree' }]);
  if (disposal.kind === 'transfer') {
    const to = await vacantPath(files, `${homesPath}/${disposal.to}/${name}`, signal);
    if (hasHome) await run([{ kind: 'rename', from: home, to, replace: 'never', follow: 'none' }]);
    for await (const operations of ownerChanges(files, { from: uid, to: uidOf(disposal.to) }, signal))
      await run(operations);
  }
  await files.access.changeUser({ kind: 'remove', name }, signal);
}

async function* ownerChanges(
  files: RemoteFiles,
  { from, to }: { readonly from: number; readonly to: number },
  signal: AbortSignal,
): AsyncGenerator<readonly Operation[], void, undefined> {
  const batch: Operation[] = [];
  for await (const { below, node } of files.find('/', { test: { kind: 'always' }, shownAs: '/' }, signal)) {
    const path = `/${below}`;
    if (node.uid !== from || path.startsWith(`${systemPath}/`)) continue;
    // Another user could replace the node after it was listed. A file with several names changes with the first.
    const expect = node.links > 1 ? {} : { expect: { kind: 'version', version: node.version, ino: node.ino } as const };
    batch.push({
      kind: 'set-attributes',
      path,
      follow: 'none',
      change: node.gid === from ? { uid: to, gid: to } : { uid: to },
      ...expect,
    });
    if (batch.length >= limits.listPageDefault) yield batch.splice(0);
  }
  if (batch.length > 0) yield batch;
}

async function vacantPath(files: RemoteFiles, wanted: string, signal: AbortSignal): Promise<string> {
  let path = wanted;
  for (let number = 2; (await statIfThere(files, path, 'never', signal)) !== undefined; number += 1)
    path = `${wanted} (${number})`;
  return path;
}
