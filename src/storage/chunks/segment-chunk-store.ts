// A seeder's chunks on one disk: the facade over segments, index, writer and reader (DESIGN.md tells how they fit together).
// It acknowledges nothing before it is durable, hands out no byte that fails its checksum, and writes nothing after a failed write.

import { totalBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ChunkId, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { slicesOf, type ChunkKey, type Sha256 } from '../../model/chunk.ts';
import type { FeedPage, InventoryReport } from '../../model/feed.ts';
import { digestSalt } from '../../model/inventory-digest.ts';
import { type DiskKey, mustFindKey } from '../encryption/cipher.ts';
import type { FileIo } from '../file-io.ts';
import type { OpenKv } from '../kv/kv.ts';
import { ChunkIndex, type HeldChunk } from './chunk-index.ts';
import { ChunkReads } from './chunk-reads.ts';
import type { ChunkInfo, ChunkStore, ChunkToStore, DeletionReason, PartitionRef, PutRoom, QuarantineOrders, ScrubStep, ShardOf, StoreCondition, StoreSpace, StoreTally, WholeListing } from './chunk-store.ts';
import { dropTask, needsVerifying, putTask, quarantineTask, touchTask } from './chunk-tasks.ts';
import { Compactor } from './compactor.ts';
import { chunkKeyBytes } from './core/chunk-key-codec.ts';
import { familyRange, slicesRange } from './core/index-codec.ts';
import { blocksOf } from './core/record-format.ts';
import { floorBytesFor, offeredSpace, segmentBytesFor } from './core/segment-plan.ts';
import { BodyCodec } from './encoding/body-codec.ts';
import { StoreFormat } from './encoding/store-format.ts';
import { Eraser } from './eraser.ts';
import { IndexFolder } from './index-folder.ts';
import { inventoryOf } from './inventory-report.ts';
import { applyListings, dropWanted, followFeed } from './liveness.ts';
import { Quarantine } from './quarantine.ts';
import { recover, type RecoveryReport } from './recovery.ts';
import { SegmentPool } from './segment-pool.ts';
import { SegmentReader } from './segment-reader.ts';
import { SegmentScrubber } from './segment-scrubber.ts';
import { SegmentWriter } from './segment-writer.ts';
import { claimFolder, tagOf, type StoreIdentity } from './store-identity.ts';

export interface SegmentChunkStoreOptions extends StoreIdentity {
  readonly folder: string;
  /** Chosen by the size of the disk when absent. */
  readonly segmentBytes?: number;
  /** Bytes of the disk left to others; chosen by its size when absent. */
  readonly floorBytes?: number;
  /** Bytes to use at most; the whole disk when absent. */
  readonly capacityBytes?: number;
  readonly shardOf?: ShardOf;
  /** Of an encrypted store. */
  readonly keys?: readonly DiskKey[];
}

export interface SegmentChunkStoreDeps {
  readonly io: FileIo;
  readonly clock: Clock;
  readonly sha256: Sha256;
  /** Opens the index, guarded: `state-damaged` makes it be rebuilt from the segments. */
  readonly openIndex: OpenKv;
}

interface Parts {
  readonly index: ChunkIndex;
  readonly pool: SegmentPool;
  readonly reader: SegmentReader;
  readonly writer: SegmentWriter;
  readonly compactor: Compactor;
  readonly reads: ChunkReads;
  readonly scrubber: SegmentScrubber;
  readonly quarantine: Quarantine;
  readonly codec: BodyCodec;
  readonly format: StoreFormat;
}

const usualOrders: QuarantineOrders = { quarantineMs: limits.quarantineMs, purgeThrough: 0 as LogIndex };

export async function openSegmentChunkStore(options: SegmentChunkStoreOptions, deps: SegmentChunkStoreDeps): Promise<SegmentChunkStore> {
  const { folder } = options;
  const { io, clock } = deps;
  const version = await claimFolder(folder, options, io);
  const { keys = [] } = options;
  const codec = new BodyCodec({ key: version.key && mustFindKey(keys, { id: version.key.id, what: folder }), compresses: false }, keys);
  const keyGeneration = version.key?.generation ?? 0;
  const { capacityBytes } = options;
  const capacity = capacityBytes === undefined ? {} : { capacityBytes };
  const disk = offeredSpace(await io.space(folder), { ...capacity, takenBytes: 0 });
  const tag = tagOf(options);
  const segmentBytes = options.segmentBytes ?? segmentBytesFor(disk.totalBytes);
  const indexFolder = new IndexFolder({ folder }, deps);
  const salt = digestSalt(options.cluster);
  const opened = await indexFolder.open((kv) => ChunkIndex.open(kv, { salt, sha256: deps.sha256 }));
  const { index } = opened;
  const reader = new SegmentReader({ folder }, { io, codec });
  const found = await recover({ folder, tag, segmentBytes }, { io, reader, index }, opened.state);
  await index.beginHashing(clock.wallMs());
  if (opened.state === 'new') {
    await index.declareComplete();
    await indexFolder.settle();
  }
  const pool = new SegmentPool({ folder, segmentBytes, floorBytes: options.floorBytes ?? floorBytesFor(disk.totalBytes), tag, ...capacity }, { ...found.files, generation: Math.max(found.files.generation, keyGeneration) }, { io });
  await pool.refresh();
  const writer = new SegmentWriter({ folder, tag }, { io, index, pool, condemnIndex: () => indexFolder.condemn() });
  // A new record would raise the generation of a stale segment, which would then never be rewritten.
  if (found.active !== undefined && (index.segments.get(found.active.slot)?.generation ?? 0) >= keyGeneration) await writer.resume(found.active);
  const format = new StoreFormat({ store: options, version }, { io, codec, index, pool, writer });
  const compactor = new Compactor({ tag }, { index, pool, reader, writer, codec, format, clock });
  const reads = new ChunkReads({ index, reader, writer, clock, sha256: deps.sha256 });
  const scrubber = new SegmentScrubber({ tag }, { index, reader, reads, writer, compactor });
  const store = new SegmentChunkStore({ ...options, segmentBytes }, { clock }, { index, pool, reader, writer, compactor, reads, scrubber, codec, format, quarantine: new Quarantine(index, { eraser: new Eraser({ folder }, { io }) }) }, found.report);
  await store.start();
  return store;
}

export class SegmentChunkStore implements ChunkStore {
  /** What start-up found; for the log. */
  readonly recovered: RecoveryReport;
  readonly #options: SegmentChunkStoreOptions & { readonly segmentBytes: number };
  readonly #clock: Clock;
  readonly #parts: Parts;

  constructor(options: SegmentChunkStoreOptions & { readonly segmentBytes: number }, deps: { readonly clock: Clock }, parts: Parts, recovered: RecoveryReport) {
    this.#options = options;
    this.#clock = deps.clock;
    this.#parts = parts;
    this.recovered = recovered;
  }

  get format(): StoreFormat {
    return this.#parts.format;
  }

  /** Once, before it serves. */
  async start(): Promise<void> {
    const { writer, compactor } = this.#parts;
    await compactor.recycleEmpty();
    const { damaged } = this.recovered;
    for (let at = 0; at < damaged.length; at += limits.indexBatchRows) {
      await writer.submit(dropTask(damaged.slice(at, at + limits.indexBatchRows))).catch((error: unknown) => {
        // Only a rebuilt index would miss this record; a full store starts all the same.
        if (!isOffshoreError(error, 'disk-full')) throw error;
      });
    }
    writer.stockUp();
  }

  async put(chunks: readonly ChunkToStore[], room: PutRoom = 'ordinary'): Promise<void> {
    for (const chunk of chunks) this.#mustBeStorable(chunk);
    const { codec, writer } = this.#parts;
    const compressed: (readonly Uint8Array[] | undefined)[] = [];
    if (codec.format.compresses) for (const chunk of chunks) compressed.push(await codec.compress(chunk));
    const wallMs = this.#clock.wallMs();
    writer.mustHaveRoom(chunks.reduce((sum, { parts }) => sum + totalBytes(parts) + chunkKeyBytes * 8, 0));
    await Promise.all(chunks.map((chunk, at) => {
      const body = codec.prepare(chunk, compressed[at]);
      return writer.submit(putTask(this.#parts, chunk, { body, wallMs, room })).then(body.release);
    }));
  }

  async touch(keys: readonly ChunkKey[], stamp: LogIndex): Promise<readonly boolean[]> {
    if (keys.length > limits.touchChunksMax) throw new OffshoreError('bad-request', { chunks: keys.length, max: limits.touchChunksMax });
    const { index, writer, reads } = this.#parts;
    writer.mustBeOpen();
    const wallMs = this.#clock.wallMs();
    const rows = await index.getMany(keys);
    const doubtful = keys.flatMap((key, i) => {
      const row = rows[i];
      return row !== undefined && needsVerifying(row, wallMs) ? [{ key, row }] : [];
    });
    const verified = await reads.verifyAll(doubtful);
    return writer.submit(touchTask(index, { keys, stamp, verified, wallMs }));
  }

  lookup(key: ChunkKey): ChunkInfo | undefined {
    const row = this.#parts.index.get(key);
    return row === undefined ? undefined : this.#toInfo({ key, row });
  }

  read(key: ChunkKey, range?: { readonly start: number; readonly end: number }): Promise<Uint8Array> {
    return this.#parts.reads.read(key, range);
  }

  readPages(key: ChunkKey, range: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    return this.#parts.reads.readPages(key, range);
  }

  readUnchecked(key: ChunkKey, range: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    return this.#parts.reads.readUnchecked(key, range);
  }

  async verify(key: ChunkKey): Promise<'intact' | 'damaged' | 'missing'> {
    const { index, reads, writer } = this.#parts;
    const found = await reads.verify(key);
    // A first verification is written at once: notes wait for the next upkeep, and are dropped when there are many.
    if (found === 'intact' && index.get(key)?.verifiedMs === 0 && writer.state === 'open') await writer.alone(0, () => reads.writeNotes());
    return found;
  }

  scrub(place: string | undefined): Promise<ScrubStep> {
    return this.#parts.scrubber.step(place);
  }

  cursor(): LogIndex {
    return this.#parts.index.cursor;
  }

  follow(page: FeedPage): Promise<void> {
    const { index, writer } = this.#parts;
    return writer.alone(page.events.length * chunkKeyBytes * 4, () => followFeed(index, page, this.#shardOf));
  }

  relist(listings: readonly WholeListing[]): Promise<void> {
    const { index, writer } = this.#parts;
    return writer.alone(0, () => applyListings(index, listings, this.#shardOf));
  }

  wanted(after: ChunkKey | undefined, limit: number, partition?: PartitionRef & { readonly of: number }): Promise<readonly (ChunkKey & { readonly bytes: number })[]> {
    const range = partition === undefined ? familyRange('wanted') : slicesRange('wanted', { classCode: partition.classCode, ...slicesOf(partition.partition, partition.of) });
    return this.#parts.index.wantedPage(range, after, limit);
  }

  async inventory(partitions: readonly (PartitionRef & { readonly of: number; readonly shard?: number })[]): Promise<readonly InventoryReport[]> {
    return partitions.map((partition) => inventoryOf(this.#parts.index, partition));
  }

  version(): number {
    return this.#parts.index.version;
  }

  forgetWanted(partition: PartitionRef & { readonly of: number }): Promise<void> {
    const { index, writer } = this.#parts;
    return writer.alone(0, () => dropWanted(index, partition));
  }

  async held(partition: PartitionRef & { readonly of: number }, after: ChunkId | undefined, limit: number): Promise<readonly ChunkInfo[]> {
    const { index } = this.#parts;
    const { classCode } = partition;
    const range = slicesRange('chunk', { classCode, ...slicesOf(partition.partition, partition.of) });
    // Pages end between chunks: all shards of `after` were in the page before.
    const page = await index.heldPage(range, after === undefined ? undefined : { classCode, chunk: after, shard: 255 }, limit);
    return page.filter(({ key, row }) => !index.isLost(key, row)).map(this.#toInfo);
  }

  async marked(liveness: 'fresh' | 'condemned', after: ChunkKey | undefined, limit: number): Promise<readonly ChunkInfo[]> {
    const { index } = this.#parts;
    return (await index.markedPage(liveness, after, limit)).filter(({ key, row }) => !index.isLost(key, row)).map(this.#toInfo);
  }

  async quarantine(keys: readonly ChunkKey[], decidedAt: LogIndex, why: DeletionReason = 'released'): Promise<readonly boolean[]> {
    if (keys.length > limits.touchChunksMax) throw new OffshoreError('bad-request', { chunks: keys.length, max: limits.touchChunksMax });
    const { writer, quarantine } = this.#parts;
    const went = await writer.submit(quarantineTask({ keys, decidedAt, why, wallMs: why === 'abandoned' ? 0 : this.#clock.wallMs() }));
    quarantine.took(decidedAt);
    return went;
  }

  async maintain(orders: QuarantineOrders = usualOrders): Promise<'worked' | 'idle'> {
    const { pool, writer, compactor, reads, quarantine } = this.#parts;
    if (writer.state !== 'open') return 'idle';
    const wallMs = this.#clock.wallMs();
    // Deleted chunks must not keep a stale segment on the disk.
    const pressure = this.condition() === 'full' || this.format.staleSegments().some(({ heldBytes, quarantinedBytes }) => heldBytes === 0 && quarantinedBytes > 0) ? 'full' : 'none';
    const emptied = await writer.alone(0, async () => {
      await reads.writeNotes();
      return quarantine.empty({ wallMs, orders, pressure, activeSlot: writer.activeSlot });
    });
    const recycled = await compactor.recycleEmpty();
    const compacted = await compactor.step();
    await writer.alone(0, () => pool.shrink());
    writer.stockUp();
    return emptied > 0 || recycled > 0 || compacted ? 'worked' : 'idle';
  }

  tally(): StoreTally {
    const { index } = this.#parts;
    const quarantinedBytes = [...index.segments.values()].reduce((sum, segment) => sum + segment.quarantinedBytes, 0);
    return { fresh: index.slices.count('fresh'), condemned: index.slices.count('condemned'), quarantinedChunks: index.quarantinedChunks, quarantinedBytes };
  }

  async space(): Promise<StoreSpace> {
    const { index, pool, writer } = this.#parts;
    await pool.refresh();
    const { chunks, bytes } = index.slices.totals();
    const deadBytes = [...index.segments.values()].reduce((sum, { tail, heldBytes }) => sum + Math.max(0, tail - heldBytes), 0);
    const savedBytes = [...index.segments.values()].reduce((rest, { heldBytes }) => rest - heldBytes, bytes);
    return { deadBytes, ...(savedBytes > 0 && { savedBytes }), totalBytes: pool.diskBytes, freeBytes: pool.spareBytes + (pool.putsAllowed ? writer.roomBytes : 0), chunkBytes: bytes, chunks };
  }

  condition(): StoreCondition {
    const { pool, writer } = this.#parts;
    if (writer.state !== 'open') return 'closed';
    const roomForAny = writer.roomBytes >= limits.chunkBytesMax + limits.blockBytes || pool.spareBytes > 0;
    return pool.putsAllowed && roomForAny ? 'open' : 'full';
  }

  async close(): Promise<void> {
    const { index, reader, writer } = this.#parts;
    // A store that is closed for writes, or fails now, follows those entries again at its next start.
    const saved = (async () => writer.alone(0, () => index.save()))().catch(() => undefined);
    await Promise.all([saved, writer.close()]);
    await reader.close();
    await index.close();
  }

  /** Few callers need the checksums, so they are decrypted on demand. */
  readonly #toInfo = (chunk: HeldChunk): ChunkInfo =>
    chunk.row.encoding?.cipher === undefined ? toInfo(chunk) : Object.defineProperty(toInfo(chunk), 'blockCrcs', { get: () => this.#parts.codec.plainCrcs(chunk.row) });

  readonly #shardOf: ShardOf = (live) => (this.#options.shardOf === undefined ? 0 : this.#options.shardOf(live));

  #mustBeStorable(chunk: ChunkToStore): void {
    const bytes = totalBytes(chunk.parts);
    const bytesMax = Math.min(limits.chunkBytesMax, Math.floor(this.#options.segmentBytes / 2));
    if (bytes > bytesMax || chunk.blockCrcs.length !== blocksOf(bytes)) throw new OffshoreError('bad-request', { chunk: chunk.key.chunk, bytes });
  }
}

function toInfo({ key, row }: HeldChunk): ChunkInfo {
  const { bytes, blockCrcs, stamp, mark, verifiedMs, checksummedMs } = row;
  return { key, bytes, blockCrcs, stamp, liveness: mark.kind, verifiedMs, ...(checksummedMs === undefined ? {} : { checksummedMs }), ...(mark.kind === 'condemned' ? { condemnedAt: mark.at } : {}) };
}
