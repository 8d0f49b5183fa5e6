// The chunk store in memory, for tests and the simulator: the contract in its shortest form, and the model that the segment
// store is compared with. Nothing in it survives the process.

import { concatBytes } from '../../../src/base/bytes.ts';
import type { Clock } from '../../../src/base/clock.ts';
import { OffshoreError } from '../../../src/base/errors.ts';
import type { ChunkId, ClusterId, LogIndex } from '../../../src/base/ids.ts';
import { limits } from '../../../src/base/limits.ts';
import { sliceOf, slicesOf, type ChunkKey, type Sha256 } from '../../../src/model/chunk.ts';
import type { FeedPage, InventoryReport } from '../../../src/model/feed.ts';
import { addToDigest, digestSalt, digestTerm, formatDigest, zeroDigest } from '../../../src/model/inventory-digest.ts';
import { isNamed } from '../../../src/storage/chunks/chunk-name.ts';
import type { ChunkInfo, ChunkStore, ChunkToStore, DeletionReason, PartitionRef, QuarantineOrders, ScrubStep, ShardOf, StoreCondition, StoreSpace, StoreTally, WholeListing } from '../../../src/storage/chunks/chunk-store.ts';
import { sameCrcs } from '../../../src/storage/chunks/chunk-tasks.ts';
import { keyText } from '../../../src/storage/chunks/core/chunk-key-codec.ts';
import { restamped, type Mark } from '../../../src/storage/chunks/core/mark.ts';
import { changeWanted, nothingWanted, toWantedSums } from '../../../src/storage/chunks/core/wanted-table.ts';
import type { PartitionOf } from '../../../src/storage/chunks/liveness.ts';
import { blocksMatch } from '../../../src/storage/chunks/segment-reader.ts';
import { fromClassCode, slotsOf } from '../../../src/model/storage-class.ts';

export interface MemoryChunkStoreOptions {
  readonly cluster: ClusterId;
  readonly totalBytes?: number;
  readonly shardOf?: ShardOf;
}

interface HeldBody {
  readonly key: ChunkKey;
  readonly body: Uint8Array;
  readonly blockCrcs: Uint32Array;
  readonly stamp: LogIndex;
  readonly mark: Mark;
  readonly verifiedMs: number;
}

interface WantedChunk {
  readonly key: ChunkKey;
  readonly bytes: number;
}

export class MemoryChunkStore implements ChunkStore {
  readonly #options: MemoryChunkStoreOptions;
  readonly #clock: Clock;
  readonly #sha256: Sha256;
  readonly #held = new Map<string, HeldBody>();
  readonly #wanted = new Map<string, WantedChunk>();
  /** Only counted: their bytes are gone. */
  #quarantined: { readonly bytes: number; readonly sinceMs: number; readonly decidedAt: LogIndex }[] = [];
  #cursor = 0 as LogIndex;
  #versions = 0;
  #condition: StoreCondition = 'open';

  constructor(options: MemoryChunkStoreOptions, deps: { readonly clock: Clock; readonly sha256: Sha256 }) {
    this.#options = options;
    this.#clock = deps.clock;
    this.#sha256 = deps.sha256;
  }

