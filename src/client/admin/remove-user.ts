// Removes a user and disposes of their files. The account is disabled first and removed last, so an interrupted removal
// locks the user out and can be repeated.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { countText, listText } from '../../base/human-format.ts';
import { limits } from '../../base/limits.ts';
import { homesPath } from '../../model/access.ts';
import { systemPath } from '../../model/console.ts';
import type { AttributeChange, Operation } from '../../model/operation.ts';
import type { UserChangeAnswer } from '../../protocol/access-api.ts';
import type { RemoteFiles } from '../remote-files.ts';
import { statIfThere } from '../stat-if-there.ts';

/** `trash` spares the user's shared folders and files outside the home: they are part of other people's work. */
export type FileDisposal = { readonly kind: 'keep' | 'trash' } | { readonly kind: 'transfer'; readonly to: string };

interface Owners {
  readonly from: number;
  readonly to: number;
}

export async function removeUserAndFiles(
  files: RemoteFiles,
  { name, disposal }: { readonly name: string; readonly disposal: FileDisposal },
  options: { readonly signal: AbortSignal; readonly operationId: string },
): Promise<UserChangeAnswer> {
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
  if (disposal.kind !== 'keep' && (await files.access.me(signal))?.isAdmin)
    throw new OffshoreError('permission-denied', {
      hint: `Only root can move or give away the files of ${name}. To leave them in place: user remove ${name} --files keep`,
    });
  // This fails for the built-in users and below format level 5, before anything has changed.
  await files.access.changeUser({ kind: 'reset', name }, signal).catch(async (cause: unknown) => {
    // Trackers that predate level 5 call this request malformed.
    if (!isOffshoreError(cause, 'bad-request') || (await files.formatLevel(signal)) >= 5) throw cause;
    const hint = 'Upgrade all trackers, then run: offshore config set format-level 5';
    throw new OffshoreError(
      'version-unsupported',
      { hint },
      { cause, message: 'Removing a user requires format level 5' },
    );
  });
  await files.access.changeUser({ kind: 'state', name, state: 'off' }, signal);
  const run = async (operations: readonly Operation[]): Promise<void> => {
    for (const outcome of await files.run(operations, options))
      if (!outcome.ok && outcome.code !== 'not-found') throw new OffshoreError(outcome.code, outcome.details);
  };
  const runAll = async (operations: AsyncIterable<Operation>): Promise<void> => {
    const batch: Operation[] = [];
    for await (const operation of operations)
      if (batch.push(operation) >= limits.listPageDefault) await run(batch.splice(0));
    if (batch.length > 0) await run(batch);
  };
  const home = `${homesPath}/${name}`;
  const homeNode = await statIfThere(files, home, 'never', signal);
  const remove = (transfer?: { readonly heir: string; readonly movedTo?: string }) =>
    files.access.changeUser({ kind: 'remove', name, ...transfer }, signal);
  if (disposal.kind === 'transfer') {
    const owners = { from: uid, to: uidOf(disposal.to) };
    // The home moves last, because links into it do not work between its move and the removal.
    await runAll(ownerChanges(files, { ...owners, except: home }, signal));
    if (homeNode?.uid !== uid) return remove({ heir: disposal.to });
    const to = await vacantPath(files, `${homesPath}/${disposal.to}/${name}`, signal);
    await run([{ kind: 'rename', from: home, to, replace: 'never', follow: 'none' }]);
    // It stays in place if the heir has no home.
    const path = (await statIfThere(files, home, 'never', signal)) === undefined ? to : home;
    await run([{ kind: 'set-attributes', path, follow: 'none', change: ownerChange(homeNode, owners) }]);
    return remove({ heir: disposal.to, movedTo: path });
  }
  if (disposal.kind === 'keep' || homeNode?.uid !== uid) return remove();
  const shared: string[] = [];
  for await (const { path } of files.accounts.sharedDirectories(signal))
    if (`${path}/`.startsWith(`${home}/`)) shared.push(path);
  await runAll(removals(files, { path: home, shared }, signal));
  const note = `Kept ${countText(shared.length, 'shared folder')}: ${listText(shared)}. Only root can manage their members now.`;
  return { ...(await remove()), ...(shared.length > 0 && { note }) };
}

/** Removes everything at `path` but the `shared` directories and the directories that lead to them. */
async function* removals(
  files: RemoteFiles,
  { path, shared }: { readonly path: string; readonly shared: readonly string[] },
  signal: AbortSignal,
): AsyncGenerator<Operation, void, undefined> {
  if (shared.includes(path)) return;
  if (!shared.some((each) => each.startsWith(`${path}/`)))
    return yield { kind: 'remove', path, what: 'tree', follow: 'none' };
  for await (const { name } of files.list(path, signal))
    yield* removals(files, { path: `${path}/${name}`, shared }, signal);
}

function ownerChange({ gid }: { readonly gid: number }, { from, to }: Owners): AttributeChange {
  return gid === from ? { uid: to, gid: to } : { uid: to };
}

async function* ownerChanges(
  files: RemoteFiles,
  owners: Owners & { readonly except: string },
  signal: AbortSignal,
): AsyncGenerator<Operation, void, undefined> {
  for await (const { below, node } of files.find('/', { test: { kind: 'always' }, shownAs: '/' }, signal)) {
    const path = `/${below}`;
    if (node.uid !== owners.from || path === owners.except || path.startsWith(`${systemPath}/`)) continue;
    // Another user could replace the node after it was listed. A file with several names changes with the first.
    const expect = node.links > 1 ? {} : { expect: { kind: 'version', version: node.version, ino: node.ino } as const };
    yield { kind: 'set-attributes', path, follow: 'none', change: ownerChange(node, owners), ...expect };
  }
}

async function vacantPath(files: RemoteFiles, wanted: string, signal: AbortSignal): Promise<string> {
  let path = wanted;
  for (let number = 2; (await statIfThere(files, path, 'never', signal)) !== undefined; number += 1)
    path = `${wanted} (${number})`;
  return path;
}
