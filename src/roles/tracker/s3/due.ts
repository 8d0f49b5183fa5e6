// Finds expired items in one bucket: versions and uploads under its lifecycle rules, abandoned uploads, and implied
// directories that have long been empty. It only reads. Each result is a list of operations that is refused if its key
// has changed since.

import { limits } from '../../../base/limits.ts';
import type { Actor } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { attributeText, hasAttribute, isLocked, lockOf, reserved, s3Attributes } from '../../../model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../../protocol/s3-api.ts';
import { deleteKey, deleteVersion, same } from '../../../s3/core/changes.ts';
import { S3Error } from '../../../s3/core/errors.ts';
import { keyStateOf } from '../../../s3/core/key-state.ts';
import { isKey, isMarker, namesOf, olderNames, pathIn } from '../../../s3/core/keys.ts';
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
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { readUtf8 } from '../../../storage/meta/core/records/key.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { arrivalMs, recordedArrivalMs } from './arrival.ts';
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

/**
 * One page of keys, starting at the binary key `from`, with one transaction per expired key. `next` is absent at the
 * end.
 */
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
  for (const found of findKeys(
    { view, prefix: '', cursor: { from }, foldsDirectories: false, mayList: () => true },
    bucket,
    'all',
  )) {
    if (found.kind === 'pause') {
      await found.done;
      continue;
    }
    steps += 1;
    if (found.key > from && (steps > limits.listPageDefault || removals.length >= limits.s3RemovalsAtOnce))
      return { removals, next: found.key };
    const operations = found.isFound ? await dueAt(view, sweep, rules, found) : [];
    if (operations.length > 0) removals.push(operations);
  }
  return { removals };
}

/** One page of uploads, starting after the name `after`. */
export async function dueUploads(
  view: PinnedView,
  { bucket: name, nowMs }: Sweep,
  after: string,
): Promise<{ readonly removals: Removals; readonly next?: string | undefined }> {
  const bucket = mustBucket(view, name);
  if (view.get(direntTable, { parent: bucket.ino, name: reserved.uploads })?.kind !== 'directory')
    return { removals: [] };
  const rules = rulesOf(bucket);
  const page = { limit: limits.listPageDefault, follow: 'none', ...(after === '' ? {} : { after }) } as const;
  const { entries, next } = await list(view, pathIn(name, [reserved.uploads]), page);
  const removals = entries
    .filter(({ node }) => {
      const { key = '', writtenMs = node.mtimeMs } = objectRecordOf(node) ?? {};
      return node.mtimeMs + limits.s3UploadIdleMs <= nowMs || isUploadDue(rules, { key, sinceMs: writtenMs }, nowMs);
    })
    .map((each): readonly GroupedOperation[] => [
      {
        kind: 'remove',
        path: pathIn(name, [reserved.uploads, each.name]),
        what: 'tree',
        follow: 'none',
        expect: same(each.node),
      },
    ]);
  return { removals, next };
}

/**
 * An implied directory that has been empty since `beforeMs`, and that the next key would create again exactly as it is. One with a mode, quota, retention,
 * class or attribute of its own stays. `parent` is undefined among older versions, where no user chose the mode.
 */
export function isAbandoned(node: NodeInfo, parent: NodeInfo | undefined, beforeMs: number): boolean {
  const { mode, uid, gid } = parent ?? node;
  return (
    node.kind === 'directory' &&
    node.children === 0 &&
    node.mtimeMs < beforeMs &&
    attributeText(node, s3Attributes.implied) === '' &&
    node.extended?.length === 1 &&
    (node.quota ?? node.retention ?? node.storageClass) === undefined &&
    node.mode === mode &&
    node.uid === uid &&
    node.gid === gid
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
  // S3 must not remove an empty directory that a user created.
  const isOurs = current !== undefined && (!isMarker(key) || hasAttribute(current, s3Attributes.object));
  const expires = (node: NodeInfo, sinceMs: number): boolean =>
    (expiryOf(rules, aging(node, sinceMs))?.atMs ?? Number.POSITIVE_INFINITY) <= nowMs;
  const currentSinceMs = (node: NodeInfo): number =>
    node.kind === 'file'
      ? arrivalMs(view, bucket, [...namesOf(key), reserved.self])
      : Math.max(arrivalMs(view, bucket, namesOf(key)), objectRecordOf(node)?.writtenMs ?? 0);
  // Most keys match no rule at any age, and their paths need not be read.
  if (isOurs && expires(current, 0) && expires(current, currentSinceMs(current)))
    return deleteKey(await stateAt(), sweep.random).operations;
  const due: string[] = [];
  let [successor, newer] = [current, 0];
  for await (const { name, ino } of shelf === undefined ? [] : olderVersions(view, shelf.ino)) {
    const node = describe(view, ino);
    // A version becomes noncurrent when S3 moves it here. A delete marker is written here, and becomes noncurrent when
    // its successor is written.
    const recordedMs = recordedArrivalMs(view, bucket, [...olderNames(key), name]);
    const replacedMs = recordedMs === undefined || isDeleteMarker(name) ? successor?.ctimeMs : undefined;
    const version = aging(node, Math.max(recordedMs ?? node.ctimeMs, replacedMs ?? 0));
    const isDue =
      successor === undefined
        ? isDeleteMarker(name) && shelf?.children === 1 && isMarkerDue(rules, version, nowMs)
        : isOlderDue(rules, { ...version, newer }, nowMs) && !isLocked(lockOf(node), nowMs);
    if (isDue && due.push(name) >= limits.s3WayOperationsMax) break;
    [successor, newer] = [node, newer + (successor === undefined ? 0 : 1)];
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
