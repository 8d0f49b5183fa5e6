// The side effects of setting one of S3's extended attributes on a directory, from format level 4 on, and the
// attributes that `apply` sets itself.

import type { Ino } from '../../../../base/ids.ts';
import { keptDirectory } from '../../../../model/bucket-settings.ts';
import type { ExtendedChange } from '../../../../model/operation.ts';
import { hasAttribute, s3Attributes, toAttribute } from '../../../../model/s3.ts';
import type { Context } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { type Inode, inodeTable } from '../records/records-names.ts';
import { standingOf, tallyOf } from '../namespace/tree.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { bucketsIno } from './actor.ts';
import { locator } from './location.ts';

const lockMark = { name: s3Attributes.lock, value: '' };

export function afterSetAttribute(context: Context, ino: Ino, name: string): void {
  const { draft } = context;
  const bucketsRoot = context.level < 4 || !name.startsWith('offshore.') ? undefined : bucketsIno(draft);
  const inode = mustInode(context, ino);
  if (bucketsRoot === undefined || inode.kind !== 'directory' || !hasAttribute(inode, name)) return;
  const { parent, name: own, tally } = standingOf(draft, ino);
  if (name === s3Attributes.lock && parent === bucketsRoot && !hasAttribute(mustInode(context, bucketsRoot), name))
    putInode(context, bucketsRoot, withAttributes(mustInode(context, bucketsRoot), [lockMark]), 'shared');
  const isNew = inode.ordinal === 0 && inode.extended?.length === 1 && tally?.children === 0;
  if (name !== s3Attributes.implied || !isNew || [...selfAndAncestors(draft, ino)].indexOf(bucketsRoot) < 2) return;
  // An implied directory inherits its parent's permissions, and its owner can restrict it afterwards. Among older
  // versions, a directory is restricted only if its counterpart is (`version-directories.ts`), so reopening one
  // directory reopens everything below it.
  const location = context.level < 5 ? undefined : locator(draft)({ parent: parent as Ino, name: own });
  const { uid, gid, mode } = mustInode(context, location?.area === 'versions' ? location.bucket : (parent as Ino));
  putInode(context, ino, { ...inode, uid, gid, mode }, 'shared');
}

/**
 * Apply cannot scan the buckets, so `/s3` itself is marked as unremovable while any bucket has object lock. Called for
 * a bucket that already has object lock when it arrives.
 */
export function markBucketsRoot({ draft }: Context, bucketsRoot: Ino): void {
  draft.update(inodeTable, bucketsRoot, (inode) => withAttributes(inode, [lockMark]));
}

/**
 * Call after S3 has removed an entry from a directory. A user's empty directory is a key, and deleting one key must not
 * create another.
 */
export function keepEmptied(context: Context, directory: Ino): void {
  const { draft } = context;
  if (tallyOf(draft, directory).children > 0 || hasAttribute(mustInode(context, directory), s3Attributes.implied))
    return;
  draft.update(inodeTable, directory, (inode) =>
    withAttributes(inode, [toAttribute(s3Attributes.implied, keptDirectory)]),
  );
}

/** For the few short system attributes, which may exceed the size limit that applies to users. */
export function withAttributes(inode: Inode, changes: readonly ExtendedChange[]): Inode {
  const { extended: before = [], ...rest } = inode;
  const extended = [
    ...before.filter(({ name }) => !changes.some((change) => change.name === name)),
    ...changes.flatMap(({ name, value }) => (value === undefined ? [] : [{ name, value }])),
  ].sort((left, right) => (left.name < right.name ? -1 : 1));
  return extended.length === 0 ? rest : { ...rest, extended };
}
