// Pages of a bucket's keys, common prefixes and versions, read from one pinned state. The cost of a page depends on its
// size, not on its position in the bucket.

import { fromBase64Url, toBase64Url } from '../../../base/base64.ts';
import type { WallMillis, Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { reserved, storageClassOf } from '../../../model/s3.ts';
import {
  bucketRecordOf,
  type KeyRow,
  objectRecordOf,
  type S3KeysAnswer,
  type S3KeysQuery,
} from '../../../protocol/s3-api.ts';
import { bytesOf, etagOf, modifiedMsOf } from '../../../s3/core/key-state.ts';
import { currentVersionName, sortKeyOf, versionIdOf, versionNamePattern } from '../../../s3/core/versions.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { fromBytes, readUtf8, toBytes, u64, utf8 } from '../../../storage/meta/core/records/key.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import { bodyBehind, type PinnedView } from '../../../storage/meta/pinned-view.ts';
import { type KeyWalkPause, type KeyWalkStep, type KeyWalkPlan, walkKeys } from './key-walk.ts';

/**
 * One key, merged from both trees. `versionsDirectory`: the directory of its older versions. If `isFound` is false, it only marks
 * the walk's position.
 */
export interface FoundKey {
  readonly kind: 'key';
  readonly key: string;
  readonly isFound: boolean;
  readonly current: NodeInfo | undefined;
  readonly versionsDirectory: NodeInfo | undefined;
}

export async function listKeys(
  view: PinnedView,
  bucket: NodeInfo,
  query: S3KeysQuery,
  mayList: KeyWalkPlan['mayList'],
): Promise<S3KeysAnswer> {
  const [prefix, delimiter] = [utf8(query.prefix), utf8(query.delimiter)];
  const after = query.after === undefined ? undefined : utf8(query.after);
  const commonPrefixOf = (key: string): string | undefined => {
    const at = delimiter === '' || !key.startsWith(prefix) ? -1 : key.indexOf(delimiter, prefix.length);
    return at < 0 ? undefined : key.slice(0, at + delimiter.length);
  };
  const startKey =
    after === undefined
      ? ''
      : commonPrefixOf(after) === after
        ? prefixEnd(after)
        : query.afterVersion === undefined
          ? bodyBehind(after)
          : after;
  const resumed = fromBytes(fromBase64Url(query.from ?? '') ?? new Uint8Array(0));
  const cursor = { from: [prefix, startKey, resumed].sort().at(-1) ?? prefix };
  const rows: KeyRow[] = [];
  let steps = 0;
  for (const found of findKeys(
    { view, prefix, cursor, foldsDirectories: delimiter === '/', sizeHint: query.limit + 1, mayList },
    bucket,
    query.versions ?? 'newest',
  )) {
    if (found.kind === 'pause') {
      await found.done;
      continue;
    }
    steps += 1;
    if (steps > limits.s3ScannedEntriesMax && found.key > cursor.from)
      return { rows, next: toBase64Url(toBytes(found.key)) };
    if (!found.isFound || !found.key.startsWith(prefix)) continue;
    const common = commonPrefixOf(found.key);
    if (common !== undefined) {
      rows.push({ key: readUtf8(common, 0) });
      cursor.from = prefixEnd(common);
    } else if (query.versions === undefined && found.current !== undefined) rows.push(toRow(found.key, found.current));
    else
      rows.push(
        ...(await versionRows(view, bucket, found, {
          after: found.key === after ? query.afterVersion : undefined,
          limit: query.limit - rows.length,
        })),
      );
    if (rows.length >= query.limit) break;
  }
  return { rows };
}

export function* findKeys(
  plan: Omit<KeyWalkPlan, 'tree'>,
  bucket: NodeInfo,
  versions: 'all' | 'newest',
): Generator<FoundKey | KeyWalkPause, void, undefined> {
  const versionsRoot =
    versions === 'all' ? plan.view.get(direntTable, { parent: bucket.ino, name: reserved.versions }) : undefined;
  const objects = walkKeys({ ...plan, tree: 'objects' }, bucket.ino);
  const olderWalk =
    versionsRoot?.kind === 'directory' && plan.mayList(describe(plan.view, versionsRoot.ino))
      ? walkKeys({ ...plan, tree: 'older' }, versionsRoot.ino)
      : undefined;
  let object = objects();
  let older = olderWalk?.();
  while (object !== undefined || older !== undefined) {
    if (object?.kind === 'pause') {
      yield object;
      object = objects();
    } else if (older?.kind === 'pause') {
      yield older;
      older = olderWalk?.();
    } else {
      const found = firstOf(object, older);
      if (found.key >= plan.cursor.from) yield found;
      if (object?.key === found.key) object = objects();
      if (older?.key === found.key) older = olderWalk?.();
    }
  }
}

function firstOf(object: KeyWalkStep | undefined, older: KeyWalkStep | undefined): FoundKey {
  const key = older === undefined || (object !== undefined && object.key < older.key) ? (object?.key ?? '') : older.key;
  const objectStep = object?.key === key ? object : undefined;
  const olderStep = older?.key === key ? older : undefined;
  const current = objectStep?.kind === 'key' ? objectStep.node : undefined;
  const versionsDirectory = olderStep?.kind === 'key' && olderStep.node.children !== 0 ? olderStep.node : undefined;
  const isFound =
    current !== undefined ||
    versionsDirectory !== undefined ||
    objectStep?.kind === 'folded' ||
    olderStep?.kind === 'folded';
  return { kind: 'key', key, isFound, current, versionsDirectory };
}

/** Newest first, starting at the name `from`. */
export async function* olderVersions(
  view: PinnedView,
  versionsDirectory: Ino,
  from = '',
): AsyncGenerator<{ readonly name: string; readonly ino: Ino }, void, undefined> {
  const keyPrefix = u64(versionsDirectory);
  for (let [start, size] = [keyPrefix + from, 4]; ; size = Math.min(8 * size, limits.listPageDefault)) {
    const page = await view.scan(direntTable, { from: start, to: u64(versionsDirectory + 1) }, size);
    for (const { body, row } of page) {
      const name = body.slice(keyPrefix.length);
      if (row.kind === 'file' && versionNamePattern.test(name)) yield { name, ino: row.ino };
    }
    const last = page.at(-1);
    if (last === undefined || page.length < size) return;
    start = bodyBehind(last.body);
  }
}

/** The newest `count` older versions, optionally starting at the name `from`. */
export async function listOlderVersions(
  view: PinnedView,
  versionsDirectory: Ino,
  count: number,
  from = '',
): Promise<readonly DirectoryEntry[]> {
  const entries: DirectoryEntry[] = [];
  for await (const { name, ino } of olderVersions(view, versionsDirectory, from))
    if (entries.push({ name, node: describe(view, ino) }) >= count) break;
  return entries;
}

/** Finds an older version by id. The version `null` can be at any position. */
export async function findOlderVersion(
  view: PinnedView,
  versionsDirectory: Ino,
  id: string,
): Promise<DirectoryEntry | undefined> {
  for await (const { name, ino } of olderVersions(view, versionsDirectory, id === 'null' ? '' : id)) {
    if (versionIdOf(name) === id) return { name, node: describe(view, ino) };
    if (id !== 'null') break;
  }
  return undefined;
}

async function versionRows(
  view: PinnedView,
  bucket: NodeInfo,
  { key, current, versionsDirectory }: FoundKey,
  page: { readonly after: string | undefined; readonly limit: number },
): Promise<readonly KeyRow[]> {
  const newest = versionsDirectory && (await listOlderVersions(view, versionsDirectory.ino, 1))[0]?.name;
  const name = current && currentVersionName(current, objectRecordOf(current), bucketRecordOf(bucket), newest);
  const nullVersion =
    page.after === 'null' && versionsDirectory !== undefined
      ? await findOlderVersion(view, versionsDirectory.ino, 'null')
      : undefined;
  const after = page.after === 'null' ? (nullVersion?.name ?? name ?? '') : page.after;
  // `~` sorts after the suffixes of a name.
  const from = after === undefined || after === '' ? '' : `${sortKeyOf(after)}~`;
  const first = current === undefined || name === undefined || name < from ? [] : [{ name, node: current }];
  const older =
    versionsDirectory === undefined ? [] : await listOlderVersions(view, versionsDirectory.ino, page.limit, from);
  return [...first, ...older].slice(0, page.limit).map((each) => ({
    ...toRow(key, each.node),
    version: { name: each.name, isLatest: each.name === (name ?? newest) },
  }));
}

function toRow(key: string, node: NodeInfo): KeyRow {
  const version = { node, record: objectRecordOf(node) ?? {} };
  const { checksum } = version.record;
  return {
    key: readUtf8(key, 0),
    object: {
      bytes: bytesOf(version),
      etag: etagOf(version),
      modifiedMs: modifiedMsOf(version) as WallMillis,
      uid: node.uid,
      ...(storageClassOf(version.record) === 'STANDARD' ? {} : { reducedRedundancy: true }),
      ...(checksum && { checksum: { algorithm: checksum.algorithm, type: checksum.type } }),
    },
  };
}

/** Sorts after every key with this prefix, because UTF-8 never contains the byte 255. */
function prefixEnd(common: string): string {
  return `${common}\xff`;
}
