// Reads one chunk from the best copy that gives the right bytes, or from the first shards that do. What it returns has been compared with the chunk's id;
// it never says that a chunk is gone before it has asked every seeder of a fresh layout.

import type { SharedRanges } from '../shared/shared-ranges.ts';
import type { ChunkPart } from '../../model/chunk-parts.ts';
import { unlessStalled, within } from '../../async/deadline.ts';
import { progressOf } from '../../async/progress.ts';
import { retry, type Attempt, type RetryOptions } from '../../async/retry.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import { listsOf, type Layout, readersOf, type SeederInfo } from '../../model/layout.ts';
import { classCode, formatStorageClass, fromClassCode, type ErasureCode, isCut, parseStorageClass, slotsHolding } from '../../model/storage-class.ts';
import { askHedged } from '../wire/ask-hedged.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { ClientLog } from '../client-log.ts';
import { rankCopies, rankShards } from '../core/copy-rank.ts';
import { type ShardQuestion, shardQuestions } from '../../erasure/shard-order.ts';
import { joinVerified, type ShardSource } from '../../erasure/join-verified.ts';
import type { ByteSpan } from '../core/chunk-plan.ts';
import { PageReader } from './page-reader.ts';
import { readBlocksFromCopies, readBlocksFromShards } from './block-reader.ts';
import type { Doubts } from './doubts.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import type { SeederClient } from '../wire/seeder-client.ts';

/** A chunk as a manifest names it. */
export interface ChunkToRead {
  /** Its reader never changes the bytes or returns them to the pool, so they can be cached. */
  readonly isBundle?: true;
  readonly path: string;
  readonly storageClass: string;
  readonly chunk: ChunkId;
  readonly bytes: number;
}

export interface ChunkReaderDeps {
  readonly layouts: LayoutCache;
  readonly seeders: SeederClient;
  readonly doubts: Doubts;
  readonly hasher: ChunkHasher;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly log?: ClientLog;
  /** Of a client that serves many requests at once. */
  readonly ranges?: SharedRanges | undefined;
  /** Returns verified bytes in place of the seeders. */
  readonly source?: ((chunk: ChunkToRead, signal: AbortSignal) => Promise<Uint8Array>) | undefined;
}

/** What the tries for one chunk found. */
interface Tries {
  readonly seeders: Set<string>;
  others: number;
  wrong: number;
}

export class ChunkReader {
  readonly #zone: string | undefined;
  readonly #retry: RetryOptions;
  readonly #deps: ChunkReaderDeps;
  readonly pages: PageReader;

  constructor(options: { readonly zone?: string; readonly timeoutMs: number; readonly retries: number }, deps: ChunkReaderDeps) {
    this.#zone = options.zone;
    this.#retry = { attemptsMax: options.retries + 1, deadlineMs: options.timeoutMs, backoff: { baseMs: 100, capMs: 4000 } };
    this.#deps = deps;
    this.pages = new PageReader(options, { ...deps, best: ({ classCode: code, chunk, end }, layout) => this.copiesOf({ storageClass: formatStorageClass(fromClassCode(code)), chunk, bytes: end }, layout)[0] });
  }

