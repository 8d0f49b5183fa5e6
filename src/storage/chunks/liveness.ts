// What the feed and listings of live chunks do to the index: marks of held chunks, and the list of chunks that are wanted.
// Marks never decide a deletion; they say what to report, to fetch and to ask about.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { sliceOf, slicesOf, type ChunkKey } from '../../model/chunk.ts';
import type { FeedEvent, FeedPage } from '../../model/feed.ts';
import { fromClassCode, slotsOf, type ClassCode } from '../../model/storage-class.ts';
import type { ChunkIndex, HeldChunk } from './chunk-index.ts';
import type { ShardOf, WholeListing } from './chunk-store.ts';
import { slicesRange } from './core/index-codec.ts';
import type { SliceRun } from './core/inventory.ts';
import { restamped, type Mark } from './core/mark.ts';
import type { IndexChange } from './index-change.ts';

export interface PartitionOf {
  readonly classCode: ClassCode;
  readonly partition: number;
  readonly of: number;
}

/** Every name under which the chunk of an event may be held here: one for copies, one a shard for ec. */
function namesOf(event: FeedEvent): readonly ChunkKey[] {
  return Array.from({ length: slotsOf(fromClassCode(event.classCode)) }, (_, shard) => ({ classCode: event.classCode, chunk: event.chunk, shard }));
}

/** Applies a page and moves the cursor, in one durable batch. */
export async function followFeed(index: ChunkIndex, page: FeedPage, shardOf: ShardOf): Promise<void> {
  if (page.after !== index.cursor || page.index < page.after) throw new OffshoreError('bad-answer', { after: page.after, cursor: index.cursor });
  if (page.events.length === 0) return index.skipTo(page.index);
  const names = page.events.flatMap(namesOf);
  const change = await index.begin({ chunks: names, wanted: names });
  for (const event of page.events) {
    for (const key of namesOf(event)) applyMark(change, key, toMark(event));
    const shard = event.liveness === 'live' ? shardOf(event) : undefined;
    for (const key of namesOf(event)) change.setWanted(key, key.shard === shard && change.chunk(key) === undefined ? event.bytes : undefined);
  }
  change.setCursor(page.index);
  await index.commit(change, 'synced');
}

function toMark(event: FeedEvent): Mark {
  return event.liveness === 'live' ? { kind: 'live' } : { kind: 'condemned', at: event.index };
}

function applyMark(change: IndexChange, key: ChunkKey, mark: Mark): void {
  const row = change.chunk(key);
  if (row === undefined) return;
  change.setChunk(key, { ...row, mark: restamped(mark, row.stamp) });
}

/** In batches, each consistent in itself: interrupted, it is simply done again, because the caller's cursor has not moved. One flush for all: it costs more than a small listing. */
export async function applyListings(index: ChunkIndex, listings: readonly WholeListing[], shardOf: ShardOf): Promise<void> {
  let unused: SliceRun | undefined;
  let hasApplied = false;
  for (const listing of listings) {
    // A new class is a thousand empty partitions, and one read finds all that have no rows either.
    if (listing.chunks.length === 0) {
      const run = { classCode: listing.classCode, ...slicesOf(listing.partition, listing.of) };
      if (unused === undefined || !covers(unused, run)) unused = await unusedFrom(index, run);
      if (covers(unused, run)) continue;
    }
    await applyListing(index, listing, shardOf);
    hasApplied = true;
  }
  if (hasApplied) await index.flush();
}

function covers(outer: SliceRun, inner: SliceRun): boolean {
  return outer.classCode === inner.classCode && outer.first <= inner.first && inner.end <= outer.end;
}

/** The slices from `first` up to the next chunk that is held or wanted. */
async function unusedFrom(index: ChunkIndex, { classCode, first }: SliceRun): Promise<SliceRun> {
  const rest = { classCode, first, end: limits.slices };
  const held = await index.heldPage(slicesRange('chunk', rest), undefined, 1);
  const wanted = await index.wantedPage(slicesRange('wanted', rest), undefined, 1);
  const next = [...held.map(({ key }) => key), ...wanted].map(({ chunk }) => sliceOf(chunk));
  return { ...rest, end: Math.min(rest.end, ...next) };
}

async function applyListing(index: ChunkIndex, listing: WholeListing, shardOf: ShardOf): Promise<void> {
  if (listing.index < index.cursor) throw new OffshoreError('bad-answer', { listed: listing.index, cursor: index.cursor });
  const live = new Map(listing.chunks.map(({ chunk, bytes }) => [chunk, bytes]));
  await forEachHeld(index, listing, (change, { key, row }) => {
    const isLive = live.has(key.chunk);
    if (isLive !== (row.mark.kind === 'live')) change.setChunk(key, { ...row, mark: { kind: isLive ? 'live' : 'fresh' } });
  });
  await dropWanted(index, listing);
  for (let at = 0; at < listing.chunks.length; at += limits.indexBatchRows) {
    const part = listing.chunks.slice(at, at + limits.indexBatchRows)
      .flatMap(({ chunk, bytes }) => {
        const shard = shardOf({ classCode: listing.classCode, chunk, bytes });
        return shard === undefined ? [] : [{ bytes, key: { classCode: listing.classCode, chunk, shard } }];
      });
    const change = await index.begin({ chunks: part.map(({ key }) => key) });
    for (const { key, bytes } of part) if (change.chunk(key) === undefined) change.setWanted(key, bytes);
    await index.commit(change, 'unsynced');
  }
}

/** Forgets what the partition wants; what it holds stays. */
export async function dropWanted(index: ChunkIndex, partition: PartitionOf): Promise<void> {
  const range = slicesRange('wanted', { classCode: partition.classCode, ...slicesOf(partition.partition, partition.of) });
  for (;;) {
    const page = await index.wantedPage(range, undefined, limits.indexBatchRows);
    if (page.length === 0) return;
    const change = await index.begin();
    for (const key of page) change.setWanted(key, undefined);
    await index.commit(change, 'unsynced');
  }
}

async function forEachHeld(index: ChunkIndex, partition: PartitionOf, visit: (change: IndexChange, chunk: HeldChunk) => void): Promise<void> {
  const range = slicesRange('chunk', { classCode: partition.classCode, ...slicesOf(partition.partition, partition.of) });
  let after: ChunkKey | undefined;
  for (;;) {
    const page = await index.heldPage(range, after, limits.indexBatchRows);
    const change = await index.begin();
    for (const chunk of page) visit(change, chunk);
    await index.commit(change, 'unsynced');
    after = page.at(-1)?.key;
    if (page.length < limits.indexBatchRows) return;
  }
}
