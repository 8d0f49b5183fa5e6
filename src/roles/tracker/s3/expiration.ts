// Finds expired items in one bucket: versions and uploads under its lifecycle rules, abandoned uploads, and implied
// directories that have long been empty. It only reads. Each result is a list of operations that is refused if its key
// has changed since.

import { limits } from '../../../base/limits.ts';
import type { Actor } from '../../../model/access.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { attributeText, hasAttribute, isLocked, lockOf, reserved, s3Attributes } from '../../../model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../../protocol/s3-api.ts';
import { deleteKey, deleteVersion, expectUnchanged } from '../../../s3/core/changes.ts';
import { S3Error } from '../../../s3/core/errors.ts';
import { keyStateOf } from '../../../s3/core/key-state.ts';
import { isValidKey, isFolderMarker, namesOf, versionsDirectoryNames, pathIn } from '../../../s3/core/keys.ts';
import {
  type LifecycleObject,
  expiryOf,
  isMarkerDue,
  isNoncurrentDue,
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
import { mustBucket, resolveKey } from './key-resolver.ts';

export type Removals = readonly (readonly GroupedOperation[])[];

export interface SweepContext {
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
export async function expiredKeys(
  view: PinnedView,
  sweep: SweepContext,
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
    if (found.key > from && (steps > limits.listPageDefault || removals.length >= limits.s3RemovalBatchMax))
      return { removals, next: found.key };
    const operations = found.isFound ? await expirationsFor(view, sweep, rules, found) : [];
    if (operations.length > 0) removals.push(operations);
  }
  return { removals };
}

/** One page of uploads, starting after the name `after`. */
export async function expiredUploads(
  view: PinnedView,
  { bucket: name, nowMs }: SweepContext,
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
        expect: expectUnchanged(each.node),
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

async function expirationsFor(
  view: PinnedView,
  sweep: SweepContext,
  rules: readonly LifecycleRule[],
  { key: binary, current, versionsDirectory }: FoundKey,
): Promise<readonly GroupedOperation[]> {
  const { bucket, actor, nowMs } = sweep;
  const key = readUtf8(binary, 0);
  if (!isValidKey(key)) return [];
  const toCandidate = (node: NodeInfo, sinceMs: number): LifecycleObject => ({
    key,
    bytes: node.bytes,
    tags: objectRecordOf(node)?.tags ?? [],
    sinceMs,
  });
  const stateAt = async (version?: string) => {
    const lookup = await resolveKey(view, { bucket, key, version }, actor);
    return keyStateOf({ bucket, key, place: lookup, settings: bucketRecordOf(lookup.bucket) }, objectRecordOf);
  };
  // S3 must not remove an empty directory that a user created.
  const isRemovable = current !== undefined && (!isFolderMarker(key) || hasAttribute(current, s3Attributes.object));
  const expires = (node: NodeInfo, sinceMs: number): boolean =>
    (expiryOf(rules, toCandidate(node, sinceMs))?.atMs ?? Number.POSITIVE_INFINITY) <= nowMs;
  const currentSinceMs = (node: NodeInfo): number =>
    node.kind === 'file'
      ? arrivalMs(view, bucket, [...namesOf(key), reserved.self])
      : Math.max(arrivalMs(view, bucket, namesOf(key)), objectRecordOf(node)?.writtenMs ?? 0);
  // Most keys match no rule at any age, and their paths need not be read.
  if (isRemovable && expires(current, 0) && expires(current, currentSinceMs(current)))
    return deleteKey(await stateAt(), sweep.random).operations;
  const expired: string[] = [];
  let [successor, newer] = [current, 0];
  for await (const { name, ino } of versionsDirectory === undefined ? [] : olderVersions(view, versionsDirectory.ino)) {
    const node = describe(view, ino);
    // A version becomes noncurrent when S3 moves it here. A delete marker is written here, and becomes noncurrent when
    // its successor is written.
    const recordedMs = recordedArrivalMs(view, bucket, [...versionsDirectoryNames(key), name]);
    const replacedMs = recordedMs === undefined || isDeleteMarker(name) ? successor?.ctimeMs : undefined;
    const version = toCandidate(node, Math.max(recordedMs ?? node.ctimeMs, replacedMs ?? 0));
    const isExpired =
      successor === undefined
        ? isDeleteMarker(name) && versionsDirectory?.children === 1 && isMarkerDue(rules, version, nowMs)
        : isNoncurrentDue(rules, { ...version, newer }, nowMs) && !isLocked(lockOf(node), nowMs);
    if (isExpired && expired.push(name) >= limits.s3MkdirOperationsMax) break;
    [successor, newer] = [node, newer + (successor === undefined ? 0 : 1)];
  }
  const [first, ...more] = expired;
  if (first === undefined) return [];
  const state = await stateAt(versionIdOf(first));
  const versionsPath = state.older[0]?.path.replace(/[^/]*$/, '') ?? '';
  return [
    ...deleteVersion(state, versionIdOf(first)).operations,
    ...more.map((name) => ({ kind: 'remove', path: versionsPath + name, what: 'file', follow: 'none' }) as const),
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
