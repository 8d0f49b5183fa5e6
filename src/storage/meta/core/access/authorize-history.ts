// Authorizes operations that restore data: undo, copying old versions, and attaching a removed tree. They refer to
// nodes and changes by number, so they are authorized against the current or last names of those nodes.

import type { Ino } from '../../../../base/ids.ts';
import type { SingleOperation } from '../../../../model/operation.ts';
import { owns, widensAccess } from '../../../../model/permission.ts';
import { s3Attributes } from '../../../../model/s3.ts';
import { wasRemovedSince } from '../accounts/lookup.ts';
import type { Context } from '../context.ts';
import type { Since } from '../records/record-parts.ts';
import { changeTable } from '../records/records-change.ts';
import {
  type DirentName,
  direntTable,
  historyTable,
  type Inode,
  inodeTable,
  standingTable,
} from '../records/records-names.ts';
import { topOf } from '../namespace/tree.ts';
import { mayAttachRestored } from '../sharing/restored-nodes.ts';
import type { PermissionChecker } from './permission-checker.ts';

type OperationOf<Kind extends SingleOperation['kind']> = Extract<SingleOperation, { readonly kind: Kind }>;

/** Users may undo only their own changes, and each step requires the same permissions as doing it by hand. */
export function authorizeUndo(
  context: Context,
  permissions: PermissionChecker,
  { change }: OperationOf<'take-back'>,
): boolean {
  const row = context.draft.get(changeTable, change);
  if (row === undefined) return true;
  const isNamesake = context.level >= 6 && wasRemovedSince(context.draft, row.user, change.index);
  if ((row.user !== permissions.actor.name || isNamesake) && permissions.actor.uid !== 0) return false;
  return row.records.every((record) =>
    record.kind === 'inode'
      ? mayRevert(context, permissions, record.ino, change)
      : mayRestoreEntry(context, permissions, record, change),
  );
}

/**
 * The leader checks whether the version's directories were accessible at the time, because apply cannot search history.
 */
export function authorizeCopyNode(
  { draft }: Context,
  permissions: PermissionChecker,
  { source, into, link, restored }: OperationOf<'copy-node'>,
): boolean {
  if (restored !== undefined) return true;
  const root = into && topOf(draft, into.directory);
  const mayAdd =
    into === undefined ||
    root === undefined ||
    (permissions.isOwn(into.directory) && permissions.isOwn(root) && permissions.namesOf(root).length === 0);
  if (link) return mayAdd && permissions.isOwn(source.ino);
  const stored =
    source.until === undefined
      ? undefined
      : draft.get(historyTable, { of: { kind: 'inode', ino: source.ino }, until: source.until });
  const current = permissions.inode(source.ino);
  const version = stored === undefined ? current : inodeTable.decode(stored);
  if (version === undefined) return true;
  const isReadableNow =
    current === undefined ||
    (permissions.has(current, 'r') && permissions.canReach(source.ino, current.kind === 'directory' ? 'list' : 'read'));
  return (
    mayAdd && isReadableNow && permissions.has(permissions.withGrant(source.ino, version, source.until?.index), 'r')
  );
}

export function authorizeAttach(
  { draft }: Context,
  permissions: PermissionChecker,
  { ino, path, follow, replace }: OperationOf<'attach'>,
): boolean {
  const found = permissions.resolve(path, follow ?? 'never');
  const mayRestore = mayAttachRestored(draft, permissions.actor.uid, { ino, path, found });
  if (permissions.inode(ino) !== undefined && !(mayRestore ?? mayMoveNode(permissions, ino))) return false;
  if (found.kind === 'vacant') return found.rest.length > 0 || permissions.canCreate(found);
  return (
    found.kind === 'root' ||
    replace === 'never' ||
    (permissions.canRemoveTree(found, found.dirent.ino) && permissions.canCreate(found))
  );
}

/**
 * Whether the user may move the node from its current or last location. A tree that was built detached belongs to its
 * builder.
 */
function mayMoveNode(permissions: PermissionChecker, ino: Ino): boolean {
  const [name] = permissions.namesOf(ino);
  if (name === undefined) return permissions.isOwn(ino);
  return (
    permissions.canTraverse(name.parent) &&
    (permissions.grants === undefined || permissions.canReach(ino)) &&
    permissions.allows(name, 'read') &&
    (permissions.isOwn(ino) ? permissions.canUnlink(name, ino, 'remove') : permissions.canRemoveTree(name, ino))
  );
}

function mayRevert({ draft, level }: Context, permissions: PermissionChecker, ino: Ino, until: Since): boolean {
  const stored = draft.get(historyTable, { of: { kind: 'inode', ino }, until });
  const current = permissions.inode(ino);
  if (stored === undefined || current === undefined) return true;
  const before = inodeTable.decode(stored);
  const { actor } = permissions;
  if (!permissions.canReach(ino, 'write')) return false;
  const canExpose =
    permissions.canReach(ino, 'read') && (current.kind !== 'directory' || permissions.canReach(ino, 'list'));
  const changesAcl =
    objectRecordOf(before) !== objectRecordOf(current) &&
    before.kind === 'file' &&
    current.kind === 'file' &&
    before.contentId === current.contentId;
  if (level >= 5 && !canExpose && (widensAccess(current, before) || changesAcl)) return false;
  if (actor.uid === 0) return true;
  if (before.uid !== current.uid || quotaAndRetentionOf(before) !== quotaAndRetentionOf(current)) return false;
  if (before.gid !== current.gid && !actor.groups.includes(before.gid)) return false;
  return (
    owns(actor, current) ||
    (before.mode === current.mode && before.gid === current.gid && permissions.has(current, 'w'))
  );
}

function objectRecordOf({ extended }: Inode): string | undefined {
  return extended?.find(({ name }) => name === s3Attributes.object)?.value;
}

/** Quota and retention. Undoing a change to them can shorten history, which only root may do. */
function quotaAndRetentionOf(inode: Inode): string {
  return inode.kind === 'directory'
    ? [inode.quota?.bytes, inode.quota?.inodes, inode.retention?.ageMs, inode.retention?.versions].join()
    : '';
}

function mayRestoreEntry(
  { draft }: Context,
  permissions: PermissionChecker,
  { parent, name }: DirentName,
  until: Since,
): boolean {
  const entry = { parent, name };
  const stored = draft.get(historyTable, { of: { kind: 'dirent', ...entry }, until });
  const before = stored === undefined ? undefined : direntTable.decode(stored).ino;
  const current = draft.get(direntTable, entry)?.ino;
  if (before === current || draft.get(standingTable, parent) === undefined) return true;
  if (!permissions.canTraverse(parent)) return false;
  if (
    current !== undefined &&
    !(permissions.isOwn(current)
      ? permissions.canUnlink(entry, current, 'remove')
      : permissions.canRemoveTree(entry, current))
  )
    return false;
  return (
    before === undefined ||
    permissions.inode(before) === undefined ||
    (permissions.canCreate(entry) && mayMoveNode(permissions, before))
  );
}
