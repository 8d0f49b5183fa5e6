// Object lock, format level 4. In a bucket with object lock, no user or program can remove, change or move out a locked
// file, or a directory that may contain one. Every such operation passes through these functions, so the shell and the
// mount obey the lock just as S3 does.

import type { Ino } from '../../../../base/ids.ts';
import { recordField, versionAttribute } from '../../../../model/bucket-settings.ts';
import { owns } from '../../../../model/permission.ts';
import {
  attributeText,
  hasAttribute,
  isLocked,
  isWeakened,
  type WithAttributes,
  lockOf,
  reserved,
  s3Attributes,
} from '../../../../model/s3.ts';
import { safeTimeOf } from '../access/fact.ts';
import { type Context, type Refusal, refusal } from '../context.ts';
import { type DirentName, type Inode, inodeTable, namesTable, standingTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno, isS3 } from './actor.ts';

/** Call before a node loses this name. `to` is its new name, if it is being moved. */
export function checkUnlink(context: Context, ino: Ino, from: DirentName, to?: DirentName): void {
  const { draft } = context;
  if (context.level < 4 || bucketsIno(draft) === undefined) return;
  const inode = draft.get(inodeTable, ino);
  const mayContainLocked =
    inode?.kind === 'directory'
      ? (draft.get(standingTable, ino)?.tally?.children ?? 0) > 0
      : isLockedFile(context, inode);
  if (!mayContainLocked) return;
  if (ino === bucketsIno(draft) && hasLockAttribute(inode)) throw objectLockError(from.name);
  const bucket =
    from.parent === bucketsIno(draft) && inode?.kind === 'directory' && hasLockAttribute(inode)
      ? ino
      : lockedBucketAt(draft, from);
  // S3 moves a version between its key and the older versions. Any other move would change the key.
  const mayMove = to !== undefined && (context.level < 5 || (isS3(context.actor) && inode?.kind === 'file'));
  if (bucket !== undefined && !(mayMove && lockedBucketAt(draft, to) === bucket)) throw objectLockError(from.name);
}

/** Call before a file's content is replaced, or reverted to an earlier version. */
export function checkOverwrite(context: Context, ino: Ino, inode: Inode): void {
  if (isLockedFile(context, inode) && lockedBucketsOf(context, ino).length > 0)
    throw objectLockError(context.draft.get(standingTable, ino)?.name ?? '');
}

/**
 * Call before a node's extended attributes change. Compliance retention can never be weakened. Only the bucket's owner
 * or root can lift governance retention or a legal hold.
 */
export function checkAttributeChange(
  context: Context,
  ino: Ino,
  { before, after }: { readonly before: Inode; readonly after: WithAttributes },
): void {
  const { draft, actor, level } = context;
  if (context.level < 4 || !hasLockAttribute(before)) return;
  const { parent, name = '' } = draft.get(standingTable, ino) ?? {};
  if (before.kind === 'directory') {
    if (!hasLockAttribute(after) && [ino, parent].includes(bucketsIno(draft))) throw objectLockError(name);
    if (level >= 5 && parent === bucketsIno(draft) && disablesVersioning(before, after))
      throw objectLockError(name, `The versioning of ${name} cannot be changed, because it has object lock.`);
    return;
  }
  const buckets = lockedBucketsOf(context, ino).slice(0, level < 5 ? 1 : undefined);
  if (buckets.length === 0) return;
  const changes = (attribute: string): boolean => attributeText(before, attribute) !== attributeText(after, attribute);
  const changesId = changes(versionAttribute) || (changes(s3Attributes.object) && !isS3(actor));
  if (level >= 5 && changesId && isLockedFile(context, before)) throw objectLockError(name);
  const [old, next] = [lockOf(before), lockOf(after)];
  const weakens = isWeakened(old, next, safeTimeOf(context).wallMs);
  if (!(weakens || (old.hold === 'ON' && next.hold !== 'ON'))) return;
  const mayLift =
    actor === undefined ||
    (buckets.every((bucket) => owns(actor, draft.get(inodeTable, bucket) ?? { uid: 0 })) &&
      (actor.scopes.length === 0 || actor.scopes.some(({ rights }) => rights.includes('remove'))));
  if (!mayLift || (weakens && old.mode === 'COMPLIANCE')) throw objectLockError(name);
}

function disablesVersioning(before: WithAttributes, after: WithAttributes): boolean {
  const [old, next] = [before, after].map(
    (node) => Object(recordField(node, s3Attributes.bucket, 'versioning')) as Record<string, unknown>,
  );
  return old?.['status'] === 'Enabled' && (next?.['status'] !== 'Enabled' || next['since'] !== old['since']);
}

/** A lease holder acknowledges changes before the trackers see them, so it could accept changes that they reject. */
export function overlapsLockedBucket({ draft, level }: Context, directory: Ino): boolean {
  const bucketsRoot = level < 4 ? undefined : bucketsIno(draft);
  if (bucketsRoot === undefined) return false;
  if (directory === rootIno || directory === bucketsRoot) return hasLockAttribute(draft.get(inodeTable, bucketsRoot));
  return lockedBucketAt(draft, { parent: directory, name: '' }) !== undefined;
}

export function isLockedFile(context: Context, inode: Inode | undefined): boolean {
  return inode?.kind === 'file' && inode.extended !== undefined && isLocked(lockOf(inode), safeTimeOf(context).wallMs);
}

export function hasLockAttribute(node: WithAttributes | undefined): boolean {
  return node !== undefined && hasAttribute(node, s3Attributes.lock);
}

function lockedBucketsOf({ draft, level }: Context, file: Ino): readonly Ino[] {
  const location = level < 4 ? undefined : draft.get(standingTable, file);
  const names =
    location === undefined
      ? []
      : (draft.get(namesTable, file) ?? [{ parent: location.parent as Ino, name: location.name }]);
  return names.flatMap((name) => lockedBucketAt(draft, name) ?? []);
}

/** Open uploads are exempt, because they are removed as a whole. */
function lockedBucketAt(rows: Rows, entry: DirentName): Ino | undefined {
  const bucketsRoot = bucketsIno(rows);
  for (let { parent, name } = entry; ; ) {
    const location = rows.get(standingTable, parent);
    if (location === undefined || location.parent === 0) return undefined;
    if (location.parent === bucketsRoot)
      return name !== reserved.uploads && hasLockAttribute(rows.get(inodeTable, parent)) ? parent : undefined;
    [parent, name] = [location.parent as Ino, location.name];
  }
}

export function objectLockError(name: string, hint = `${name} is kept by the object lock of its bucket.`): Refusal {
  return refusal('permission-denied', { name, reason: 'object lock', hint });
}
