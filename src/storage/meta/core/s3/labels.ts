// What follows in the state when a directory gets one of S3's extended attributes, from format level 4 on, and the attributes that `apply` sets itself.

import type { Ino } from '../../../../base/ids.ts';
import { keptDirectory } from '../../../../model/bucket-settings.ts';
import type { ExtendedChange } from '../../../../model/operation.ts';
import { hasAttribute, s3Attributes, toAttribute } from '../../../../model/s3.ts';
import type { Context } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { type Inode, inodeTable } from '../records/records-names.ts';
import { standingOf, tallyOf } from '../namespace/tree.ts';
import { above } from '../leases/tree-reach.ts';
import { bucketsIno } from './actor.ts';
import { locator } from './location.ts';

const lockMark = { name: s3Attributes.lock, value: '' };

export function afterLabel(context: Context, ino: Ino, name: string): void {
  const { draft } = context;
  const top = context.level < 4 || !name.startsWith('offshore.') ? undefined : bucketsIno(draft);
  const inode = mustInode(context, ino);
  if (top === undefined || inode.kind !== 'directory' || !hasAttribute(inode, name)) return;
  const { parent, name: own, tally } = standingOf(draft, ino);
  if (name === s3Attributes.lock && parent === top && !hasAttribute(mustInode(context, top), name))
    putInode(context, top, withAttributes(mustInode(context, top), [lockMark]), 'shared');
  const isNew = inode.ordinal === 0 && inode.extended?.length === 1 && tally?.children === 0;
  if (name !== s3Attributes.implied || !isNew || [...above(draft, ino)].indexOf(top) < 2) return;
  // An implied directory is as open as the one above it, and its owner can close it again. Among older versions only those directories are closed whose
  // counterparts are (`version-directories.ts`), so that opening one again opens all below it.
  const location = context.level < 5 ? undefined : locator(draft)({ parent: parent as Ino, name: own });
  const { uid, gid, mode } = mustInode(context, location?.area === 'versions' ? location.bucket : (parent as Ino));
  putInode(context, ino, { ...inode, uid, gid, mode }, 'shared');
}

/** Apply cannot look through the buckets, so `/s3` itself says that it must not go while one of them has object lock. For a bucket that arrives with it. */
export function markTop({ draft }: Context, top: Ino): void {
  draft.update(inodeTable, top, (inode) => withAttributes(inode, [lockMark]));
}

/** After S3 took an entry from a directory. A user's empty directory is a key, and deleting one key must not create another. */
export function keepEmptied(context: Context, directory: Ino): void {
  const { draft } = context;
  if (tallyOf(draft, directory).children > 0 || hasAttribute(mustInode(context, directory), s3Attributes.implied))
    return;
  draft.update(inodeTable, directory, (inode) =>
    withAttributes(inode, [toAttribute(s3Attributes.implied, keptDirectory)]),
  );
}

/** For the few short attributes of the system, which may exceed the limit that users have. */
export function withAttributes(inode: Inode, changes: readonly ExtendedChange[]): Inode {
  const { extended: before = [], ...rest } = inode;
  const extended = [
    ...before.filter(({ name }) => !changes.some((change) => change.name === name)),
    ...changes.flatMap(({ name, value }) => (value === undefined ? [] : [{ name, value }])),
  ].sort((left, right) => (left.name < right.name ? -1 : 1));
  return extended.length === 0 ? rest : { ...rest, extended };
}
