// Adds and revokes grants, and keeps them with their directory when it is restored or deleted. The work never depends
// on the size of the shared tree.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { type Actor, nobody, rootUser } from '../../../../model/access.ts';
import type { Grant } from '../../../../model/grant.ts';
import type { ChangeOf } from '../access/change.ts';
import { mustTrustSymlinks } from '../access/directory-identity.ts';
import { PermissionChecker, treeLocationOf } from '../access/permission-checker.ts';
import { accountsFact, userTable } from '../access/records.ts';
import { scopeDirectoryOf, successorOf } from '../access/restored-keys.ts';
import { reassignAbove } from '../accounts/heirs.ts';
import { type Context, refusal, type Steps } from '../context.ts';
import type { Draft } from '../draft.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { rootIno } from '../namespace/resolve.ts';
import { topOf } from '../namespace/tree.ts';
import type { Rows } from '../records/tables.ts';
import { isGuestAt } from './boundaries.ts';
import { addFormerEditors, usersOf } from './former-editors.ts';
import {
  type GrantedDirectory,
  granteeTable,
  grantsChangedFact,
  grantTable,
  heirTable,
  movedByOthersTable,
  restoredTreeTable,
  type SharedDirectory,
  treeGuardTable,
} from './records.ts';

export function setGrant(
  context: Context,
  { path, name, level }: ChangeOf<'set-grant'>,
  actor: Actor | undefined,
): void {
  const { draft, index } = context;
  if (actor === undefined || actor.scopes.length > 0)
    throw refusal('permission-denied', { path, hint: 'Sharing a directory requires a key that is not limited.' });
  const permissions = new PermissionChecker(draft, actor);
  const ino = mustDirectory(permissions, path);
  mustTrustSymlinks(draft, path, [actor.uid]);
  // The owner of an enclosing directory can revoke the grants of a directory that was moved into it.
  const managed = level === undefined ? [...selfAndAncestors(draft, ino)] : [ino];
  if (
    !managed.some((each) => permissions.isOwn(each) && permissions.isReachedByModes(each)) ||
    (context.level >= 6 && level !== undefined && isGuestAt(draft, actor, ino))
  )
    throw refusal('permission-denied', {
      path,
      hint: 'Only root and the owner of a directory can share it, and not inside a directory that another user has shared with them.',
    });
  const grantee = mustGrantee(draft, name);
  const shared = draft.get(grantTable, ino) ?? { grants: [], inos: [ino] };
  const { grants } = shared;
  // Without grants, nothing has kept the current directory first.
  const inos = context.level >= 6 && grants.length === 0 ? [...new Set([ino, ...shared.inos])] : shared.inos;
  const old = grants.find(({ id }) => id === grantee.id);
  // Repeating a revocation that was made below level 6 completes it.
  const isRevocation = level === undefined ? old?.level !== 'view' : level === 'view' && old?.level === 'edit';
  const former = context.level >= 6 && isRevocation ? usersOf(draft, grantee) : [];
  if (old?.level === level) {
    addFormerEditors(context, ino, former);
    return;
  }
  const others = grants.filter((grant) => grant !== old);
  if (others.length >= limits.grantsPerDirectoryMax)
    throw refusal('too-many', {
      hint: `A directory cannot have more than ${limits.grantsPerDirectoryMax} grants. Share it with a group instead.`,
    });
  if (old === undefined) addToIndex(draft, grantee.id, { ino: inos[0] ?? ino, by: actor.uid });
  if (level === undefined) removeFromIndex(draft, grantee.id, inos);
  const added = level === undefined ? [] : [{ ...grantee, level, since: old?.since ?? index }];
  save(draft, { ...shared, grants: [...others, ...added], inos });
  draft.put(grantsChangedFact, 'only', index);
  addFormerEditors(context, ino, former);
}

export function revokeGrantsTo(draft: Draft, id: number): void {
  for (const { ino } of draft.get(granteeTable, id) ?? []) {
    const shared = mustExist(draft.get(grantTable, ino), 'an indexed directory has grants');
    save(draft, { ...shared, grants: shared.grants.filter((grant) => grant.id !== id) });
  }
  draft.remove(granteeTable, id);
}

