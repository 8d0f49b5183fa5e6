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
import { currentVersionName, orderOf, versionIdOf, versionNameForm } from '../../../s3/core/versions.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { fromBytes, readUtf8, toBytes, u64, utf8 } from '../../../storage/meta/core/records/key.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import { bodyBehind, type PinnedView } from '../../../storage/meta/pinned-view.ts';
import { type Pause, type Step, type WalkPlan, walkKeys } from './key-walk.ts';

/**
 * One key, merged from both trees. `shelf`: the directory of its older versions. If `isFound` is false, it only marks
 * the walk's position.
 */
export interface FoundKey {
  readonly kind: 'key';
  readonly key: string;
  readonly isFound: boolean;
  readonly current: NodeInfo | undefined;
  readonly shelf: NodeInfo | undefined;
}

export async function listKeys(
  view: PinnedView,
  bucket: NodeInfo,
  query: S3KeysQuery,
  mayList: WalkPlan['mayList'],
): Promise<S3KeysAnswer> {
  const [prefix, delimiter] = [utf8(query.prefix), utf8(query.delimiter)];
  const after = query.after === undefined ? undefined : utf8(query.after);
  const commonOf = (key: string): string | undefined => {
    const at = delimiter === '' || !key.startsWith(prefix) ? -1 : key.indexOf(delimiter, prefix.length);
    return at < 0 ? undefined : key.slice(0, at + delimiter.length);
  };
  const behind =
    after === undefined
      ? ''
      : commonOf(after) === after
        ? beyond(after)
        : query.afterVersion === undefined
          ? bodyBehind(after)
          : after;
  const resumed = fromBytes(fromBase64Url(query.from ?? '') ?? new Uint8Array(0));
  const cursor = { from: [prefix, behind, resumed].sort().at(-1) ?? prefix };
  const rows: KeyRow[] = [];
  let steps = 0;
  for (const found of findKeys(
    { view, prefix, cursor, foldsDirectories: delimiter === '/', wanted: query.limit + 1, mayList },
    bucket,
    query.versions ?? 'newest',
  )) {
    if (found.kind === 'pause') {
      await found.done;
      continue;
    }
    steps += 1;
    if (steps > limits.s3KeyStepsMax && found.key > cursor.from) return { rows, next: toBase64Url(toBytes(found.key)) };
    if (!found.isFound || !found.key.startsWith(prefix)) continue;
    const common = commonOf(found.key);
    if (common !== undefined) {
      rows.push({ key: readUtf8(common, 0) });
      cursor.from = beyond(common);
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
  plan: Omit<WalkPlan, 'tree'>,
  bucket: NodeInfo,
  versions: 'all' | 'newest',
): Generator<FoundKey | Pause, void, undefined> {
  const top =
    versions === 'all' ? plan.view.get(direntTable, { parent: bucket.ino, name: reserved.versions }) : undefined;
  const objects = walkKeys({ ...plan, tree: 'objects' }, bucket.ino);
  const shelves =
    top?.kind === 'directory' && plan.mayList(describe(plan.view, top.ino))
      ? walkKeys({ ...plan, tree: 'older' }, top.ino)
      : undefined;
  let object = objects();
  let older = shelves?.();
  while (object !== undefined || older !== undefined) {
    if (object?.kind === 'pause') {
      yield object;
      object = objects();
    } else if (older?.kind === 'pause') {
      yield older;
      older = shelves?.();
    } else {
      const found = firstOf(object, older);
      if (found.key >= plan.cursor.from) yield found;
      if (object?.key === found.key) object = objects();
      if (older?.key === found.key) older = shelves?.();
    }
  }
}

function firstOf(object: Step | undefined, older: Step | undefined): FoundKey {
  const key = older === undefined || (object !== undefined && object.key < older.key) ? (object?.key ?? '') : older.key;
  const one = object?.key === key ? object : undefined;
  const other = older?.key === key ? older : undefined;
  const current = one?.kind === 'key' ? one.node : undefined;
  const shelf = other?.kind === 'key' && other.node.children !== 0 ? other.node : undefined;
  const isFound = current !== undefined || shelf !== undefined || one?.kind === 'folded' || other?.kind === 'folded';
  return { kind: 'key', key, isFound, current, shelf };
}

/** Newest first, starting at the name `from`. */
export async function* olderVersions(
  view: PinnedView,
  shelf: Ino,
  from = '',
): AsyncGenerator<{ readonly name: string; readonly ino: Ino }, void, undefined> {
  const head = u64(shelf);
  for (let [start, size] = [head + from, 4]; ; size = Math.min(8 * size, limits.listPageDefault)) {
    const page = await view.scan(direntTable, { from: start, to: u64(shelf + 1) }, size);
    for (const { body, row } of page) {
      const name = body.slice(head.length);
      if (row.kind === 'file' && versionNameForm.test(name)) yield { name, ino: row.ino };
    }
    const last = page.at(-1);
    if (last === undefined || page.length < size) return;
    start = bodyBehind(last.body);
  }
}

/** The newest `count` older versions, optionally starting at the name `from`. */
export async function someOlder(
  view: PinnedView,
  shelf: Ino,
  count: number,
  from = '',
): Promise<readonly DirectoryEntry[]> {
  const entries: DirectoryEntry[] = [];
  for await (const { name, ino } of olderVersions(view, shelf, from))
    if (entries.push({ name, node: describe(view, ino) }) >= count) break;
  return entries;
}

/** Finds an older version by id. The version `null` can be at any position. */
export async function olderWith(view: PinnedView, shelf: Ino, id: string): Promise<DirectoryEntry | undefined> {
  for await (const { name, ino } of olderVersions(view, shelf, id === 'null' ? '' : id)) {
    if (versionIdOf(name) === id) return { name, node: describe(view, ino) };
    if (id !== 'null') break;
  }
  return undefined;
}

async function versionRows(
  view: PinnedView,
  bucket: NodeInfo,
  { key, current, shelf }: FoundKey,
  page: { readonly after: string | undefined; readonly limit: number },
): Promise<readonly KeyRow[]> {
  const newest = shelf && (await someOlder(view, shelf.ino, 1))[0]?.name;
  const name = current && currentVersionName(current, objectRecordOf(current), bucketRecordOf(bucket), newest);
  const named = page.after === 'null' && shelf !== undefined ? await olderWith(view, shelf.ino, 'null') : undefined;
  const after = page.after === 'null' ? (named?.name ?? name ?? '') : page.after;
  // `~` sorts after the suffixes of a name.
  const from = after === undefined || after === '' ? '' : `${orderOf(after)}~`;
  const first = current === undefined || name === undefined || name < from ? [] : [{ name, node: current }];
  const older = shelf === undefined ? [] : await someOlder(view, shelf.ino, page.limit, from);
  return [...first, ...older].slice(0, page.limit).map((each) => ({
    ...toRow(key, each.node),
    version: { name: each.name, isLatest: each.name === (name ?? newest) },
  }));
}

function toRow(key: string, node: NodeInfo): KeyRow {
  const version = { node, record: objectRecordOf(node) ?? {} };
  return {
    key: readUtf8(key, 0),
    object: {
      bytes: bytesOf(version),
      etag: etagOf(version),
      modifiedMs: modifiedMsOf(version) as WallMillis,
      uid: node.uid,
      ...(storageClassOf(version.record) === 'STANDARD' ? {} : { reducedRedundancy: true }),
    },
  };
}

/** Sorts after every key with this prefix, because UTF-8 never contains the byte 255. */
function beyond(common: string): string {
  return `${common}\xff`;
}
