// A private bucket lets other users pass through, for the sake of its public objects. So what other interfaces put there must not keep the 644 or 755 of
// a usual umask. Format level 5.

import type { Ino } from '../../../../base/ids.ts';
import { blocksPublic, isPrivate } from '../../../../model/bucket-settings.ts';
import type { SingleOperation } from '../../../../model/operation.ts';
import { s3Attributes } from '../../../../model/s3.ts';
import type { Context } from '../context.ts';
import { mustInode, putInode } from '../history.ts';
import type { Inode } from '../records-names.ts';
import { tallyOf } from '../tree.ts';
import { isS3 } from './actor.ts';
import type { Arrival } from './rules.ts';

const setGidBit = 0o2000;

export function closeArrival(context: Context, operation: SingleOperation, arrival: Arrival): void {
  const { ino, name, location, replaced, from } = arrival;
  const [bucket, inode] = [mustInode(context, location.bucket), mustInode(context, ino)];
  // A backup restores the mode together with the record that holds the ACL.
  const hasAcl =
    operation.kind === 'publish' &&
    operation.extended?.some((each) => each.name === s3Attributes.object && each.value !== undefined);
  if (from === location.bucket || operation.kind === 'link' || inode.kind === 'symlink' || hasAcl === true) return;
  // The files of a tree that moves in keep their modes, so its top must stop other users.
  const isTree =
    (operation.kind === 'rename' || operation.kind === 'attach') &&
    inode.kind === 'directory' &&
    tallyOf(context.draft, ino).children > 0;
  const former = (replaced?.mode ?? 0) & 0o007;
  const kept = isTree ? (former < 0o004 ? 0 : former) : former | (inode.kind === 'directory' ? 0o001 : 0);
  const others = inode.mode & 0o007;
  const lost = others & ~kept;
  if (lost === 0 || !isPrivate(bucket)) return;
  const parent = mustInode(context, name.parent);
  const mode = inode.mode & ~lost;
  if (inode.gid === bucket.gid || (inode.gid === parent.gid && (parent.mode & setGidBit) !== 0)) {
    putInode(context, ino, { ...inode, mode }, 'shared');
    return;
  }
  // The members of the bucket were among the others, and keep what they had.
  const inherited = inode.kind === 'directory' ? bucket.mode & setGidBit : 0;
  putInode(
    context,
    ino,
    { ...inode, gid: bucket.gid, mode: (mode & ~0o070 & ~setGidBit) | (others << 3) | inherited },
    'shared',
  );
}

/** In a bucket that blocks public ACLs, chmod gives other users no new right to read or write. It is not refused, because `cp -p` and rsync set every mode. */
export function maskChmod(
  context: Context,
  ino: Ino,
  { bucket, before }: { readonly bucket: Ino; readonly before: Inode },
): void {
  const inode = mustInode(context, ino);
  const added = inode.mode & ~before.mode & 0o006;
  if (added !== 0 && !isS3(context.actor) && blocksPublic(mustInode(context, bucket), 'BlockPublicAcls'))
    putInode(context, ino, { ...inode, mode: inode.mode & ~added }, 'shared');
}