/** Call when a node is deleted permanently. */
export function forgetSharing({ draft, level }: Context, ino: Ino): void {
  draft.remove(movedByOthersTable, ino);
  if (level >= 6) {
    draft.remove(treeGuardTable, ino);
    draft.remove(restoredTreeTable, ino);
    draft.remove(heirTable, ino);
  }
  const shared = draft.get(grantTable, ino);
  if (shared !== undefined)
    rebind(
      draft,
      shared,
      shared.inos.filter((each) => each !== ino),
    );
}

/** Moves grants to the restored copy of their directory, and back when the restore is undone. */
export function* rebindGrants(context: Context): Steps<void> {
  const { draft } = context;
  if (draft.get(grantsChangedFact, 'only') === undefined) return;
  for (const { id } of draft.get(accountsFact, 'only')?.groups ?? []) {
    for (const { ino } of draft.get(granteeTable, id) ?? []) {
      const shared = topOf(draft, ino) === rootIno ? undefined : draft.get(grantTable, ino);
      if (shared === undefined) continue;
      const successor = successorOf(context, ino, { ...scopeDirectoryOf(draft, { ino }), earlier: shared.inos });
      if (successor === undefined) continue;
      const own = shared.inos.includes(successor) ? undefined : draft.get(grantTable, successor);
      if (own !== undefined && (context.level < 6 || own.grants.length > 0 || own.inos.length > 1)) continue;
      rebind(draft, shared, [...new Set([successor, ...shared.inos])].slice(0, limits.keyRestoresMax));
      reassignAbove(context, successor);
    }
    yield;
  }
}

function rebind(draft: Draft, shared: SharedDirectory, inos: readonly Ino[]): void {
  const { grants, inos: before } = shared;
  for (const ino of before) draft.remove(grantTable, ino);
  save(draft, { ...shared, inos });
  const [ino] = inos;
  for (const { id } of grants) {
    if (ino === undefined) removeFromIndex(draft, id, before);
    else draft.update(granteeTable, id, (all) => all.map((each) => (each.ino === before[0] ? { ...each, ino } : each)));
  }
}

function save(draft: Draft, shared: SharedDirectory): void {
  for (const ino of shared.inos) draft.put(grantTable, ino, shared);
}

function addToIndex(draft: Draft, id: number, added: GrantedDirectory): void {
  const all = draft.get(granteeTable, id) ?? [];
  const ownCount = added.by === 0 ? 0 : all.filter(({ by }) => by === added.by).length;
  if (all.length >= limits.directoriesPerGranteeMax || ownCount >= limits.directoriesPerGranteeAndUserMax)
    throw refusal('too-many', {
      hint: 'Too many directories are shared with this user or group. Share a common parent directory instead.',
    });
  draft.put(granteeTable, id, [...all, added]);
}

function removeFromIndex(draft: Draft, id: number, inos: readonly Ino[]): void {
  const remaining = draft.get(granteeTable, id)?.filter(({ ino }) => !inos.includes(ino)) ?? [];
  if (remaining.length === 0) draft.remove(granteeTable, id);
  else draft.put(granteeTable, id, remaining);
}

function mustDirectory(permissions: PermissionChecker, path: string): Ino {
  const { ino } = treeLocationOf(permissions.resolve(path, 'final-symlink'));
  if (ino === undefined) throw refusal('not-found', { path });
  if (permissions.inode(ino)?.kind !== 'directory')
    throw refusal('not-a-directory', {
      path,
      hint: 'Only directories can be shared with users. To share a file, create a link.',
    });
  return ino;
}

function mustGrantee(rows: Rows, name: string): Pick<Grant, 'to' | 'id'> {
  const id = rows.get(accountsFact, 'only')?.groups.find((group) => group.name === name)?.id;
  if (id === undefined) throw refusal('no-such-user', { user: name, hint: `There is no user or group named ${name}.` });
  if (id === rootUser.uid || id === nobody.uid)
    throw refusal('permission-denied', { hint: `A directory cannot be shared with ${name}.` });
  return { to: rows.get(userTable, name)?.uid === id ? 'user' : 'group', id };
}
