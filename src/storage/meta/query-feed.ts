// Questions of seeders and about them: the feed, live chunks, and digests to compare inventories with, also as of an older index.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId, LogIndex, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { partitionOf, partitionOfSlice, type Sha256, slicesOf } from '../../model/chunk.ts';
import type { FeedEvent, FeedPage, LiveListing } from '../../model/feed.ts';
import { digestSalt } from '../../model/inventory-digest.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import { hex, readHex, readU16, u16, u64 } from './core/records/key.ts';
import { sinceIn, type Since } from './core/records/record-parts.ts';
import { clockFact, feedFact, foundedFact } from './core/records/records-facts.ts';
import { chunkTable } from './core/records/records-content.ts';
import { classTable, type FeedRow, feedTable, partitionTable, type SliceRow, sliceTable } from './core/records/records-data.ts';
import { addSums, changeSums, emptySums, slotSums } from './core/content/slice-sums.ts';
import { mustNotBeLost } from './lost-history.ts';
import { bodyAfter, bodyBehind, mustBeFounded, type PinnedView } from './pinned-view.ts';
import type { DigestRequest, PartitionDigest, SliceDigest } from './query-types.ts';

export interface TrimRow {
  readonly index: LogIndex;
  readonly events: number;
}

/** `maybe-more`: all of the feed that was looked at is due, and there is more of it. */
export interface TrimPage {
  readonly rows: readonly TrimRow[];
  readonly rest: 'none' | 'maybe-more';
}

interface FeedEntry extends Since {
  readonly row: FeedRow;
}

export async function feed(view: PinnedView, request: { readonly after: LogIndex; readonly limit: number; readonly seeder: SeederId }): Promise<FeedPage> {
  mustBeFounded(view);
  const { after, seeder } = request;
  const { trimmedThrough } = mustExist(view.get(feedFact, 'only'), 'a founded state has a feed');
  mustNotBeLost(view, after);
  if (after < trimmedThrough) throw new OffshoreError('pruned', { oldest: trimmedThrough });
  const limit = Math.max(1, Math.min(request.limit, limits.feedPageMax));
  const scanned = await scanEntries(view, after, limit);
  const mine = memberOf(view, seeder);
  const events = scanned.entries.filter(({ row }) => mine(row.classCode, row.chunk)).map(toEvent);
  return { after, index: Math.max(after, scanned.through) as LogIndex, events };
}

/** Whole entries after `after`: at least one if there is any, otherwise about `limit` events. */
async function scanEntries(view: PinnedView, after: LogIndex, limit: number): Promise<{ readonly entries: readonly FeedEntry[]; readonly through: LogIndex }> {
  const entries = (await view.scan(feedTable, { from: u64(after + 1) }, limit + 1)).map(toEntry);
  const last = entries.at(-1);
  if (last === undefined || entries.length <= limit) return { entries, through: view.index };
  const whole = entries.filter((entry) => entry.index < last.index);
  const before = whole.at(-1);
  if (before !== undefined) return { entries: whole, through: before.index };
  const all = await view.scan(feedTable, { from: u64(last.index), to: u64(last.index + 1) }, limits.feedScanEventsMax);
  return { entries: all.map(toEntry), through: last.index };
}

function toEntry(scanned: { readonly body: string; readonly row: FeedRow }): FeedEntry {
  return { ...sinceIn(scanned.body), row: scanned.row };
}

function toEvent(entry: FeedEntry): FeedEvent {
  const { classCode, chunk, bytes, what } = entry.row;
  return { index: entry.index, classCode, chunk, bytes, liveness: what === 'live' ? 'live' : 'condemned' };
}

/** True for chunks of partitions whose lists, present or former, name the seeder. */
function memberOf(view: PinnedView, seeder: SeederId): (classCode: ClassCode, chunk: ChunkId) => boolean {
  const known = new Map<string, boolean>();
  return (classCode, chunk) => {
    const row = view.get(classTable, classCode);
    if (row === undefined) return false;
    const partition = partitionOf(chunk, row.partitions);
    const name = `${classCode}/${partition}`;
    const cached = known.get(name);
    if (cached !== undefined) return cached;
    const lists = view.get(partitionTable, { classCode, partition });
    const found = lists !== undefined && (lists.now.includes(seeder) || lists.before.includes(seeder));
    known.set(name, found);
    return found;
  };
}

