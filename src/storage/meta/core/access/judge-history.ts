// Authorizes operations that restore data: undo, copying old versions, and attaching a removed tree. They refer to
// nodes and changes by number, so they are authorized against the current or last names of those nodes.

import type { Ino } from '../../../../base/ids.ts';
import type { SingleOperation } from '../../../../model/operation.ts';
import { owns, widensAccess } from '../../../../model/permission.ts';
import { s3Attributes } from '../../../../model/s3.ts';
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
import type { May } from './may.ts';

type Of<Kind extends SingleOperation['kind']> = Extract<SingleOperation, { readonly kind: Kind }>;

/** Users may undo only their own changes, and each step requires the same permissions as doing it by hand. */
export function judgeTakeBack(context: Context, may: May, { change }: Of<'take-back'>): boolean {
  const row = context.draft.get(changeTable, change);
  if (row === undefined) return true;
  if (row.user !== may.actor.name && may.actor.uid !== 0) return false;
  return row.records.every((record) =>
    record.kind === 'inode' ? mayRevert(context, may, record.ino, change) : mayPutBack(context, may, record, change),
  );
}

/**
 * The leader checks whether the version's directories were accessible at the time, because apply cannot search history.
 */
export function judgeCopyNode({ draft }: Context, may: May, { source, into }: Of<'copy-node'>): boolean {
  const stored =
    source.until === undefined
      ? undefined
      : draft.get(historyTable, { of: { kind: 'inode', ino: source.ino }, until: source.until });
  const present = may.inode(source.ino);
  const version = stored === undefined ? present : inodeTable.decode(stored);
  if (version === undefined) return true;
  const isOpenNow =
    present === undefined ||
    (may.has(present, 'r') && may.canReach(source.ino, present.kind === 'directory' ? 'list' : 'read'));
  if (!may.has(version, 'r') || !isOpenNow) return false;
  const top = into === undefined ? undefined : topOf(draft, into.directory);
  return (
    into === undefined ||
    top === undefined ||
    (may.isOwn(into.directory) && may.isOwn(top) && may.namesOf(top).length === 0)
  );
}

export function judgeAttach(may: May, { ino, path, follow, replace }: Of<'attach'>): boolean {
  const found = may.reach(path, follow ?? 'never');
  if (may.inode(ino) !== undefined && !mayFetch(may, ino)) return false;
  if (found.kind === 'vacant') return found.rest.length > 0 || may.canMake(found);
  return (
    found.kind === 'root' || replace === 'never' || (may.canMoveAway(found, found.dirent.ino) && may.canMake(found))
  );
}

/**
 * Whether the user may move the node from its current or last location. A tree that was built detached belongs to its
 * builder.
 */
function mayFetch(may: May, ino: Ino): boolean {
  const [name] = may.namesOf(ino);
  if (name === undefined) return may.isOwn(ino);
  return (
    may.canEnter(name.parent) &&
    may.grants(name, 'read') &&
    (may.isOwn(ino) ? may.canUnlink(name, ino, 'remove') : may.canMoveAway(name, ino))
  );
}

function mayRevert({ draft, level }: Context, may: May, ino: Ino, until: Since): boolean {
  const stored = draft.get(historyTable, { of: { kind: 'inode', ino }, until });
  const present = may.inode(ino);
  if (stored === undefined || present === undefined) return true;
  const before = inodeTable.decode(stored);
  const { actor } = may;
  if (!may.canReach(ino, 'write')) return false;
  const canExpose = may.canReach(ino, 'read') && (present.kind !== 'directory' || may.canReach(ino, 'list'));
  const changesAcl =
    objectRecordOf(before) !== objectRecordOf(present) &&
    before.kind === 'file' &&
    present.kind === 'file' &&
    before.contentId === present.contentId;
  if (level >= 5 && !canExpose && (widensAccess(present, before) || changesAcl)) return false;
  if (actor.uid === 0) return true;
  if (before.uid !== present.uid || boundsOf(before) !== boundsOf(present)) return false;
  if (before.gid !== present.gid && !actor.groups.includes(before.gid)) return false;
  return owns(actor, present) || (before.mode === present.mode && before.gid === present.gid && may.has(present, 'w'));
}

function objectRecordOf({ extended }: Inode): string | undefined {
  return extended?.find(({ name }) => name === s3Attributes.object)?.value;
}

/** Quota and retention. Undoing a change to them can shorten history, which only root may do. */
function boundsOf(inode: Inode): string {
  return inode.kind === 'directory'
    ? [inode.quota?.bytes, inode.quota?.inodes, inode.retention?.ageMs, inode.retention?.versions].join()
    : '';
}

function mayPutBack({ draft }: Context, may: May, { parent, name }: DirentName, until: Since): boolean {
  const place = { parent, name };
  const stored = draft.get(historyTable, { of: { kind: 'dirent', ...place }, until });
  const before = stored === undefined ? undefined : direntTable.decode(stored).ino;
  const present = draft.get(direntTable, place)?.ino;
  if (before === present || draft.get(standingTable, parent) === undefined) return true;
  if (!may.canEnter(parent)) return false;
  if (
    present !== undefined &&
    !(may.isOwn(present) ? may.canUnlink(place, present, 'remove') : may.canMoveAway(place, present))
  )
    return false;
  return before === undefined || may.inode(before) === undefined || (may.canMake(place) && mayFetch(may, before));
}
