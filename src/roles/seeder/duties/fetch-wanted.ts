// Duty: a live chunk that this seeder should hold and does not is fetched from another copy, verified, stored and read back
// (docs/ARCHITECTURE.md, "Inventory"). That is how a write that reached only `min` seeders becomes whole, how a returning seeder catches up, and how the
// copies of a lost one are made again: in steps with rests between them, except for what would not survive a further loss.

import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { forEachLimit } from '../../../async/for-each-limit.ts';
import { sleep } from '../../../async/sleep.ts';
import type { ChunkKey } from '../../../model/chunk.ts';
import { type Layout, listsOf } from '../../../model/layout.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import type { ChunkSource, FoundChunk } from '../chunk-source.ts';
import { type LayoutView, shardIn } from '../layout-view.ts';
import type { Pace } from '../pace.ts';
import type { Upkeep } from '../upkeep.ts';
import { type Wanted, WantedQueue } from './wanted-queue.ts';

export interface FetcherDeps {
  readonly store: ChunkStore;
  readonly layout: LayoutView;
  readonly source: Pick<ChunkSource, 'find'>;
  readonly upkeep: Upkeep;
  readonly pace: Pace;
  readonly clock: Clock;
  readonly log: Logger;
}

export class WantedFetcher {
  readonly #self: () => SeederId;
  readonly #deps: FetcherDeps;
  readonly #queue: WantedQueue;
  /** Until then only chunks are fetched that must not wait. */
  #restUntilMs = 0;
  /** Until then nothing is: the disk had no room. */
  #fullUntilMs = 0;
  /** After a restore, every chunk is missing. Further failures are logged at debug level until then. */
  #quietUntilMs = 0;

  constructor(options: { readonly self: () => SeederId }, deps: FetcherDeps) {
    this.#self = options.self;
    this.#deps = deps;
    this.#queue = new WantedQueue(options, deps);
  }

  /** Fetches until nothing is due or a longer rest begins; answers how many chunks came. Throws what the store throws: without it nothing more can come. */
  async round(signal: AbortSignal): Promise<number> {
    const { store, upkeep, pace, clock } = this.#deps;
    let fetched = 0;
    while (store.condition() === 'open' && clock.monotonicMs() >= this.#fullUntilMs) {
      // A pass may take long: the layout of its beginning is not the layout of its end.
      const layout = this.#deps.layout.current();
      if (layout === undefined) break;
      const counts = await this.#queue.look(layout, signal);
      if (counts !== undefined) upkeep.tell({ wantedChunks: counts.chunks, wantedBytes: counts.bytes });
      const left = this.#queue.lossesLeft(layout);
      if (left === undefined || (left > 0 && !(await this.#isRested(signal)))) break;
      const endStep = pace.beginStep();
      const step = await this.#fetchStep(await this.#queue.next(layout), layout, endStep, signal);
      fetched += step.fetched;
      this.#restUntilMs = Math.max(this.#restUntilMs, clock.monotonicMs() + step.restMs);
    }
    return fetched;
  }

  hurry(wanted: Pick<ChunkKey, 'classCode' | 'chunk'>): void {
    this.#queue.hurry(wanted);
  }

  /** Waits for the end of a short rest. A longer one is for the next rounds, which look first whether something has become urgent. */
  async #isRested(signal: AbortSignal): Promise<boolean> {
    const restMs = this.#restUntilMs - this.#deps.clock.monotonicMs();
    if (restMs > limits.dutyRestMs) return false;
    if (restMs > 0) await sleep(restMs, this.#deps.clock, signal);
    return true;
  }

  /** The rest is for what moved: whoever waited for answers that never came was in nobody's way. */
  async #fetchStep(step: readonly Wanted[], layout: Layout, endStep: (waitedMs: number) => number, signal: AbortSignal): Promise<{ readonly fetched: number; readonly restMs: number }> {
    const { upkeep, clock, log } = this.#deps;
    let fetched = 0;
    let restMs = 0;
    let waitedMs = 0;
    let countedMs = clock.monotonicMs();
    try {
      await forEachLimit(step, limits.fetchesInFlight, async (wanted, each) => {
        const found = await this.#fetch(wanted, layout, each);
        if (found === undefined) return this.#queue.postpone(wanted);
        fetched += 1;
        // Several come at once: while another one moved, nobody waited.
        waitedMs += Math.max(0, found.askedMs - countedMs);
        countedMs = clock.monotonicMs();
        restMs = endStep(waitedMs);
        const { fetchedChunks, fetchedBytes } = upkeep.report;
        upkeep.tell({ fetchedChunks: fetchedChunks + 1, fetchedBytes: fetchedBytes + wanted.bytes });
      }, signal);
    } catch (error) {
      if (!isOffshoreError(error, 'disk-full')) throw error;
      // Asking others for what cannot be stored would only keep them busy.
      log.warn('chunk.fetch-failed', errorFields(error));
      this.#fullUntilMs = clock.monotonicMs() + limits.fetchRestMsMax;
    }
    return { fetched, restMs };
  }

  /** What is stored now; undefined when no copy could be read. Throws what the store throws: without it nothing more can come. */
  async #fetch(wanted: Wanted, layout: Layout, signal: AbortSignal): Promise<FoundChunk | undefined> {
    const { store, source, clock, log } = this.#deps;
    // A relay brought it meanwhile, or another seeder is to hold it; then it is not wanted any more.
    if (store.lookup(wanted) !== undefined || !this.#isToHold(wanted)) return undefined;
    const startMs = clock.monotonicMs();
    let found: FoundChunk;
    try {
      found = await source.find(wanted, layout, signal);
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      const isRepeated = (error.code === 'chunk-missing' || error.code === 'chunk-unreachable') && startMs < this.#quietUntilMs;
      if (!isRepeated) this.#quietUntilMs = startMs + limits.fetchRestMsMax;
      log[isRepeated ? 'debug' : 'warn']('chunk.fetch-failed', { chunk: wanted.chunk, ...errorFields(error) });
      return undefined;
    }
    // That may have taken long. What is stored after a list settled without this seeder would stay: it was released before.
    if (!this.#isToHold(wanted)) return undefined;
    // The cursor is an index at which the feed said live: a stamp that no earlier condemnation can override.
    await store.put([{ key: wanted, parts: [found.bytes], blockCrcs: found.blockCrcs, stamp: store.cursor() }]);
    if (!(await this.#isStored(wanted))) return undefined;
    log.info('chunk.fetched', { chunk: wanted.chunk, from: found.from, bytes: found.bytes.length, ms: Math.round(clock.monotonicMs() - startMs) });
    return found;
  }

  /** By its place alone: of a shard that was damaged only its own length is known. */
  #isToHold(wanted: Wanted): boolean {
    const layout = this.#deps.layout.current();
    const lists = layout === undefined ? undefined : listsOf(layout, wanted.classCode, wanted.chunk);
    return lists !== undefined && shardIn(lists, this.#self(), wanted.classCode) === wanted.shard;
  }

  /** Read back, which compares it with the checksums it was stored with: what this disk garbles at once is no copy. */
  async #isStored(wanted: Wanted): Promise<boolean> {
    try {
      await this.#deps.store.read(wanted);
      return true;
    } catch (error) {
      if (!isOffshoreError(error, 'chunk-corrupt') && !isOffshoreError(error, 'chunk-missing')) throw error;
      this.#deps.log.warn('chunk.fetch-failed', { chunk: wanted.chunk, ...errorFields(error) });
      return false;
    }
  }
}