  async put(chunks: readonly ChunkToStore[]): Promise<void> {
    this.#mustBeOpen();
    for (const { key, parts, blockCrcs, stamp } of chunks) {
      const before = this.#held.get(keyText(key));
      if (before === undefined && this.#freeBytes() < concatBytes(parts).length) {
        this.#condition = 'full';
        throw new OffshoreError('disk-full', { chunk: key.chunk });
      }
      const mark: Mark = before?.mark ?? { kind: this.#wanted.delete(keyText(key)) ? 'live' : 'fresh' };
      const isSame = before !== undefined && sameCrcs(before.blockCrcs, blockCrcs);
      const kept = isSame ? before : { key, body: concatBytes(parts).slice(), blockCrcs, stamp: before?.stamp ?? stamp, mark, verifiedMs: this.#clock.wallMs() };
      this.#stamp(kept, stamp);
    }
  }

  async touch(keys: readonly ChunkKey[], stamp: LogIndex): Promise<readonly boolean[]> {
    this.#mustBeOpen();
    return keys.map((key) => {
      const held = this.#held.get(keyText(key));
      if (held === undefined) return false;
      if (!this.#isIntact(held)) {
        this.#drop(held);
        return false;
      }
      this.#stamp({ ...held, verifiedMs: this.#clock.wallMs() }, stamp);
      return true;
    });
  }

  lookup(key: ChunkKey): ChunkInfo | undefined {
    const held = this.#held.get(keyText(key));
    return held === undefined ? undefined : toInfo(held);
  }

  async read(key: ChunkKey, range?: { readonly start: number; readonly end: number }): Promise<Uint8Array> {
    const held = this.#held.get(keyText(key));
    if (held === undefined) throw new OffshoreError('chunk-missing', { chunk: key.chunk });
    const { start, end } = range ?? { start: 0, end: held.body.length };
    if (start < 0 || start > end || end > held.body.length) throw new OffshoreError('bad-request', { chunk: key.chunk, start, end });
    if (!this.#isIntact(held)) {
      this.#drop(held);
      throw new OffshoreError('chunk-corrupt', { chunk: key.chunk });
    }
    return held.body.subarray(start, end);
  }

  async readPages(key: ChunkKey, { start, end }: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    const held = this.#held.get(keyText(key));
    return held !== undefined && held.verifiedMs > 0 && end <= held.body.length && this.#isIntact(held) ? held.body.subarray(start, end) : undefined;
  }

  async readUnchecked(key: ChunkKey, { start, end }: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    const body = this.#held.get(keyText(key))?.body;
    return body === undefined || end > body.length ? undefined : body.subarray(start, end);
  }

  async verify(key: ChunkKey): Promise<'intact' | 'damaged' | 'missing'> {
    const held = this.#held.get(keyText(key));
    if (held === undefined) return 'missing';
    if (this.#isIntact(held) && isNamed(key, held.body, this.#sha256)) {
      this.#keep({ ...held, verifiedMs: this.#clock.wallMs() });
      return 'intact';
    }
    this.#drop(held);
    return 'damaged';
  }

  /** One chunk a step, so that whoever calls it is tested for going on. */
  async scrub(place: string | undefined): Promise<ScrubStep> {
    const next = [...this.#held.keys()].sort().find((text) => place === undefined || text > place);
    const held = next === undefined ? undefined : this.#held.get(next);
    if (next === undefined || held === undefined) return { chunks: 0, bytes: 0, damaged: [], brokenRecords: 0 };
    const damaged = (await this.verify(held.key)) === 'damaged' ? [held.key] : [];
    return { next, chunks: 1, bytes: held.body.length, damaged, brokenRecords: 0 };
  }

  cursor(): LogIndex {
    return this.#cursor;
  }

  async follow(page: FeedPage): Promise<void> {
    if (page.after !== this.#cursor || page.index < page.after) throw new OffshoreError('bad-answer', { after: page.after, cursor: this.#cursor });
    for (const { classCode, chunk, bytes, liveness, index } of page.events) {
      for (const held of this.#held.values()) {
        if (held.key.classCode !== classCode || held.key.chunk !== chunk) continue;
        const mark: Mark = liveness === 'live' ? { kind: 'live' } : { kind: 'condemned', at: index };
        this.#keep({ ...held, mark: restamped(mark, held.stamp) });
      }
      const own = liveness === 'live' ? this.#shardOf({ classCode, chunk, bytes }) : undefined;
      for (let shard = 0; shard < slotsOf(fromClassCode(classCode)); shard += 1) this.#want({ classCode, chunk, shard }, shard === own ? bytes : undefined);
    }
    this.#cursor = page.index;
  }

  async relist(listings: readonly WholeListing[]): Promise<void> {
    for (const listing of listings) await this.#relist(listing);
  }

  async #relist(listing: WholeListing): Promise<void> {
    if (listing.index < this.#cursor) throw new OffshoreError('bad-answer', { listed: listing.index, cursor: this.#cursor });
    await this.forgetWanted(listing);
    const live = new Set(listing.chunks.map(({ chunk }) => chunk));
    for (const held of this.#inPartition(listing)) {
      const isLive = live.has(held.key.chunk);
      if (isLive !== (held.mark.kind === 'live')) this.#keep({ ...held, mark: { kind: isLive ? 'live' : 'fresh' } });
    }
    for (const { chunk, bytes } of listing.chunks) {
      const shard = this.#shardOf({ classCode: listing.classCode, chunk, bytes });
      if (shard !== undefined) this.#want({ classCode: listing.classCode, chunk, shard }, bytes);
    }
  }

  async wanted(after: ChunkKey | undefined, limit: number, partition?: PartitionOf): Promise<readonly (ChunkKey & { readonly bytes: number })[]> {
    const rows = [...this.#wanted.values()].filter(({ key }) => partition === undefined || isInPartition(key, partition)).sort((left, right) => compareKeys(left.key, right.key));
    return rows.filter(({ key }) => after === undefined || compareKeys(key, after) > 0).slice(0, limit).map(({ key, bytes }) => ({ ...key, bytes }));
  }

  async inventory(partitions: readonly (PartitionRef & { readonly of: number; readonly shard?: number })[]): Promise<readonly InventoryReport[]> {
    const salt = digestSalt(this.#options.cluster);
    return partitions.map(({ shard = 0, ...partition }) => {
      const here = this.#inPartition(partition);
      const live = here.filter(({ key, mark }) => key.shard === shard && mark.kind === 'live');
      const wanted = [...this.#wanted.values()].filter(({ key }) => key.shard === shard && isInPartition(key, partition))
        .reduce((sum, { key, bytes }) => changeWanted(sum, { chunk: key.chunk, bytes }, 1), nothingWanted);
      const digest = live.reduce((sum, { key }) => addToDigest(sum, digestTerm({ ...key, salt }, this.#sha256)), zeroDigest);
      return {
        classCode: partition.classCode, partition: partition.partition, of: partition.of, index: this.#cursor,
        count: live.length, digest: formatDigest(digest), others: here.length - live.length,
        deletionsPending: here.filter(({ key, mark }) => key.shard === shard && mark.kind === 'condemned').length,
        ...toWantedSums(wanted),
      };
    });
  }

  /** It keeps no count, so that every look counts as a change. */
  version(): number {
    this.#versions += 1;
    return this.#versions;
  }

  async forgetWanted(partition: PartitionOf): Promise<void> {
    for (const [text, { key }] of this.#wanted) if (isInPartition(key, partition)) this.#wanted.delete(text);
  }

  async held(partition: PartitionRef & { readonly of: number }, after: ChunkId | undefined, limit: number): Promise<readonly ChunkInfo[]> {
    const rows = this.#inPartition(partition).filter(({ key }) => after === undefined || key.chunk > after);
    return rows.sort((left, right) => compareKeys(left.key, right.key)).slice(0, limit).map(toInfo);
  }

  async marked(liveness: 'fresh' | 'condemned', after: ChunkKey | undefined, limit: number): Promise<readonly ChunkInfo[]> {
    const rows = [...this.#held.values()].filter(({ key, mark }) => mark.kind === liveness && (after === undefined || compareKeys(key, after) > 0));
    return rows.sort((left, right) => compareKeys(left.key, right.key)).slice(0, limit).map(toInfo);
  }

  async quarantine(keys: readonly ChunkKey[], decidedAt: LogIndex, why: DeletionReason = 'released'): Promise<readonly boolean[]> {
    this.#mustBeOpen();
    return keys.map((key) => {
      const held = this.#held.get(keyText(key));
      if (held === undefined || held.stamp >= decidedAt || (why !== 'released' && held.mark.kind !== 'condemned')) return false;
      this.#quarantined.push({ bytes: held.body.length, sinceMs: why === 'abandoned' ? 0 : this.#clock.wallMs(), decidedAt });
      return this.#held.delete(keyText(key));
    });
  }

  async maintain(orders?: QuarantineOrders): Promise<'worked' | 'idle'> {
    const { quarantineMs, purgeThrough } = orders ?? { quarantineMs: limits.quarantineMs, purgeThrough: 0 };
    const kept = this.#condition === 'full' ? [] : this.#quarantined.filter(({ sinceMs, decidedAt }) => decidedAt > purgeThrough && this.#clock.wallMs() - sinceMs < quarantineMs);
    const emptied = this.#quarantined.length - kept.length;
    this.#quarantined = kept;
    if (this.#condition === 'full' && this.#freeBytes() > 0) this.#condition = 'open';
    return emptied > 0 ? 'worked' : 'idle';
  }

  tally(): StoreTally {
    const count = (kind: Mark['kind']): number => [...this.#held.values()].filter(({ mark }) => mark.kind === kind).length;
    const quarantinedBytes = this.#quarantined.reduce((sum, { bytes }) => sum + bytes, 0);
    return { fresh: count('fresh'), condemned: count('condemned'), quarantinedChunks: this.#quarantined.length, quarantinedBytes };
  }

  async space(): Promise<StoreSpace> {
    return { totalBytes: this.#options.totalBytes ?? Number.MAX_SAFE_INTEGER, freeBytes: this.#freeBytes(), chunkBytes: this.#chunkBytes(), chunks: this.#held.size };
  }

  condition(): StoreCondition {
    return this.#condition;
  }

  async close(): Promise<void> {
    this.#condition = 'closed';
  }

  /** Damage as a disk does it: one bit of the body changes, unnoticed. */
  flipBit(key: ChunkKey, at: number): void {
    const held = this.#held.get(keyText(key));
    if (held !== undefined) held.body[at] = (held.body[at] ?? 0) ^ 1;
  }

  #stamp(held: HeldBody, stamp: LogIndex): void {
    const later = Math.max(held.stamp, stamp) as LogIndex;
    this.#keep({ ...held, stamp: later, mark: restamped(held.mark, later) });
  }

  #keep(held: HeldBody): void {
    this.#held.set(keyText(held.key), held);
  }

  #drop(held: HeldBody): void {
    this.#held.delete(keyText(held.key));
    if (held.mark.kind === 'live') this.#wanted.set(keyText(held.key), { key: held.key, bytes: held.body.length });
  }

  #want(key: ChunkKey, bytes: number | undefined): void {
    if (bytes === undefined || this.#held.has(keyText(key))) this.#wanted.delete(keyText(key));
    else this.#wanted.set(keyText(key), { key, bytes });
  }

  #isIntact(held: HeldBody): boolean {
    return blocksMatch(held.body, held.blockCrcs);
  }

  #inPartition(partition: PartitionOf): HeldBody[] {
    return [...this.#held.values()].filter(({ key }) => isInPartition(key, partition));
  }

  #shardOf(live: Parameters<ShardOf>[0]): number | undefined {
    return this.#options.shardOf === undefined ? 0 : this.#options.shardOf(live);
  }

  #chunkBytes(): number {
    let bytes = 0;
    for (const { body } of this.#held.values()) bytes += body.length;
    return bytes;
  }

  #freeBytes(): number {
    return (this.#options.totalBytes ?? Number.MAX_SAFE_INTEGER) - this.#chunkBytes();
  }

  #mustBeOpen(): void {
    if (this.#condition === 'closed') throw new OffshoreError('store-closed');
  }
}

function isInPartition(key: ChunkKey, partition: PartitionOf): boolean {
  const { first, end } = slicesOf(partition.partition, partition.of);
  const slice = sliceOf(key.chunk);
  return key.classCode === partition.classCode && slice >= first && slice < end;
}

function compareKeys(left: ChunkKey, right: ChunkKey): number {
  if (left.classCode !== right.classCode) return left.classCode - right.classCode;
  if (left.chunk !== right.chunk) return left.chunk < right.chunk ? -1 : 1;
  return left.shard - right.shard;
}

function toInfo(held: HeldBody): ChunkInfo {
  const { key, body, blockCrcs, stamp, mark, verifiedMs } = held;
  return { key, bytes: body.length, blockCrcs, stamp, liveness: mark.kind, verifiedMs, ...(mark.kind === 'condemned' ? { condemnedAt: mark.at } : {}) };
}
