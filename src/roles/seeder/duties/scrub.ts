// Duty: everything that is held is read once in the time that the cluster says, in one stretch a day so that a disk can spin down, and at once when somebody asked for it
// (docs/repair.md, "Scrubbing"). Bytes that turn out wrong are dropped by the store, so that repair brings them again; nothing here deletes.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import type { JobId } from '../../../base/ids.ts';
import { day, limits } from '../../../base/limits.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Metrics } from '../../../observe/metrics.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import type { Pace } from '../pace.ts';
import { newPass, readScrubState, type ScrubPass, type ScrubState, writeScrubState } from '../scrub-ledger.ts';
import type { Upkeep } from '../upkeep.ts';

export interface ScrubberDeps {
  readonly store: Pick<ChunkStore, 'scrub' | 'space' | 'condition'>;
  readonly files: FileIo;
  readonly upkeep: Upkeep;
  readonly pace: Pace;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
}

/** Steps that follow each other closely. Once it is over, data that arrives does not prolong it: that was hashed on arrival. */
interface Stretch {
  readonly beganMs: number;
  bytes: number;
  isOver: boolean;
}

export class Scrubber {
  readonly #path: string;
  readonly #deps: ScrubberDeps;
  #state: ScrubState | undefined;
  #stretch: Stretch | undefined;
  /** The rest after the last step lasts until then. */
  #restedMs = 0;
  #notedMs = 0;

  constructor(options: { readonly path: string }, deps: ScrubberDeps) {
    this.#path = options.path;
    this.#deps = deps;
  }

  /** Reads as much as is due now; a round ends with the pass at the latest. Answers when more is due, if it knows. */
  async round(signal: AbortSignal): Promise<number | undefined> {
    const { store, clock } = this.#deps;
    while (store.condition() !== 'closed') {
      const state = this.#obey(this.#state ?? await readScrubState(this.#path, this.#deps.files));
      this.#report(state);
      const waitMs = await this.#dueMs(state) - clock.monotonicMs();
      if (waitMs > limits.dutyRestMs) return waitMs;
      if (waitMs > 0) await sleep(waitMs, clock, signal);
      if ((await this.#step(state)) === 'ended') return 0;
    }
    return undefined;
  }

  /** A job that was not done here yet begins a pass of its own. One that waits, or was cancelled, leaves it to the steady pace. */
  #obey(state: ScrubState): ScrubState {
    const { scrubJob } = this.#deps.upkeep.orders;
    const isNew = scrubJob !== undefined && scrubJob !== state.pass.job && scrubJob !== state.finished?.job;
    this.#state = isNew ? { ...state, pass: { ...newPass, job: scrubJob } } : state;
    if (isNew) this.#restedMs = 0;
    return this.#state;
  }

  /** When the next step is due. A stretch that read more than its share is followed by a longer pause. */
  async #dueMs({ pass }: ScrubState): Promise<number> {
    const stretch = this.#stretch;
    if (this.#isOrdered(pass) || stretch?.isOver !== true) return this.#restedMs;
    return Math.max(this.#restedMs, stretch.beganMs + Math.max(this.#periodMs, await this.#worthMs(stretch)));
  }

  #isOrdered({ job }: ScrubPass): boolean {
    return job !== undefined && job === this.#deps.upkeep.orders.scrubJob;
  }

  get #periodMs(): number {
    return Math.min(day, this.#deps.upkeep.orders.scrubMs / limits.scrubStretchesMin);
  }

  /** The part of `scrubMs` that a stretch has covered, by what is held now. */
  async #worthMs({ bytes }: Stretch): Promise<number> {
    const { chunkBytes } = await this.#deps.store.space();
    return this.#deps.upkeep.orders.scrubMs * Math.min(1, bytes / Math.max(1, chunkBytes));
  }

  async #step(state: ScrubState): Promise<'more' | 'ended'> {
    const { store, pace, clock, log, metrics } = this.#deps;
    const isOrdered = this.#isOrdered(state.pass);
    const stretch = this.#stretch?.isOver === false ? this.#stretch : { beganMs: clock.monotonicMs(), bytes: 0, isOver: false };
    this.#stretch = stretch;
    const endStep = pace.beginStep();
    const { next, chunks, bytes, damaged, brokenRecords } = await store.scrub(state.pass.place);
    const isIdle = next === undefined && state.pass.job === undefined && state.pass.chunks + chunks === 0;
    this.#restedMs = clock.monotonicMs() + (isIdle ? limits.scrubNoteMs : endStep());
    // A job is no part of the steady pace, which goes on a period after it.
    if (!isOrdered) stretch.bytes += bytes;
    stretch.isOver = isOrdered || isIdle || await this.#worthMs(stretch) >= this.#periodMs;
    for (const { chunk } of damaged) log.warn('chunk.corrupt', { chunk });
    if (brokenRecords > 0) log.warn('store.records-damaged', { records: brokenRecords });
    metrics.count('offshore_chunks_scrubbed_total', {}, chunks);
    metrics.count('offshore_chunks_damaged_total', {}, damaged.length + brokenRecords);
    const pass = { ...state.pass, place: next, chunks: state.pass.chunks + chunks, damaged: state.pass.damaged + damaged.length + brokenRecords };
    if (isIdle) return 'ended';
    if (next === undefined) log.info('scrub.finished', { job: pass.job, chunks: pass.chunks, damaged: pass.damaged });
    this.#state = next !== undefined ? { ...state, pass } : { pass: newPass, finished: pass.job === undefined ? state.finished : pass };
    if (next === undefined || (stretch.isOver && !isOrdered) || clock.monotonicMs() - this.#notedMs >= limits.scrubNoteMs) await this.#note(this.#state);
    this.#report(this.#state);
    return next === undefined ? 'ended' : 'more';
  }

  async #note(state: ScrubState): Promise<void> {
    await writeScrubState(this.#path, state, this.#deps.files);
    this.#notedMs = this.#deps.clock.monotonicMs();
  }

  /** Of a job that is still asked for the numbers of its own pass, also when another one goes on here already. */
  #report({ pass, finished }: ScrubState): void {
    const { scrubJob } = this.#deps.upkeep.orders;
    const isDone = scrubJob !== undefined && scrubJob === finished?.job;
    const { chunks, damaged } = isDone ? finished : pass;
    const job: JobId | undefined = pass.job ?? finished?.job;
    this.#deps.upkeep.tell({
      scrubbedChunks: chunks, damagedChunks: damaged, ...(job === undefined ? {} : { scrubJob: job }),
      scrub: isDone ? 'job-done' : scrubJob !== undefined && scrubJob === pass.job ? 'job' : 'steady',
    });
  }
}
