// The namespace as it was right after an earlier entry: a record's present version if it is old enough, else the one in history. Standings have no
// versions, so whoever walks along a path here remembers the way it came.

import { OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Follow } from '../../model/operation.ts';
import { describeInode } from './core/namespace/describe.ts';
import { u64 } from './core/records/key.ts';
import { parsePath } from './core/namespace/path.ts';
import { sinceIn, type Since } from './core/records/record-parts.ts';
import { changeTable } from './core/records/records-change.ts';
import { collectionFact, noCollection } from './core/records/records-facts.ts';
import {
  type Dirent, type DirentName, direntTable, historyPrefix, historyTable, type Inode, inodeTable, isGivenUp, type RecordName, standingTable,
} from './core/records/records-names.ts';
import { snapshotsFact } from './core/records/records-snapshots.ts';
import { mustFollow, rootIno } from './core/namespace/resolve.ts';
import { isPrunedUnevenly } from './core/retention/retention.ts';
import type { Table } from './core/records/tables.ts';
import { bodyAfter, mustBeFounded, type PinnedView, type ScanRange } from './pinned-view.ts';

export interface PastView {
  readonly view: PinnedView;
  /** The last entry that counts. */
  readonly at: LogIndex;
  /** `parts`: behind what the cluster remembers, where some directories know more. `snapshot`: nothing of it was forgotten. */
  readonly memory: 'all' | 'parts' | 'snapshot';
}

