// A private bucket lets other users traverse it, so that they can reach its public objects. Nodes that other interfaces
// put there therefore must not keep the 644 or 755 of a typical umask. Format level 5.

import type { Ino } from '../../../../base/ids.ts';
import { blocksPublic, isPrivate, recordField } from '../../../../model/bucket-settings.ts';
import type { Outcome, SingleOperation } from '../../../../model/operation.ts';
import type { OwnedNode } from '../../../../model/permission.ts';
import { s3Attributes } from '../../../../model/s3.ts';
import { setAttributes } from '../namespace/attributes.ts';
import type { Context, Running } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { changeTable } from '../records/records-change.ts';
import { direntTable } from '../records/records-names.ts';
import { standingOf, tallyOf } from '../namespace/tree.ts';
import { lookUp } from '../leases/tree-footprint.ts';
import { bucketsIno, isS3 } from './actor.ts';
import { type IncomingNode, locator } from './location.ts';

const setGidBit = 0o2000;

export function restrictIncomingNode(context: Context, running: Running, incoming: IncomingNode): void {
  const { operation, isReturn } = running;
  if (isReturn) return;
  const { ino, name, location, replaced, from } = incoming;
  const inode = mustInode(context, ino);
  // A backup restores the mode together with the record that holds the ACL.
  const hasAcl =
    operation.kind === 'publish' &&
    operation.extended?.some((each) => each.name === s3Attributes.object && each.value !== undefined);
  if (from === location.bucket || operation.kind === 'link' || inode.kind === 'symlink' || hasAcl === true) return;
  // The files in a tree that is moved in keep their modes, so its top directory must block other users.
  const isTree =
    (operation.kind === 'rename' || operation.kind === 'attach') &&
    inode.kind === 'directory' &&
    tallyOf(context.draft, ino).children > 0;
  const former = (replaced?.mode ?? 0) & 0o007;
  const allowedBits = isTree ? (former < 0o004 ? 0 : former) : former | (inode.kind === 'directory' ? 0o001 : 0);
  if ((inode.mode & 0o007 & ~allowedBits) === 0 || !restrictsNewNodes(context, running, location.bucket)) return;
  const ancestors = { bucket: mustInode(context, location.bucket), parent: mustInode(context, name.parent) };
  putInode(context, ino, { ...inode, ...restricted(inode, allowedBits, ancestors) }, 'shared');
}

/**
 * Runs `set-attributes` without granting other users rights that the bucket withholds. In a private bucket this applies
 * to a change that also sets the time, which copies another file's attributes as `sync` does. With BlockPublicAcls it
 * also applies to a plain chmod. The change is masked rather than rejected, because such programs set the mode of every
 * file.
 */
export function setAttributesMasked(
  context: Context,
  operation: Extract<SingleOperation, { kind: 'set-attributes' }>,
): Outcome {
  const { draft, running, index } = context;
  const { mode, mtimeMs } = operation.change;
  const bucketsRoot =
    running === undefined || isS3(context.actor) || ((mode ?? 0) & 0o007) === 0 ? undefined : bucketsIno(draft);
  const found = bucketsRoot === undefined ? undefined : lookUp(draft, operation);
  if (running === undefined || mode === undefined || found?.kind !== 'entry') return setAttributes(context, operation);
  const { ino, kind } = found.dirent;
  const bucketIno = found.parent === bucketsRoot && kind === 'directory' ? ino : locator(draft)(found)?.bucket;
  if (bucketIno === undefined || kind === 'symlink') return setAttributes(context, operation);
  const [bucket, node] = [mustInode(context, bucketIno), mustInode(context, ino)];
  const isPublicObject = (recordField(node, s3Attributes.object, 'acl') ?? 'private') !== 'private';
  const isCopy = mtimeMs !== undefined && !isPublicObject && restrictsNewNodes(context, running, bucketIno);
  const allowedBits = isCopy
    ? node.mode & 0o007
    : blocksPublic(bucket, 'BlockPublicAcls')
      ? (node.mode & 0o007) | 0o001
      : 0o007;
  if ((mode & 0o007 & ~allowedBits) === 0) return setAttributes(context, operation);
  const requested = { ...node, ...operation.change };
  const change = {
    ...operation.change,
    ...(isCopy
      ? restricted(requested, allowedBits, { bucket, parent: mustInode(context, found.parent) })
      : { mode: mode & (0o7770 | allowedBits) }),
  };
  // `sync` retries on every run, which must not add a version of every file each time.
  const isSame =
    kind === 'file' &&
    operation.expect === undefined &&
    Object.entries(change).every(([name, value]) => node[name as keyof typeof change] === value);
  return isSame
    ? { ok: true, index, ino, version: node.since.index }
    : setAttributes(context, { ...operation, change });
}

/** A command that creates the bucket itself is restoring a copy of it, whose files already have the right modes. */
function restrictsNewNodes(context: Context, { command }: Running, bucket: Ino): boolean {
  const { draft } = context;
  if (!isPrivate(mustInode(context, bucket))) return false;
  const { parent, name } = standingOf(draft, bucket);
  const since = draft.get(direntTable, { parent: parent as Ino, name })?.since;
  return since === undefined || draft.get(changeTable, since)?.operation !== command;
}

/** `allowedBits` is the permission bits that other users may have. */
function restricted(
  node: OwnedNode,
  allowedBits: number,
  { bucket, parent }: { readonly bucket: OwnedNode; readonly parent: OwnedNode },
): Pick<OwnedNode, 'gid' | 'mode'> {
  const inherited = node.kind === 'directory' ? bucket.mode & setGidBit : 0;
  const mode = (node.mode & (0o7770 | allowedBits)) | inherited;
  if (node.gid === bucket.gid || (node.gid === parent.gid && (parent.mode & setGidBit) !== 0))
    return { gid: node.gid, mode };
  // The members of the bucket's group had the permissions of "others", and keep them.
  return { gid: bucket.gid, mode: (mode & ~0o070 & ~setGidBit) | ((node.mode & 0o007) << 3) | inherited };
}
