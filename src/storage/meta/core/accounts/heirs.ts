// Decides whose quota a file counts against (format level 6). It is the owner's, unless the file is in a shared or
// private directory in which the owner can delete nothing. The directory's owner, its *heir*, then pays for it.

import type { Ino } from '../../../../base/ids.ts';
import { canModify, isPrivate } from '../../../../model/permission.ts';
import { PermissionChecker } from '../access/permission-checker.ts';
import { userTable } from '../access/records.ts';
import type { Context } from '../context.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { rootIno } from '../namespace/resolve.ts';
import { topOf } from '../namespace/tree.ts';
import { inodeTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { grantTable } from '../sharing/records.ts';
import { userNameOf } from './lookup.ts';
import { setHeir } from './owned-bytes.ts';
import { countedUsersFact, ownedBytesTable } from './records.ts';

/** Call after an operation, and after files have been counted. */
export function reassignChanged(context: Context): void {
  const { draft, level } = context;
  if (level < 6 || draft.get(countedUsersFact, 'only') === undefined) return;
  for (const record of context.touched.values()) if (record.kind === 'inode') reassign(context, record.ino);
  // The set grows while bytes pass to heirs further up.
  for (const ino of context.gainedOwners ?? []) {
    context.gainedOwners?.delete(ino);
    reassign(context, ino);
  }
}

/** Call when the grants of a directory have changed. They also open or close the way through its ancestors. */
export function reassignAbove(context: Context, directory: Ino): void {
  if (context.level < 6) return;
  for (const ino of [...selfAndAncestors(context.draft, directory)]) reassign(context, ino);
}

function reassign(context: Context, ino: Ino): void {
  const { draft } = context;
  const owners = draft.get(ownedBytesTable, ino);
  const inode = owners && draft.get(inodeTable, ino);
  if (owners === undefined || inode === undefined) return;
  const canExclude = isPrivate(inode) || draft.get(grantTable, ino) !== undefined;
  // A detached tree has no grants yet, or none any more, so it keeps its heirs.
  if (canExclude && topOf(draft, ino) !== rootIno) return;
  const others = canExclude ? owners.map(({ uid }) => uid).filter((uid) => uid !== inode.uid) : [];
  const uids = others.filter((uid) => isExcluded(draft, ino, uid)).sort((left, right) => left - right);
  setHeir(context, ino, { heir: inode.uid, uids });
}

function isExcluded(rows: Rows, directory: Ino, uid: number): boolean {
  const name = userNameOf(rows, uid);
  const groups = name === undefined ? undefined : rows.get(userTable, name)?.groups;
  if (name === undefined || groups === undefined) return false;
  const permissions = new PermissionChecker(rows, { name, uid, gid: uid, groups: [uid, ...groups], scopes: [] });
  const { grants } = permissions;
  if (grants === undefined) return !permissions.canTraverse(directory);
  const access = grants.inside(directory);
  return !canModify(access) && (access.heir !== undefined || grants.passagesOf(directory) === undefined);
}
