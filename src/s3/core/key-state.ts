// One key as a tracker read it at one point in time: its object, and the older versions that matter for a request.

import type { NodeInfo } from '../../model/node-info.ts';
import type { BucketRecord, ObjectRecord } from '../../model/s3.ts';
import { versionsDirectoryNames, pathIn, locateObject } from './keys.ts';
import { currentVersionName, indexAfter, versionIdOf } from './versions.ts';

export interface ObjectVersion {
  readonly name: string;
  readonly path: string;
  readonly node: NodeInfo;
  readonly record: ObjectRecord;
}

export interface KeyView {
  readonly index: number;
  /** The cluster's format level: see `levelOf`. */
  readonly level?: number;
  readonly bucket: NodeInfo;
  /** When the current object arrived in the bucket. */
  readonly arrivedMs?: number;
  readonly way: readonly NodeInfo[];
  readonly olderWay: readonly NodeInfo[];
  readonly older: readonly { readonly name: string; readonly node: NodeInfo }[];
}

export interface KeyState {
  readonly bucket: string;
  readonly key: string;
  readonly place: KeyView;
  readonly settings: BucketRecord;
  /** Absent if the key has no object, or its newest version is a delete marker. */
  readonly current: ObjectVersion | undefined;
  /** Newest first; may be incomplete. */
  readonly older: readonly ObjectVersion[];
}

export type RecordReader = (node: NodeInfo) => ObjectRecord | undefined;

export function keyStateOf(
  input: Pick<KeyState, 'bucket' | 'key' | 'place' | 'settings'>,
  recordOf: RecordReader,
): KeyState {
  const { bucket, key, place, settings } = input;
  const { names, node } = locateObject(key, place.way);
  const record = node && recordOf(node);
  const current = node && {
    name: currentVersionName(node, record, settings, place.older[0]?.name),
    path: pathIn(bucket, names),
    node,
    record: record ?? {},
  };
  const older = place.older.map((each) => ({
    ...each,
    path: pathIn(bucket, [...versionsDirectoryNames(key), each.name]),
    record: recordOf(each.node) ?? {},
  }));
  // Versions restored from another cluster can have names from a longer log, and a new version must still sort first.
  const newest = current ?? older[0];
  const index = Math.max(place.index, newest === undefined ? 0 : indexAfter(newest.name));
  return { bucket, key, settings, place: index === place.index ? place : { ...place, index }, current, older };
}

/** Trackers of level 4 do not report it. */
export function levelOf({ level = 4 }: Pick<KeyView, 'level'>): number {
  return level;
}

export function findVersion({ current, older }: KeyState, id: string): ObjectVersion | undefined {
  return [...(current === undefined ? [] : [current]), ...older].find(({ name }) => versionIdOf(name) === id);
}

/** Without a record, the ETag is 32 digits of the content id and `-1`, which clients do not mistake for an MD5. */
export function etagOf({ node, record }: Pick<ObjectVersion, 'node' | 'record'>): string {
  return record.etag ?? (node.contentId === undefined ? emptyEtag : fastEtag(node.contentId));
}

export function fastEtag(contentId: string): string {
  return `${contentId.slice(0, 32)}-1`;
}

export function bytesOf({ node, record }: Pick<ObjectVersion, 'node' | 'record'>): number {
  return node.kind === 'file' ? node.bytes : Math.floor(((record.body ?? '').replace(/=+$/, '').length * 3) / 4);
}

/** Clamped, because other interfaces can store any time and S3 clients parse only four-digit years. */
export function modifiedMsOf({ node, record }: Pick<ObjectVersion, 'node' | 'record'>): number {
  const ms = node.kind === 'file' ? node.mtimeMs : (record.writtenMs ?? node.mtimeMs);
  return Math.min(Math.max(ms, firstMs), lastMs);
}

const [firstMs, lastMs] = [Date.parse('0001-01-01T00:00:00Z'), Date.parse('9999-12-31T23:59:59Z')];

const emptyEtag = 'd41d8cd98f00b204e9800998ecf8427e';
