// Object lock for files that other interfaces put into a bucket, from format level 5 on. Applies the default retention,
// assigns a stable version id, and rejects changes that would hide a locked version without modifying it.
// `object-lock.ts` protects the locked files themselves.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import {
  defaultLock,
  inodeDigits,
  recordField,
  versionAttribute,
  versionStamp,
} from '../../../../model/bucket-settings.ts';
import type { SingleOperation } from '../../../../model/operation.ts';
import { owns } from '../../../../model/permission.ts';
import {
  formatLock,
  hasAttribute,
  isRetained,
  lockOf,
  reserved,
  s3Attributes,
  toAttribute,
} from '../../../../model/s3.ts';
import { safeTimeOf, leaderTimeOf } from '../access/fact.ts';
import type { Context } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { linksOf } from '../namespace/names.ts';
import { type DirentName, direntTable, type Inode, inodeTable } from '../records/records-names.ts';
import { tallyOf } from '../namespace/tree.ts';
import { TreesLeased } from '../leases/tree-leases.ts';
import { treesBelow } from '../leases/tree-footprint.ts';
import { isS3 } from './actor.ts';
import { actsAsRoot } from './hidden-names.ts';
import { withAttributes } from './system-attributes.ts';
import { type IncomingNode, namesBelow } from './location.ts';
import { hasLockAttribute, isLockedFile, objectLockError } from './object-lock.ts';

export function lockIncomingNode(
  context: Context,
  operation: SingleOperation,
  { ino, name, location }: IncomingNode,
): void {
  const { draft } = context;
  const [bucket, inode] = [mustInode(context, location.bucket), mustInode(context, ino)];
  const setsAttribute = (attribute: string): boolean =>
    operation.kind === 'publish' &&
    operation.extended?.some((each) => each.name === attribute && each.value !== undefined) === true;
  if (setsAttribute(s3Attributes.lock)) checkMayLock(context, bucket, inode, name);
  if (!hasLockAttribute(bucket)) {
    // A lock that a file brings along would take effect if the owner enabled object lock.
    const dropsLock = inode.kind === 'file' && !mayLock(context, bucket);
    const dropped = [versionAttribute, ...(dropsLock ? [s3Attributes.lock] : [])].map((each) => ({ name: each }));
    if (dropped.some((each) => hasAttribute(inode, each.name)))
      putInode(context, ino, withAttributes(inode, dropped), 'shared');
    return;
  }
  const bucketDefault = defaultLock(bucket, retentionStartMs(context));
  const isWrite = operation.kind === 'publish' || operation.kind === 'copy';
  // A single log entry cannot visit every file of a tree.
  const isTree = operation.kind !== 'make-directory' && !isWrite && hasEntries(context, ino, inode);
  if (isTree && (bucketDefault !== undefined || !mayLock(context, bucket)))
    throw objectLockError(
      name.name,
      bucketDefault === undefined
        ? 'Only its owner and group can move a directory into a bucket with object lock. Copy its files with `sync` or `put -r`.'
        : 'A directory cannot be moved into a bucket with a default retention. Copy its files with `sync` or `put -r`.',
    );
  if (inode.kind !== 'file') return;
  if (!isWrite && linksOf(draft, ino, inode) > 1)
    throw objectLockError(
      name.name,
      'A file with multiple hard links cannot be linked or moved into a bucket with object lock. Copy it instead.',
    );
  const keepsLock =
    setsAttribute(s3Attributes.lock) && (actsAsRoot(context) || isRetained(lockOf(inode), safeTimeOf(context).wallMs));
  // Mounts and WebDAV clients create a file empty and then write it.
  const lock =
    bucketDefault === undefined || inode.bytes === 0
      ? { name: s3Attributes.lock }
      : toAttribute(s3Attributes.lock, formatLock(bucketDefault));
  const keepsVersion =
    setsAttribute(s3Attributes.object) && actsAsRoot(context) && recordedVersion(inode) !== undefined;
  const version = keepsVersion ? { name: versionAttribute } : newVersion(context, ino);
  putInode(context, ino, withAttributes(inode, keepsLock ? [version] : [lock, version]), 'shared');
}

/** A doubted clock may be right, and the lock must then not end early. The limit is for one that is not. */
function retentionStartMs(context: Context): number {
  const { wallMs, bounds } = leaderTimeOf(context);
  return bounds === undefined ? context.enteredMs : Math.min(bounds.latestMs, wallMs + limits.clockLockExtraMsMax);
}

