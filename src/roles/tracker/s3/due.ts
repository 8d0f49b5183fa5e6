// What has fallen due in one bucket: versions and uploads by its lifecycle rules, uploads that were given up, and implied directories that have long been empty.
// It only reads. Each answer is a list of operations that is refused if its key has changed since.

import { limits } from '../../../base/limits.ts';
import type { Actor } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { hasAttribute, isLocked, lockOf, reserved, s3Attributes } from '../../../model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../../protocol/s3-api.ts';
import { deleteKey, deleteVersion, same } from '../../../s3/core/changes.ts';
import { S3Error } from '../../../s3/core/errors.ts';
import { keyStateOf } from '../../../s3/core/key-state.ts';
import { isKey, isMarker, pathIn } from '../../../s3/core/keys.ts';
import {
  type Aging,
  expiryOf,
  isMarkerDue,
  isOlderDue,
  isUploadDue,
  type LifecycleRule,
  readLifecycle,
} from '../../../s3/core/lifecycle.ts';
import { isDeleteMarker, versionIdOf } from '../../../s3/core/versions.ts';
import { describe } from '../../../storage/meta/core/describe.ts';
import { readUtf8 } from '../../../storage/meta/core/key.ts';
import { direntTable } from '../../../storage/meta/core/records-names.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { type FoundKey, findKeys, olderVersions } from './key-list.ts';
import { mustBucket, placeOf } from './place.ts';

export type Removals = readonly (readonly GroupedOperation[])[];

export interface Sweep {
  readonly bucket: string;
  readonly actor: Actor;
  readonly nowMs: number;
  /** Hex digits. */
  readonly random: string;
}

/** One page of keys from the binary key `from` on, and one step for each of them. `next` is absent at the end. */
export async function dueKeys(
  view: PinnedView,
  sweep: Sweep,
  from: string,
): Promise<{ readonly removals: Removals; readonly next?: string }> {
  const bucket = mustBucket(view, sweep.bucket);
  const rules = rulesOf(bucket);
  const removals: (readonly GroupedOperation[])[] = [];
  if (rules.length === 0) return { removals };
  let steps = 0;
  for await (const found of findKeys(
    { view, prefix: '', cursor: { from }, foldsDirectories: false, mayList: () => true },
    bucket,
    'all',
  )) {
    steps += 1;
    if (found.key > from && (steps > limits.listPageDefault || removals.length >= limits.s3RemovalsAtOnce))
      return { removals, next: found.key };
    const operations = found.isFound ? await dueAt(view, sweep, rules, found) : [];
    if (operations.length > 0) removals.push(operations);
  }
  return { removals };
}

export async function dueUploads(view: PinnedView, { bucket: name, nowMs }: Sweep): Promise<Removals> {
  const bucket = mustBucket(view, name);
  if (view.get(direntTable, { parent: bucket.ino, name: reserved.uploads })?.kind !== 'directory') return [];
  const rules = rulesOf(bucket);
  // Their names sort by age, and the oldest fall due first.
  const { entries } = await list(view, pathIn(name, [reserved.uploads]), { limit: limits.listPageMax, follow: 'none' });
  return entries
    .filter(({ node }) => {
      const { key = '', writtenMs = node.mtimeMs } = objectRecordOf(node) ?? {};
      return node.mtimeMs + limits.s3UploadIdleMs <= nowMs || isUploadDue(rules, { key, sinceMs: writtenMs }, nowMs);
    })
    .map((each) => [
      {
        kind: 'remove',
        path: pathIn(name, [reserved.uploads, each.name]),
        what: 'tree',
        follow: 'none',
        expect: same(each.node),
      },
    ]);
}

/** Of an implied directory that holds no file, and has not changed for so long. It may still have directories. */
export function isAbandoned(node: NodeInfo, beforeMs: number): boolean {
  return (
    node.kind === 'directory' &&
    hasAttribute(node, s3Attributes.implied) &&
    !hasAttribute(node, s3Attributes.object) &&
    node.children === 0 &&
    node.mtimeMs < beforeMs
  );
}

async function dueAt(
  view: PinnedView,
  sweep: Sweep,
  rules: readonly LifecycleRule[],
  { key: binary, current, shelf }: FoundKey,
): Promise<readonly GroupedOperation[]> {
  const { bucket, actor, nowMs } = sweep;
  const key = readUtf8(binary, 0);
  if (!isKey(key)) return [];
  const aging = (node: NodeInfo, sinceMs: number): Aging => ({
    key,
    bytes: node.bytes,
    tags: objectRecordOf(node)?.tags ?? [],
    sinceMs,
  });
  const stateAt = async (version?: string) => {
    const place = await placeOf(view, { bucket, key, version }, actor);
    return keyStateOf({ bucket, key, place, settings: bucketRecordOf(place.bucket) }, objectRecordOf);
  };
  // An empty directory that a user made is not S3's to take away.
  const isOurs = current !== undefined && (!isMarker(key) || hasAttribute(current, s3Attributes.object));
  if (isOurs && (expiryOf(rules, aging(current, current.mtimeMs))?.atMs ?? Number.POSITIVE_INFINITY) <= nowMs)
    return deleteKey(await stateAt(), sweep.random).operations;
  const due: string[] = [];
  let [sinceMs, newer] = [current?.mtimeMs, 0];
  for await (const { name, ino } of shelf === undefined ? [] : olderVersions(view, shelf.ino)) {
    const node = describe(view, ino);
    const isDue =
      sinceMs === undefined
        ? isDeleteMarker(name) && shelf?.children === 1 && isMarkerDue(rules, aging(node, node.mtimeMs), nowMs)
        : isOlderDue(rules, { ...aging(node, sinceMs), newer }, nowMs) && !isLocked(lockOf(node), nowMs);
    if (isDue && due.push(name) >= limits.s3WayOperationsMax) break;
    [sinceMs, newer] = [node.mtimeMs, newer + (sinceMs === undefined ? 0 : 1)];
  }
  const [first, ...more] = due;
  if (first === undefined) return [];
  const state = await stateAt(versionIdOf(first));
  const shelfPath = state.older[0]?.path.replace(/[^/]*$/, '') ?? '';
  return [
    ...deleteVersion(state, versionIdOf(first)).operations,
    ...more.map((name) => ({ kind: 'remove', path: shelfPath + name, what: 'file', follow: 'none' }) as const),
  ];
}

function rulesOf(bucket: NodeInfo): readonly LifecycleRule[] {
  try {
    return readLifecycle(bucketRecordOf(bucket).lifecycle);
  } catch (error) {
    if (error instanceof S3Error) return [];
    throw error;
  }
}
