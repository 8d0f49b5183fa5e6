// What follows in the state when a directory gets one of S3's extended attributes, from format level 4 on.

import type { Ino } from '../../../../base/ids.ts';
import { hasAttribute, s3Attributes } from '../../../../model/s3.ts';
import type { Context } from '../context.ts';
import { mustInode, putInode } from '../history.ts';
import { standingOf } from '../tree.ts';
import { above } from '../tree-reach.ts';
import { bucketsIno } from './actor.ts';

export function afterLabel(context: Context, ino: Ino, name: string): void {
  const { draft } = context;
  const top = context.level < 4 || !name.startsWith('offshore.') ? undefined : bucketsIno(draft);
  const inode = mustInode(context, ino);
  if (top === undefined || inode.kind !== 'directory' || !hasAttribute(inode, name)) return;
  const { parent, tally } = standingOf(draft, ino);
  if (name === s3Attributes.lock && parent === top) markTop(context, top);
  const isNew = inode.ordinal === 0 && inode.extended?.length === 1 && tally?.children === 0;
  if (name !== s3Attributes.implied || !isNew || [...above(draft, ino)].indexOf(top) < 2) return;
  // An implied directory is as open as the one above it, and its owner can close it again.
  const { uid, gid, mode } = mustInode(context, parent as Ino);
  putInode(context, ino, { ...inode, uid, gid, mode }, 'shared');
}

/** Apply cannot look through the buckets, so `/s3` itself says that it must not go while it has any. */
function markTop(context: Context, top: Ino): void {
  const inode = mustInode(context, top);
  if (hasAttribute(inode, s3Attributes.lock)) return;
  const extended = [...(inode.extended ?? []), { name: s3Attributes.lock, value: '' }].sort((left, right) =>
    left.name < right.name ? -1 : 1,
  );
  putInode(context, top, { ...inode, extended }, 'shared');
}