/** Call after `attribute` of a node in a bucket was set or removed. */
export function afterLockAttribute(
  context: Context,
  attribute: string,
  { ino, name, location }: Pick<IncomingNode, 'ino' | 'name' | 'location'>,
): void {
  const inode = mustInode(context, ino);
  if (ino === location.bucket && attribute === s3Attributes.lock) {
    // A mount with a lease serves programs from memory, and would accept writes that the lock forbids.
    const leased = treesBelow(context.draft, ino, context.leased);
    if (leased.length > 0) throw new TreesLeased(new Set(leased));
  }
  if (attribute === s3Attributes.lock) checkMayLock(context, mustInode(context, location.bucket), inode, name);
  if (inode.kind !== 'file' || isS3(context.actor)) return;
  const namesVersion = attribute === s3Attributes.object || attribute === versionAttribute;
  if (namesVersion && !actsAsRoot(context) && hasLockAttribute(mustInode(context, location.bucket)))
    throw objectLockError(name.name, `In a bucket with object lock, ${attribute} can only be changed through S3.`);
  const isUnnamed = !hasAttribute(inode, versionAttribute) && recordedVersion(inode) === undefined;
  if (attribute === s3Attributes.lock && location.area === 'objects' && isUnnamed && isLockedFile(context, inode))
    putInode(context, ino, withAttributes(inode, [newVersion(context, ino)]), 'shared');
}

/**
 * The id in a current object's record is valid only while all of its other versions are older, so root and undo must
 * not add a newer one.
 */
export function checkNoncurrentVersion(context: Context, ino: Ino, name: DirentName, bucket: Ino): void {
  const { draft } = context;
  const inode = mustInode(context, ino);
  if (!hasLockAttribute(mustInode(context, bucket))) return;
  if (
    context.running?.operation.kind !== 'make-directory' &&
    context.running?.operation.kind !== 'publish' &&
    hasEntries(context, ino, inode)
  )
    throw objectLockError(
      name.name,
      'A directory cannot be moved into the older versions of a bucket with object lock. Copy its files with `sync`.',
    );
  let current: Ino | undefined = bucket;
  for (const segment of [...namesBelow(draft, bucket, name).slice(1, -2), reserved.self])
    if (current !== undefined && mustInode(context, current).kind === 'directory')
      current = draft.get(direntTable, { parent: current, name: segment })?.ino;
  const currentInode = inode.kind === 'file' && current !== undefined ? draft.get(inodeTable, current) : undefined;
  const version =
    currentInode !== undefined && isLockedFile(context, currentInode) ? recordedVersion(currentInode) : undefined;
  if (version !== undefined && name.name.slice(0, 20) <= version.slice(0, 20))
    throw objectLockError(
      name.name,
      'This version cannot be added, because the current version of its key is locked and older.',
    );
}

/** Call after a chmod. The owner must still be able to read locked files. */
export function checkStaysReadable(context: Context, ino: Ino, { name }: DirentName, bucket: Ino): void {
  const inode = mustInode(context, ino);
  const needed = isLockedFile(context, inode) ? 0o400 : hasEntries(context, ino, inode) ? 0o500 : 0;
  if ((inode.mode & needed) !== needed && hasLockAttribute(mustInode(context, bucket)))
    throw objectLockError(name, `${name} must remain readable by its owner, because its bucket has object lock.`);
}

/** Write permission does not suffice, because a lock binds the bucket's owner. A user whom a policy admits acts as the owner. */
function mayLock({ actor, level }: Context, bucket: Inode): boolean {
  return level < 6 || actor === undefined || owns(actor, bucket) || actor.groups.includes(bucket.gid);
}

function checkMayLock(context: Context, bucket: Inode, file: Inode, { name }: DirentName): void {
  if (isLockedFile(context, file) && !mayLock(context, bucket))
    throw objectLockError(name, "Only the bucket's owner and group can lock objects.");
}

function hasEntries({ draft }: Context, ino: Ino, inode: Inode): boolean {
  return inode.kind === 'directory' && tallyOf(draft, ino).children > 0;
}

function newVersion({ index }: Context, ino: Ino) {
  return toAttribute(versionAttribute, versionStamp(2 * index) + inodeDigits(ino));
}

/** The version name in the S3 record, which is valid only for the content that the record refers to. */
function recordedVersion(inode: Inode): string | undefined {
  const version = recordField(inode, s3Attributes.object, 'version');
  const isValid = inode.kind === 'file' && recordField(inode, s3Attributes.object, 'content') === inode.contentId;
  return isValid && typeof version === 'string' ? version : undefined;
}
