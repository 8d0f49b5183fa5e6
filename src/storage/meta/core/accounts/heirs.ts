// Decides whose quota a file counts against (format level 6). It is the owner's, unless the file is in a shared or
// closed directory in which the owner can delete nothing. The directory's owner, its *heir*, then pays for it.

import type { Ino } from '../../../../base/ids.ts';
import type { Actor } from '../../../../model/access.ts';
import { canModify, isGrantee } from '../../../../model/permission.ts';
import { reserved } from '../../../../model/s3.ts';
import { PermissionChecker } from '../access/permission-checker.ts';
import { userTable } from '../access/records.ts';
import type { Context } from '../context.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { rootIno } from '../namespace/resolve.ts';
import { standingOf, topOf } from '../namespace/tree.ts';
import { direntTable, inodeTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno } from '../s3/actor.ts';
import { granteeTable, grantTable } from '../sharing/records.ts';
import { userNameOf } from './lookup.ts';
import { setHeir } from './owned-bytes.ts';
import { countedUsersFact, ownedBytesTable } from './records.ts';

const hiddenNames: readonly string[] = [reserved.versions, reserved.uploads];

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

/** Call when the grants of a directory have changed. */
export function reassignAbove(context: Context, directory: Ino): void {
  const { draft, level } = context;
  if (level < 6) return;
  const hidden = hiddenNames.flatMap((name) => draft.get(direntTable, { parent: directory, name })?.ino ?? []);
  for (const ino of [...hidden, ...selfAndAncestors(draft, directory)]) reassign(context, ino);
}

function reassign(context: Context, directory: Ino): void {
  const { draft } = context;
  // A directory that was shared below level 6 has not yet marked the bytes of its editors.
  for (const { actor, grants } of otherOwnersIn(draft, directory))
    if (grants?.passagesOf(directory) !== undefined)
      for (const { ino } of actor.groups.flatMap((id) => draft.get(granteeTable, id) ?? [])) decide(context, ino);
  decide(context, directory);
}

function decide(context: Context, directory: Ino): void {
  const { draft } = context;
  const inode = draft.get(ownedBytesTable, directory) && draft.get(inodeTable, directory);
  // A detached tree has no grants yet, or none any more, so it keeps its heirs.
  if (inode === undefined || (canExclude(draft, directory) && topOf(draft, directory) !== rootIno)) return;
  const bucket = bucketOfHidden(draft, directory);
  const grants = draft.get(grantTable, directory)?.grants ?? [];
  const [uids, editors]: [number[], number[]] = [[], []];
  for (const permissions of otherOwnersIn(draft, directory)) {
    const { actor } = permissions;
    const isOpen = permissions.grants
      ? canModify(permissions.grants.inside(directory))
      : permissions.canTraverse(directory);
    // The editor of an inner folder leaves older versions and parts behind that only the bucket's team can delete.
    if (!isOpen || (bucket !== undefined && !permissions.has(permissions.inode(bucket), 'w'))) uids.push(actor.uid);
    else if (grants.some((grant) => grant.level === 'edit' && isGrantee(actor, grant))) editors.push(actor.uid);
  }
  setHeir(context, directory, { heir: draft.get(inodeTable, bucket ?? directory)?.uid ?? 0, uids, editors });
}

/** The users with bytes below a directory that can exclude them, by ascending uid. */
function otherOwnersIn(rows: Rows, directory: Ino): readonly PermissionChecker[] {
  const owners = rows.get(ownedBytesTable, directory);
  if (owners === undefined || !canExclude(rows, directory)) return [];
  const owner = rows.get(inodeTable, bucketOfHidden(rows, directory) ?? directory)?.uid;
  return owners
    .flatMap(({ uid }) => (uid === owner || uid === 0 ? [] : (actorOf(rows, uid) ?? [])))
    .sort((left, right) => left.uid - right.uid)
    .map((actor) => new PermissionChecker(rows, actor));
}

function canExclude(rows: Rows, directory: Ino): boolean {
  const inode = rows.get(inodeTable, directory);
  if (inode === undefined) return false;
  const isClosed = (inode.mode & 0o001) === 0;
  return isClosed || rows.get(grantTable, directory) !== undefined || bucketOfHidden(rows, directory) !== undefined;
}

/** Undefined unless the directory holds the older versions or the uploads of a bucket. */
function bucketOfHidden(rows: Rows, directory: Ino): Ino | undefined {
  const { parent, name } = standingOf(rows, directory);
  const isHidden =
    hiddenNames.includes(name) && parent !== 0 && standingOf(rows, parent as Ino).parent === bucketsIno(rows);
  return isHidden ? (parent as Ino) : undefined;
}

/** Also for a user who is disabled. */
function actorOf(rows: Rows, uid: number): Actor | undefined {
  const name = userNameOf(rows, uid);
  const groups = name === undefined ? undefined : rows.get(userTable, name)?.groups;
  return name === undefined || groups === undefined
    ? undefined
    : { name, uid, gid: uid, groups: [uid, ...groups], scopes: [] };
}
