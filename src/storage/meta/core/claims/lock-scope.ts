// Decides where a lock blocks WebDAV clients: only where its holder may write (format level 5). Otherwise a lock on a
// shared directory would extend into other users' private directories, and a reader's lock would block writers. Apply
// and queries use the same function.

import type { Actor, LeaderTime } from '../../../../model/access.ts';
import { owns } from '../../../../model/permission.ts';
import { liveKey } from '../access/actor.ts';
import { PermissionChecker, treeLocationOf } from '../access/permission-checker.ts';
import { userTable } from '../access/records.ts';
import { Refusal } from '../context.ts';
import { foundedFact } from '../records/records-facts.ts';
import type { Rows } from '../records/tables.ts';
import { claimTable, type ClaimedResource, isRevoked } from './claims.ts';

export function lockApplies(
  rows: Rows,
  lock: ClaimedResource & { readonly user: string },
  path: string,
  now: LeaderTime,
): boolean {
  if ((rows.get(foundedFact, 'only')?.level ?? 0) < 5) return true;
  const credential = rows.get(claimTable, lock)?.credential;
  if (credential !== undefined && isRevoked(rows, credential, now)) return false;
  const user = rows.get(userTable, lock.user);
  // A client without a key may write everywhere.
  if (user === undefined) return true;
  const { uid, groups, state } = user;
  const scopes = (credential === undefined ? undefined : liveKey(rows, credential, now)?.scopes) ?? [];
  return state === 'on' && mayWrite(rows, { name: lock.user, uid, gid: uid, groups: [uid, ...groups], scopes }, path);
}

function mayWrite(rows: Rows, actor: Actor, path: string): boolean {
  const permissions = new PermissionChecker(rows, actor);
  try {
    const found = permissions.resolve(path, 'final-symlink');
    if (found.kind === 'vacant') return permissions.canCreate(found);
    const location = treeLocationOf(found);
    const node = location.ino === undefined ? undefined : permissions.inode(location.ino);
    if (node === undefined || !permissions.allows(location, 'write')) return false;
    if (owns(actor, node) || permissions.has(node, 'w')) return true;
    return found.kind === 'entry' && permissions.canUnlink(found, found.dirent.ino, 'write');
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}