export async function live(
  view: PinnedView,
  request: { readonly classCode: ClassCode; readonly partition: number; readonly through?: number; readonly of?: number; readonly after?: ChunkId; readonly limit: number },
): Promise<LiveListing> {
  const { classCode, partition, of } = request;
  const { first } = mustSlices(view, classCode, partition, of);
  const { end } = mustSlices(view, classCode, Math.max(partition, request.through ?? partition), of);
  const limit = Math.max(1, Math.min(request.limit, limits.feedPageMax));
  const head = u16(classCode);
  const from = request.after === undefined ? head + u16(first) : bodyBehind(head + hex(request.after));
  const to = end === limits.slices ? bodyAfter(head) : head + u16(end);
  const found = await view.scan(chunkTable, { from, ...(to === undefined ? {} : { to }) }, limit);
  const chunks = found.filter((each) => each.row.feed === 'live').map((each) => ({ chunk: chunkIn(each.body), bytes: each.row.bytes }));
  const last = found.at(-1);
  return { classCode, partition, index: view.index, chunks, ...(last !== undefined && found.length === limit ? { next: chunkIn(last.body) } : {}) };
}

function chunkIn(body: string): ChunkId {
  return readHex(body, 2, 32) as ChunkId;
}

function mustSlices(view: PinnedView, classCode: ClassCode, partition: number, of?: number): { readonly first: number; readonly end: number } {
  mustBeFounded(view);
  const row = view.get(classTable, classCode);
  const partitions = of ?? row?.partitions ?? 0;
  if (row === undefined || partition >= partitions) throw new OffshoreError('not-found', { classCode, partition });
  if (limits.slices % partitions !== 0) throw new OffshoreError('bad-request', { reason: 'the partition count must be a power of two, at most the number of slices', of: partitions });
  return slicesOf(partition, partitions);
}

export async function sliceDigests(view: PinnedView, classCode: ClassCode, partition: number): Promise<{ readonly index: LogIndex; readonly slices: readonly SliceDigest[] }> {
  const found = await scanSlices(view, classCode, mustSlices(view, classCode, partition));
  return { index: view.index, slices: found.map(({ slice, row }) => ({ slice, bytes: row.bytes, slots: slotSums(classCode, row) })) };
}

async function scanSlices(
  view: PinnedView, classCode: ClassCode, range: { readonly first: number; readonly end: number },
): Promise<readonly { readonly slice: number; readonly row: SliceRow }[]> {
  const head = u16(classCode);
  const to = range.end === limits.slices ? bodyAfter(head) : head + u16(range.end);
  const found = await view.scan(sliceTable, { from: head + u16(range.first), ...(to === undefined ? {} : { to }) }, range.end - range.first);
  return found.map(({ body, row }) => ({ slice: readU16(body, 2), row }));
}

/** Present sums of partitions in rising order. Those that follow each other are read together: asking for each alone takes longer than reading them. */
async function sumPartitions(view: PinnedView, classCode: ClassCode, partitions: readonly number[]): Promise<ReadonlyMap<number, SliceRow>> {
  const of = mustExist(view.get(classTable, classCode), 'a class that is asked about').partitions;
  const sums = new Map(partitions.map((partition) => [partition, emptySums(classCode)]));
  for (let at = 0; at < partitions.length;) {
    const first = mustExist(partitions[at], 'within the list');
    let length = 1;
    while (partitions[at + length] === first + length && slicesOf(first + length, of).end - slicesOf(first, of).first <= limits.sliceScanMax) length += 1;
    for (const { slice, row } of await scanSlices(view, classCode, { first: slicesOf(first, of).first, end: slicesOf(first + length - 1, of).end })) {
      const partition = partitionOfSlice(slice, of);
      sums.set(partition, addSums(sums.get(partition) ?? emptySums(classCode), row));
    }
    at += length;
  }
  return sums;
}

/**
 * Present sums of the partitions, then back in time by taking out every event after the index asked for: sums have no order.
 * Beyond `eventsMax` events a request is `stale`; a later one is answered whatever the others ask for.
 */