  /** Verified bytes. Throws `chunk-unreachable` when no copy could be read, `chunk-corrupt` when every copy was wrong. */
  async read(chunk: ChunkToRead, signal: AbortSignal): Promise<Uint8Array> {
    if (this.#deps.source !== undefined) return this.#deps.source(chunk, signal);
    if (this.#deps.ranges !== undefined && chunk.bytes <= limits.bundledBytesMax) {
      const isRight = async (found: Uint8Array): Promise<boolean> => await this.#deps.hasher.name(found) === chunk.chunk;
      const quick = await this.readShared(chunk, { offset: 0, bytes: chunk.bytes }, isRight, signal);
      if (quick !== undefined) return quick;
    }
    const tries: Tries = { seeders: new Set(), others: 0, wrong: 0 };
    const { clock, rng } = this.#deps;
    try {
      return await retry((attempt) => this.#attempt(chunk, tries, attempt), this.#retry, { clock, rng }, signal);
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      const code = tries.wrong > 0 && tries.others === 0 ? 'chunk-corrupt' : 'chunk-unreachable';
      throw new OffshoreError(code, { path: chunk.path, chunk: chunk.chunk, seeders: [...tries.seeders] }, { cause: error });
    }
  }

  /** Whether the seeders can supply the chunk now. Unlike `read`, it does not wait for a copy to come back. */
  async canRead(chunk: ChunkToRead, signal: AbortSignal): Promise<boolean> {
    const tries: Tries = { seeders: new Set(), others: 0, wrong: 0 };
    // The second attempt uses a fresh layout.
    const options = { ...this.#retry, attemptsMax: 2, backoff: { baseMs: 1, capMs: 1 } };
    try {
      await retry((attempt) => this.#attempt(chunk, tries, attempt), options, this.#deps, signal);
      return true;
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      return false;
    }
  }

  /**
   * Whole blocks of a chunk, for which the checksums of their seeder vouch (`block-reader.ts`). Undefined when they do not come, are wrong, or are late: then the
   * whole chunk is needed.
   */
  async readBlocks(chunk: ChunkToRead, blocks: ByteSpan, signal: AbortSignal): Promise<Uint8Array | undefined> {
    if (this.#deps.source !== undefined) return undefined;
    const { layouts, seeders, clock } = this.#deps;
    const storageClass = parseStorageClass(chunk.storageClass);
    try {
      return await unlessStalled(signal, seeders.readHedges.lateMs(seeders.hedgeReadMs), clock, async (inner) => {
        if (storageClass?.kind === 'ec' && isCut(storageClass, chunk.bytes)) return readBlocksFromShards({ ...chunk, code: storageClass }, blocks, this.#deps, { signal, inner });
        return readBlocksFromCopies(chunk, blocks, this.copiesOf(chunk, layouts.peek() ?? (await layouts.current(inner))), this.#deps, inner);
      });
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      return undefined;
    }
  }

  /** A small part, in a call that it shares with other reads. Undefined when that does not give the right bytes. */
  async readShared(chunk: Omit<ChunkToRead, 'path'>, { offset, bytes }: ChunkPart, isRight: (found: Uint8Array) => Promise<boolean>, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { ranges, layouts, doubts } = this.#deps;
    const layout = layouts.peek();
    const parsed = parseStorageClass(chunk.storageClass);
    if (ranges === undefined || layout === undefined || (parsed?.kind === 'ec' && isCut(parsed, chunk.bytes))) return undefined;
    const [copy] = this.copiesOf(chunk, layout, ranges.preferred);
    const found = copy && await ranges.read(copy, chunk.storageClass, { chunk: chunk.chunk, offset, bytes }, signal);
    if (copy === undefined || found === undefined || await isRight(found)) return found;
    doubts.tell(copy, chunk);
    return undefined;
  }

  /** The seeders that may have a chunk, best first. */
  copiesOf(chunk: Omit<ChunkToRead, 'path'>, layout: Layout, preferred?: SeederInfo['id']): readonly SeederInfo[] {
    const parsed = parseStorageClass(chunk.storageClass);
    const lists = parsed === undefined ? undefined : listsOf(layout, classCode(parsed), chunk.chunk);
    if (parsed === undefined || lists === undefined) return [];
    const { seeders, clock } = this.#deps;
    const zone = this.#zone === undefined ? {} : { zone: this.#zone };
    return rankCopies(readersOf(layout, lists, slotsHolding(parsed, chunk.bytes)), { chunk: chunk.chunk, ...zone, nowMs: clock.monotonicMs(), healthOf: seeders.healthOf, readingFrom: seeders.readingFrom, localUrls: seeders.localUrls, preferred });
  }

  async #attempt(chunk: ChunkToRead, tries: Tries, attempt: Attempt): Promise<Uint8Array> {
    const layout = await this.#layoutFor(attempt);
    const storageClass = parseStorageClass(chunk.storageClass);
    if (storageClass?.kind === 'ec' && isCut(storageClass, chunk.bytes)) return this.#join({ ...chunk, code: storageClass }, layout, tries, attempt.signal);
    const copies = this.copiesOf(chunk, layout);
    if (copies.length === 0) throw new OffshoreError('chunk-missing', { chunk: chunk.chunk });
    const { seeders, clock } = this.#deps;
    const ask = (copy: SeederInfo, signal: AbortSignal): Promise<Uint8Array> => this.#fetch(copy, chunk, tries, signal);
    return askHedged(copies, ask, seeders.readHedging, { client: seeders, clock }, attempt.signal);
  }

  async #fetch(copy: SeederInfo, chunk: ChunkToRead, tries: Tries, signal: AbortSignal): Promise<Uint8Array> {
    return this.#tried(copy, chunk, tries, signal, async () => {
      const { seeders, hasher } = this.#deps;
      const { bytes, isVerified } = await seeders.get(copy, chunk, signal);
      if (isVerified) return bytes;
      // A hedge would not help with waiting for the hashing thread.
      const progress = progressOf(signal);
      if (progress !== undefined) progress.isReceived = true;
      const named = await hasher.nameOwned?.(bytes, chunk.chunk) ?? { chunk: await hasher.name(bytes), bytes };
      if (named.chunk === chunk.chunk) return named.bytes;
      seeders.blame(copy);
      throw new OffshoreError('chunk-corrupt', { chunk: chunk.chunk, node: copy.name });
    });
  }

  /** The K data shards, in parallel; parity only when one of these is missing, late or wrong. */
  async #join(chunk: ChunkToRead & { readonly code: ErasureCode }, layout: Layout, tries: Tries, signal: AbortSignal): Promise<Uint8Array> {
    const { code } = chunk;
    const { seeders, clock, hasher } = this.#deps;
    const lists = listsOf(layout, classCode(code), chunk.chunk);
    if (lists === undefined) throw new OffshoreError('chunk-missing', { chunk: chunk.chunk });
    const { first, further } = shardQuestions(layout, lists, code);
    const by = { nowMs: clock.monotonicMs(), healthOf: seeders.healthOf };
    const sources = [...rankShards(first, by), ...rankShards(further, by)].map((question) => this.#shardSource(question, chunk, tries, signal));
    return (await joinVerified({ chunk: chunk.chunk, code, sources, delayMs: seeders.hedgeReadMs, rates: seeders.readRates }, { hasher, clock }, signal)).bytes;
  }

  #shardSource({ seeder, shard }: ShardQuestion, chunk: ChunkToRead & { readonly code: ErasureCode }, tries: Tries, signal: AbortSignal): ShardSource {
    const { seeders, clock } = this.#deps;
    return {
      ...(shard === undefined ? {} : { shard }),
      node: seeder.id,
      ask: async (inner) => {
        const startedMs = clock.monotonicMs();
        try {
          return await this.#tried(seeder, chunk, tries, inner, () => seeders.getShard(seeder, chunk, shard, inner));
        } catch (error) {
          // As in `askHedged`: whoever was overtaken after this long is asked last for a while.
          if (inner.aborted && !signal.aborted && clock.monotonicMs() - startedMs >= limits.overtakenMsMin) seeders.blame(seeder);
          throw error;
        }
      },
      onWrong: () => {
        seeders.blame(seeder);
        this.#deps.doubts.tell(seeder, chunk);
        this.#noteWrong(seeder, chunk, tries);
      },
    };
  }

  /** Remembers of a question who was asked, and how it failed. */
  async #tried<T>(seeder: SeederInfo, chunk: ChunkToRead, tries: Tries, signal: AbortSignal, ask: () => Promise<T>): Promise<T> {
    tries.seeders.add(seeder.name);
    try {
      return await ask();
    } catch (error) {
      if (signal.aborted) throw error;
      if (isOffshoreError(error, 'chunk-corrupt') || isOffshoreError(error, 'chunk-missing')) this.#deps.doubts.tell(seeder, chunk);
      if (isOffshoreError(error, 'chunk-corrupt')) this.#noteWrong(seeder, chunk, tries);
      else tries.others += 1;
      throw error;
    }
  }

  #noteWrong(seeder: SeederInfo, chunk: ChunkToRead, tries: Tries): void {
    tries.wrong += 1;
    this.#deps.log?.warn('chunk.wrong-bytes', { chunk: chunk.chunk, seeder: seeder.name });
  }

  /** The known layout first, then a fresh one; without trackers the known one has to do. */
  async #layoutFor(attempt: Attempt): Promise<Layout> {
    const { layouts, clock } = this.#deps;
    const known = layouts.peek();
    if (known === undefined) return layouts.refresh(attempt.signal);
    if (attempt.number === 1) return known;
    try {
      return await within(attempt.signal, limits.layoutPatienceMs, clock, (signal) => layouts.refresh(signal));
    } catch (error) {
      if (!isOffshoreError(error) || attempt.signal.aborted) throw error;
      return known;
    }
  }
}
