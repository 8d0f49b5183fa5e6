// Derives S3 events from a log entry, by comparing each affected key before and after it. That covers every interface,
// and hides the moves with which S3 manages versions.

import { mustExist } from '../../../base/assert.ts';
import type { Ino } from '../../../base/ids.ts';
import type { BucketEvent } from '../../../model/bucket-event.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { type BucketRecord, isBucketName, type ObjectRecord, reserved } from '../../../model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../../protocol/s3-api.ts';
import { bytesOf, etagOf } from '../../../s3/core/key-state.ts';
import { isValidKey, versionsDirectoryNames } from '../../../s3/core/keys.ts';
import { currentVersionName, isDeleteMarker, versionIdOf } from '../../../s3/core/versions.ts';
import { userNameOf } from '../../../storage/meta/core/accounts/lookup.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { type ChangedEntry, changedPaths } from './changed-paths.ts';
import { keyOfNames, PastBucket } from './past-bucket.ts';

export interface DerivedEvent {
  readonly event: BucketEvent;
  readonly settings: BucketRecord;
  /** For a listener's permissions: the directories on the key's path, beginning with the bucket. */
  readonly directories: readonly NodeInfo[];
}

interface Comparison {
  readonly before: PastBucket;
  readonly after: PastBucket;
  readonly settings: BucketRecord;
  /** The files that the entry wrote, perhaps with the same content. */
  readonly written: ReadonlySet<Ino>;
  readonly common: Omit<BucketEvent, 'name' | 'key'>;
}

export async function* eventsOfEntry(
  view: PinnedView,
  entry: ChangedEntry,
  isWanted: (bucket: string, settings: BucketRecord) => boolean,
): AsyncGenerator<DerivedEvent, void, undefined> {
  const { index, changes } = entry;
  const { user, wallMs, operation: requestId } = mustExist(changes[0], 'an entry is listed for its changes');
  for (const [name, paths] of changedPaths(view, entry)) {
    const [before, after] = [new PastBucket(view, { name, at: index - 1 }), new PastBucket(view, { name, at: index })];
    const bucket = (await after.nodeAt([])) ?? (await before.nodeAt([]));
    const settings = bucketRecordOf(bucket ?? {});
    if (bucket === undefined || !isBucketName(name) || !isWanted(name, settings)) continue;
    const common = {
      bucket: name,
      region: settings.region?.slice(0, 64) ?? 'us-east-1',
      owner: userNameOf(view, bucket.uid) ?? String(bucket.uid),
      index,
      wallMs,
      user,
      requestId,
    };
    const written = new Set(changes.flatMap(({ what, ino }) => (what === 'publish' ? [ino] : [])));
    const comparison = { before, after, settings, written, common };
    const keys = keysOfPaths(paths.keys());
    for (const [key, versions] of keys) yield* await compareKey(comparison, key, versions);
    for await (const key of keysOfMovedTrees(comparison, paths))
      if (!keys.has(key)) yield* await compareKey(comparison, key, []);
  }
}

/** Maps each key to the names of its older versions among the paths. */
function keysOfPaths(paths: Iterable<string>): ReadonlyMap<string, readonly string[]> {
  const keys = new Map<string, readonly string[]>();
  for (const path of paths) {
    const names = path.split('/');
    const versions = names[0] === reserved.versions && names.at(-2) === reserved.self ? names.slice(-1) : [];
    const key = keyOfNames(versions.length === 0 ? names : names.slice(1, -1));
    if (!isValidKey(key)) continue;
    keys.set(key, [...(keys.get(key) ?? []), ...versions]);
    if (isValidKey(`${key}/`)) keys.set(`${key}/`, []);
  }
  return keys;
}

async function* keysOfMovedTrees(
  { before, after }: Comparison,
  paths: ReadonlyMap<string, 'node' | 'tree'>,
): AsyncGenerator<string, void, undefined> {
  const walked: string[] = [];
  for (const path of [...paths.keys()].filter((each) => paths.get(each) === 'tree').sort()) {
    const names = path.split('/').filter(Boolean);
    if (
      (path !== '' && !isValidKey(`${keyOfNames(names)}/`)) ||
      walked.some((top) => top === '' || path.startsWith(`${top}/`))
    )
      continue;
    const [old, now] = [await before.nodeAt(names), await after.nodeAt(names)].map((node) =>
      node?.kind === 'directory' ? node.ino : undefined,
    );
    if (old === now) continue;
    walked.push(path);
    if (old !== undefined)
      for await (const key of before.keysBelow(old, names))
        if (now === undefined || (await after.objectAt(key)).node === undefined) yield key;
    if (now !== undefined) yield* after.keysBelow(now, names);
  }
}

async function compareKey(
  { before, after, settings, written, common }: Comparison,
  key: string,
  olderNames: readonly string[],
): Promise<readonly DerivedEvent[]> {
  const versionsIn = async (bucket: PastBucket) => {
    const { node, directories } = await bucket.objectAt(key);
    const current = node && { node, name: currentVersionName(node, objectRecordOf(node), settings, undefined) };
    const all = current === undefined ? [] : [current];
    for (const name of olderNames) {
      const older = await bucket.nodeAt([...versionsDirectoryNames(key), name]);
      if (older !== undefined) all.push({ node: older, name });
    }
    return { current, all, directories, find: ({ ino }: NodeInfo) => all.find((each) => each.node.ino === ino)?.node };
  };
  const [old, now] = [await versionsIn(before), await versionsIn(after)];
  const toEvent = (name: BucketEvent['name'], version: string, more?: Pick<BucketEvent, 'object'>): DerivedEvent => ({
    event: { ...common, name, key, ...(settings.versioning && { versionId: versionIdOf(version) }), ...more },
    settings,
    directories: [...old.directories, ...now.directories],
  });

  if (now.current !== undefined) {
    const { node, name } = now.current;
    const [previous, record] = [old.find(node), objectRecordOf(node) ?? {}];
    if (previous === undefined || previous.contentId !== node.contentId || written.has(node.ino)) {
      const object = {
        bytes: bytesOf({ node, record }),
        etag: etagOf({ node, record }),
        headers: record.headers ?? [],
      };
      return [toEvent(`s3:ObjectCreated:${written.has(node.ino) ? requestKindOf(record) : 'Put'}`, name, { object })];
    }
  }
  const marker = now.all.find(({ node, name }) => isDeleteMarker(name) && old.find(node) === undefined);
  if (marker !== undefined && now.current === undefined)
    return [toEvent('s3:ObjectRemoved:DeleteMarkerCreated', marker.name)];
  return old.all
    .filter(({ node }) => now.find(node) === undefined)
    .map(({ name }) => toEvent('s3:ObjectRemoved:Delete', name));
}

function requestKindOf({ origin, parts }: ObjectRecord): 'Put' | 'Post' | 'Copy' | 'CompleteMultipartUpload' {
  if (origin === 'Copy' || origin === 'Post') return origin;
  return parts === undefined ? 'Put' : 'CompleteMultipartUpload';
}