export async function partitionDigests(
  view: PinnedView, job: { readonly requests: readonly DigestRequest[]; readonly eventsMax: number }, sha256: Sha256,
): Promise<readonly PartitionDigest[]> {
  const { requests } = job;
  mustBeFounded(view);
  const { trimmedThrough } = mustExist(view.get(feedFact, 'only'), 'a founded state has a feed');
  const indexOf = (request: DigestRequest): LogIndex => request.atIndex ?? view.index;
  const recent = requests.filter((request) => request.atIndex === undefined || (request.atIndex >= trimmedThrough && request.atIndex <= view.index));
  const oldest = recent.reduce((least, request) => Math.min(least, indexOf(request)), view.index as number);
  const scanned = await scanBack(view, oldest, job.eventsMax);
  const answerable = recent.filter((request) => indexOf(request) >= scanned.reaches);
  const groups = new Map<string, DigestRequest[]>();
  for (const request of answerable) groups.set(groupName(request), [...(groups.get(groupName(request)) ?? []), request]);
  const events = eventsOf(view, scanned.entries, groups);
  const answers = new Map<DigestRequest, PartitionDigest>();
  for (const classCode of new Set(answerable.map((request) => request.classCode))) {
    const partitions = [...new Set(answerable.flatMap((request) => (request.classCode === classCode ? [request.partition] : [])))].sort((one, other) => one - other);
    mustSlices(view, classCode, partitions.at(-1) ?? 0);
    for (const [partition, present] of await sumPartitions(view, classCode, partitions)) {
      const group = groupName({ classCode, partition });
      digestBack(view, { requests: groups.get(group) ?? [], present, events: events.get(group) ?? [], sha256, answers });
    }
  }
  return requests.map((request) => answers.get(request) ?? { kind: 'stale' });
}

function groupName(partition: { readonly classCode: ClassCode; readonly partition: number }): string {
  return `${partition.classCode}/${partition.partition}`;
}

/** Events after `oldest`, newest first. All of those after `reaches` are there: a scan that is too long ends within some entry. */
async function scanBack(view: PinnedView, oldest: number, eventsMax: number): Promise<{ readonly entries: readonly FeedEntry[]; readonly reaches: number }> {
  const entries = (await view.scan(feedTable, { from: u64(oldest + 1), order: 'descending' }, eventsMax + 1)).map(toEntry);
  const last = entries.at(-1);
  return { entries, reaches: last === undefined || entries.length <= eventsMax ? oldest : last.index };
}

/** The events that count of each group that is asked for, in the order given. */
function eventsOf(view: PinnedView, entries: readonly FeedEntry[], groups: ReadonlyMap<string, unknown>): ReadonlyMap<string, readonly FeedEntry[]> {
  const found = new Map<string, FeedEntry[]>([...groups.keys()].map((group) => [group, []]));
  const partitions = new Map<ClassCode, number>();
  for (const entry of entries) {
    const { classCode, chunk, what } = entry.row;
    if (what === 'condemned-fresh') continue;
    const count = partitions.get(classCode) ?? mustExist(view.get(classTable, classCode), 'a chunk of a class without layout is refused').partitions;
    partitions.set(classCode, count);
    found.get(groupName({ classCode, partition: partitionOf(chunk, count) }))?.push(entry);
  }
  return found;
}

/** Answers the requests about one partition, newest first, in one walk: each event is hashed once however many ask. */
function digestBack(
  view: PinnedView,
  job: {
    readonly requests: readonly DigestRequest[]; readonly present: SliceRow; readonly events: readonly FeedEntry[]; readonly sha256: Sha256;
    readonly answers: Map<DigestRequest, PartitionDigest>;
  },
): void {
  const { classCode } = mustExist(job.requests[0], 'a group has a request');
  const hashing = { salt: digestSalt(mustExist(view.get(foundedFact, 'only'), 'founded').cluster), sha256: job.sha256 };
  let sums = job.present;
  let next = 0;
  const wanted = job.requests.map((request) => ({ request, atIndex: request.atIndex ?? view.index }));
  for (const { request, atIndex } of wanted.sort((left, right) => right.atIndex - left.atIndex)) {
    for (let entry = job.events[next]; entry !== undefined && entry.index > atIndex; entry = job.events[next]) {
      sums = changeSums(sums, entry.row, entry.row.what === 'live' ? -1 : 1, hashing);
      next += 1;
    }
    job.answers.set(request, { kind: 'known', index: atIndex, bytes: sums.bytes, slots: slotSums(classCode, sums) });
  }
}

export async function trimmable(view: PinnedView, limit: number): Promise<TrimPage> {
  mustBeFounded(view);
  const age = view.get(clockFact, 'only') ?? 0;
  const { events, trimmedThrough } = mustExist(view.get(feedFact, 'only'), 'a founded state has a feed');
  const { entries, through } = await scanEntries(view, trimmedThrough, Math.min(limit, limits.feedPageMax));
  const rows = new Map<LogIndex, number>();
  let dropped = 0;
  for (const entry of entries) {
    const due = rows.has(entry.index) || entry.row.age + limits.feedAgeMsMax <= age || events - dropped > limits.feedEventsMax;
    if (!due) break;
    rows.set(entry.index, (rows.get(entry.index) ?? 0) + 1);
    dropped += 1;
  }
  const rest = dropped === entries.length && through < view.index ? 'maybe-more' : 'none';
  return { rows: [...rows].map(([index, count]) => ({ index, events: count })), rest };
}