/** Throws `pruned` when history does not reach back so far, `bad-request` for an entry that is still to come. */
export function pastView(view: PinnedView, at: LogIndex): PastView {
  mustBeFounded(view);
  if (at > view.index) throw new OffshoreError('bad-request', { index: at, newest: view.index }, { message: `The index cannot be later than the newest log entry (${view.index})` });
  if ((view.get(snapshotsFact, 'only') ?? []).some((snapshot) => snapshot.index === at)) return { view, at, memory: 'snapshot' };
  const { prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  if (at < prunedThrough && !isPrunedUnevenly(view)) throw pruned(at, prunedThrough);
  return { view, at, memory: at < prunedThrough ? 'parts' : 'all' };
}

export function pruned(at: LogIndex, oldest: LogIndex): OffshoreError {
  return new OffshoreError('pruned', { index: at, oldest, hint: `The oldest index that can still be read is ${oldest}.` });
}

/** A record as it was, and the change that replaced it since. */
export interface Version<Row> {
  readonly row: Row;
  readonly until?: Since;
}

export async function direntAt(past: PastView, name: DirentName): Promise<Dirent | undefined> {
  return (await direntVersionAt(past, name))?.row;
}

/** That there was nothing is known only where all names are. */
export async function direntVersionAt(past: PastView, name: DirentName): Promise<Version<Dirent> | undefined> {
  const version = await versionAt(past, { of: { kind: 'dirent', ...name }, table: direntTable, present: past.view.get(direntTable, name) });
  if (version === undefined || isLoose(past, version)) mustKnowNames(past, name.parent);
  return version;
}

/** Behind the cluster's memory: its end is forgotten, so it is there for a snapshot alone, and what came after it is not known. */
function isLoose({ view, memory }: PastView, { until }: Version<unknown>): boolean {
  return memory === 'parts' && until !== undefined && view.get(changeTable, until) === undefined;
}

/** Throws `pruned` when names may be missing in what history says of the directory. */
export function mustKnowNames({ view, at, memory }: PastView, directory: Ino): void {
  if (memory === 'snapshot') return;
  const standing = view.get(standingTable, directory);
  const since = standing === undefined ? horizonOf(view) : standing.tally?.namesSince ?? 0;
  if (at < since) throw pruned(at, since as LogIndex);
}

/** Everything since then is known, unless more versions of a file were made than are kept. */
export function horizonOf(view: PinnedView): LogIndex {
  const { prunedThrough, reapedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  return Math.max(prunedThrough, reapedThrough) as LogIndex;
}

export async function inodeAt(past: PastView, ino: Ino): Promise<Version<Inode> | undefined> {
  const version = await versionAt(past, { of: { kind: 'inode', ino }, table: inodeTable, present: past.view.get(inodeTable, ino) });
  return version === undefined || isLoose(past, version) ? undefined : version;
}

/** Of a node that a directory entry of that time names: when no version of it is left, it is forgotten. */
export async function mustInodeAt(past: PastView, ino: Ino): Promise<Version<Inode>> {
  const version = await inodeAt(past, ino);
  if (version === undefined) throw pruned(past.at, await oldestIndexOf(past.view, ino));
  return version;
}

/** Where the bytes of a node can be read at the earliest, as far as its newest versions tell; of a removed one where it is seen to be gone. */
export async function oldestIndexOf(view: PinnedView, ino: Ino): Promise<LogIndex> {
  const present = view.get(inodeTable, ino);
  if (present === undefined || isGivenUp(present)) return view.get(standingTable, ino)?.removed?.index ?? horizonOf(view);
  let oldest = present.since.index;
  for (const { row } of await view.scan(historyTable, { ...below(historyPrefix({ kind: 'inode', ino })), order: 'descending' }, limits.listPageMax)) {
    const inode = inodeTable.decode(row);
    if (isGivenUp(inode)) break;
    oldest = inode.since.index;
  }
  return oldest;
}

/** Versions of one record do not overlap: the first one that ended later is the only one that can have been there. */
async function versionAt<K, Row extends { readonly since: Since }>(
  { view, at }: PastView, record: { readonly of: RecordName; readonly table: Table<K, Row>; readonly present: Row | undefined },
): Promise<Version<Row> | undefined> {
  const { of, table, present } = record;
  if (present !== undefined && present.since.index <= at) return { row: present };
  const prefix = historyPrefix(of);
  const [next] = await view.scan(historyTable, { ...below(prefix), from: prefix + u64(at + 1) }, 1);
  if (next === undefined) return undefined;
  const row = table.decode(next.row);
  return row.since.index > at ? undefined : { row, until: endOf(next.body) };
}

/** The end of a version, as the key of its row in history says it. */
export function endOf(body: string): Since {
  return sinceIn(body, body.length - 12);
}

/** What stood at the path. Throws `not-found`, `not-a-directory`, `too-many-links`, `symlink-in-path`, and what the form of the path throws. */
export async function resolveAt(past: PastView, path: string, follow: Follow, looked?: (directory: Ino, name: string, entry: Dirent | undefined) => Promise<void>): Promise<Ino> {
  const pending = parsePath(path).reverse();
  let above: Ino[] = [];
  let current = rootIno;
  let hops = 0;
  for (let name = pending.pop(); name !== undefined; name = pending.pop()) {
    if (name === '' || name === '.') continue;
    if (name === '..') {
      current = above.pop() ?? rootIno;
      continue;
    }
    const dirent = await direntAt(past, { parent: current, name });
    await looked?.(current, name, dirent);
    if (dirent === undefined) throw new OffshoreError('not-found', { path });
    if (dirent.kind === 'directory') {
      above.push(current);
      current = dirent.ino;
      continue;
    }
    if (pending.length === 0 && (dirent.kind === 'file' || follow !== 'final-symlink')) return dirent.ino;
    const link = (await mustInodeAt(past, dirent.ino)).row;
    if (link.kind !== 'symlink') throw new OffshoreError('not-a-directory', { path });
    if (follow === 'none') throw new OffshoreError('symlink-in-path', { path });
    mustFollow(past.view, { directory: (await mustInodeAt(past, current)).row, link, path });
    hops += 1;
    if (hops > limits.symlinkHopsMax) throw new OffshoreError('too-many-links', { path });
    pending.push(...link.target.split('/').reverse());
    if (link.target.startsWith('/')) [current, above] = [rootIno, []];
  }
  return current;
}

export async function describeAt(past: PastView, ino: Ino): Promise<NodeInfo> {
  return describeOld(past, ino, await mustInodeAt(past, ino));
}

/** Sums of a directory are known as long as nothing in it changed since. */
export function describeOld(past: PastView, ino: Ino, { row: inode, until }: Version<Inode>): NodeInfo {
  const tally = inode.kind === 'directory' ? past.view.get(standingTable, ino)?.tally : undefined;
  const node = describeInode(ino, inode, { tally: tally !== undefined && tally.changed <= past.at ? tally : undefined });
  return until === undefined ? node : { ...node, until };
}

/** Bounds of a scan over everything that begins with the prefix. */
export function below(prefix: string): ScanRange {
  const to = bodyAfter(prefix);
  return { from: prefix, ...(to === undefined ? {} : { to }) };
}
