// Adds a user: chooses a uid that owns no files, or adopts the uid of an existing home directory, and creates the home.
// It never changes a node that is already at /home/NAME, and gives a removed user's home only to a returning user.

import { limits } from '../../../base/limits.ts';
import { firstUid, homesPath, type Requester } from '../../../model/access.ts';
import type { GroupedOperation, OperationId } from '../../../model/operation.ts';
import type { UserChangeAnswer, UserChangeRequest } from '../../../protocol/access-api.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { accountsFact, userTable } from '../../../storage/meta/core/access/records.ts';
import { isRemovedUid } from '../../../storage/meta/core/accounts/lookup.ts';
import { removedUsersFact } from '../../../storage/meta/core/accounts/records.ts';
import { foundedFact } from '../../../storage/meta/core/records/records-facts.ts';
import { inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { lookUp } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { mustInheritNothing } from '../accounts/removed-users.ts';
import { mustLead } from '../must-lead.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { type AccessRouteDeps, readRows } from './route-helpers.ts';
import type { FileOwners } from './file-owners.ts';

export interface AddUserDeps extends AccessRouteDeps {
  readonly recalls: Pick<TreeRecalls, 'change'>;
  readonly owners: Pick<FileOwners, 'ids'>;
  readonly drawSecret: () => string;
}

type NewUser = Omit<Extract<UserChangeRequest, { readonly kind: 'add' }>, 'kind'>;

/** Root, an administrator, or the cluster itself. */
interface Creator {
  readonly by: Requester | undefined;
  readonly name: string;
  readonly isAdmin?: true | undefined;
}

/** The leader itself, with root's permissions. */
export const clusterCreator: Creator = { by: { kind: 's3', id: '', as: 'upkeep' }, name: 'cluster' };

export async function addUser(
  creator: Creator,
  { returning = false, ...user }: NewUser,
  deps: AddUserDeps,
  signal: AbortSignal,
): Promise<UserChangeAnswer> {
  mustLead(deps.raft);
  const path = `${homesPath}/${user.name}`;
  const owners = await deps.owners.ids();
  const { adopted, free, canReserve } = await readRows(deps, signal, async (view) => {
    const owner = orphanedOwner(view, path);
    if (!returning && (owner === undefined || owner !== user.uid)) await mustInheritNothing(view, user.name);
    const isRestored = owner !== undefined && owner >= firstUid && !isRemovedUid(view, owner);
    return {
      adopted: returning ? (owner ?? formerUid(view, user.name)) : isRestored ? owner : undefined,
      free: freeIds(view, owners),
      canReserve: (view.get(foundedFact, 'only')?.level ?? 0) >= 5,
    };
  });
  const propose = (change: AccessChange) =>
    deps.proposer.one({ kind: 'access', change, ...(creator.by && { by: creator.by }) }, signal, 'frees');
  if (free !== undefined && canReserve) await propose({ kind: 'reserve-ids', freeFrom: free.from });
  const uid = user.uid ?? adopted ?? (canReserve ? undefined : free?.first);
  const hadFiles = uid !== undefined && (uid === adopted || owners.has(uid));
  await propose({ ...user, kind: 'add-user', ...(uid === undefined ? {} : { uid }) });
  const assignedUid = await readRows(deps, signal, (view) => view.get(userTable, user.name)?.uid ?? 0);
  // An administrator may not write to /home.
  await createHome(creator.isAdmin ? clusterCreator : creator, { path, uid: assignedUid }, deps, signal);
  if (await readRows(deps, signal, (view) => directoryAt(view, path)?.uid !== assignedUid))
    return {
      warning: `${user.name} has no home directory: ${path} cannot be created, or is not a directory owned by ${user.name}. Inspect it, then move it aside or run: chown -R ${user.name} ${path}`,
    };
  if (user.uid === undefined && adopted !== undefined && !returning)
    return {
      note: `${path} already exists. ${user.name} was given its owner's uid, ${adopted}, and now owns all files with that uid.`,
    };
  if (hadFiles) return { note: `${user.name} now owns all existing files with the uid ${uid}.` };
  return returning
    ? {
        note: `No earlier uid of ${user.name} is known, so ${user.name} got ${assignedUid}, and owns no existing files.`,
      }
    : {};
}

/** The uid that owns the home directory, if it belongs to no user or group, and only root can have created the directory. */
function orphanedOwner(rows: Rows, path: string): number | undefined {
  const parent = directoryAt(rows, homesPath);
  return parent?.uid !== 0 || (parent.mode & 0o022) !== 0
    ? undefined
    : ifUnassigned(rows, directoryAt(rows, path)?.uid);
}

function formerUid(rows: Rows, name: string): number | undefined {
  return ifUnassigned(rows, rows.get(removedUsersFact, 'only')?.findLast((user) => user.name === name)?.id);
}

function ifUnassigned(rows: Rows, uid: number | undefined): number | undefined {
  return rows.get(accountsFact, 'only')?.groups.some(({ id }) => id === uid) === true ? undefined : uid;
}

/**
 * The start of an id range that owns no files and is large enough for all users and groups, and its first unused id.
 * Undefined if the current range qualifies.
 */
function freeIds(
  rows: Rows,
  owners: ReadonlySet<number>,
): { readonly from: number; readonly first: number } | undefined {
  const { groups = [], freeFrom = firstUid } = rows.get(accountsFact, 'only') ?? {};
  const usedIds = new Set(groups.map(({ id }) => id));
  let from = freeFrom;
  for (const id of [...owners].filter((each) => !usedIds.has(each)).sort((left, right) => left - right))
    if (id >= from && id <= from + limits.usersAndGroupsMax) from = id + 1;
  let first = from;
  while (usedIds.has(first)) first += 1;
  return from === freeFrom ? undefined : { from, first };
}

function directoryAt(rows: Rows, path: string): { readonly uid: number; readonly mode: number } | undefined {
  const found = lookUp(rows, { path, follow: path === homesPath ? 'final-symlink' : 'never' });
  return found?.kind === 'entry' && found.dirent.kind === 'directory'
    ? rows.get(inodeTable, found.dirent.ino)
    : undefined;
}

async function createHome(
  { by, name }: Creator,
  { path, uid }: { readonly path: string; readonly uid: number },
  deps: AddUserDeps,
  signal: AbortSignal,
): Promise<void> {
  const operations: readonly GroupedOperation[] = [
    { kind: 'make-directory', path: homesPath, mode: 0o755, parents: 'make' },
    { kind: 'make-directory', path, mode: 0o700, parents: 'must-exist' },
    { kind: 'set-attributes', path, change: { uid, gid: uid }, follow: 'never' },
  ];
  const batch = {
    kind: 'batch',
    operation: deps.drawSecret().slice(0, 32) as OperationId,
    user: name,
    operations: [{ kind: 'together', operations }],
  } as const;
  await deps.recalls.change(by === undefined ? batch : { ...batch, by }, signal, 'ordinary');
}
