// The bucket rules that apply to every interface, from format level 5 on (docs/buckets.md). They run after each
// operation, on the names and inodes that it wrote, so no kind of operation can bypass them. A violation rolls the
// operation back.

import type { Ino } from '../../../../base/ids.ts';
import type { OperationId, Outcome, SingleOperation } from '../../../../model/operation.ts';
import { bucketsName, hasAttribute, s3Attributes } from '../../../../model/s3.ts';
import type { Context, Running } from '../context.ts';
import { mustInode } from '../history/history.ts';
import { namesOf } from '../namespace/names.ts';
import { type DirentName, direntTable, type Inode } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import { lookUp } from '../leases/tree-footprint.ts';
import { bucketsIno, isS3 } from './actor.ts';
import { checkNoncurrentVersion, checkStaysReadable, lockIncomingNode, afterLockAttribute } from './incoming-lock.ts';
import { checkHiddenName, checkHiddenNode } from './hidden-names.ts';
import { keepEmptied, markBucketsRoot } from './system-attributes.ts';
import { type IncomingNode, type Locate, locator } from './location.ts';
import { restrictIncomingNode } from './private-modes.ts';
import { checkQuotasPreserved } from './quota-protection.ts';
import { mirrorPermissionChange, mirrorKeyDirectories } from './version-directories.ts';

/** Undefined below level 5. */
export function beginOperationTracking(
  context: Context,
  operation: SingleOperation,
  command: OperationId,
): Running | undefined {
  const { draft, level } = context;
  if (level < 5) return undefined;
  const previous = new Map<Ino, Inode>();
  const found =
    operation.kind === 'set-attributes' && bucketsIno(draft) !== undefined ? lookUp(draft, operation) : undefined;
  if (found?.kind === 'entry') previous.set(found.dirent.ino, mustInode(context, found.dirent.ino));
  return { operation, command, departures: [], previous, attachesCopy: false };
}

export function applyBucketRules(context: Context, running: Running, { ino }: Outcome & { readonly ok: true }): void {
  checkQuotasPreserved(context, running);
  if (context.touched.size === 0 || bucketsIno(context.draft) === undefined) return;
  const locate = locator(context.draft);
  for (const record of [...context.touched.values()]) {
    if (record.kind === 'dirent')
      afterDirentChange(context, running, locate, { parent: record.parent, name: record.name });
    else afterInodeChange(context, running, locate, record.ino);
  }
  if (running.operation.kind !== 'link' || ino === undefined) return;
  for (const name of namesOf(context.draft, ino)) checkHiddenNode(context, running, name, locate(name));
}

function afterDirentChange(context: Context, running: Running, locate: Locate, name: DirentName): void {
  const { draft, actor } = context;
  const location = locate(name);
  const bucketsRoot = bucketsIno(draft);
  if (location === undefined && name.parent !== bucketsRoot && !(name.parent === rootIno && name.name === bucketsName))
    return;
  const ino = draft.get(direntTable, name)?.ino;
  if (location !== undefined) checkHiddenName(context, running, name, location);
  if (ino === undefined) {
    if (location?.area === 'objects' && isS3(actor) && name.parent !== location.bucket)
      keepEmptied(context, name.parent);
    return;
  }
  stampArrival(context, name);
  if (name.parent === bucketsRoot && hasAttribute(mustInode(context, ino), s3Attributes.lock))
    markBucketsRoot(context, bucketsRoot);
  if (location?.area === 'versions') {
    if (!isS3(actor)) checkNoncurrentVersion(context, ino, name, location.bucket);
    if (mustInode(context, ino).kind === 'file') mirrorKeyDirectories(context, location.bucket, name);
  }
  if (location?.area !== 'objects') return;
  const source = running.departures.find((each) => each.ino === ino);
  const replaced = running.departures.find(({ from }) => from.parent === name.parent && from.name === name.name);
  applyIncomingRules(context, running, {
    ino,
    name,
    location,
    replaced: replaced?.inode,
    from: source && locate(source.from)?.bucket,
  });
}

function afterInodeChange(context: Context, running: Running, locate: Locate, ino: Ino): void {
  const { operation, previous } = running;
  const before = previous.get(ino);
  for (const name of namesOf(context.draft, ino)) {
    const isBucket = name.parent === bucketsIno(context.draft) && mustInode(context, ino).kind === 'directory';
    const location = isBucket ? ({ bucket: ino, area: 'objects' } as const) : locate(name);
    if (location === undefined) continue;
    const { bucket, area } = location;
    checkHiddenNode(context, running, name, location);
    if (operation.kind === 'set-extended') afterLockAttribute(context, operation.name, { ino, name, location });
    if (before === undefined) continue;
    if (operation.kind === 'set-attributes') {
      if (operation.change.mode !== undefined) checkStaysReadable(context, ino, name, bucket);
    } else if (before.kind === 'file') {
      stampArrival(context, name);
      if (area === 'objects')
        applyIncomingRules(context, running, { ino, name, location, replaced: before, from: undefined });
    }
    if (before.kind === 'directory' && area === 'objects' && !isBucket)
      mirrorPermissionChange(context, bucket, name, before);
  }
}

/** S3 sets modes and locks itself, and undo restores them as they were. */
function applyIncomingRules(context: Context, running: Running, incoming: IncomingNode): void {
  if (isS3(context.actor) || running.operation.kind === 'take-back') return;
  lockIncomingNode(context, running.operation, incoming);
  restrictIncomingNode(context, running, incoming);
}

function stampArrival({ draft, enteredMs }: Context, name: DirentName): void {
  draft.update(direntTable, name, (dirent) => ({ ...dirent, arrivedMs: enteredMs }));
}
