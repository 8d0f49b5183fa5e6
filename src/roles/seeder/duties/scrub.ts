// Duty: everything that is held is read once in the time that the cluster says, evenly, and at once when somebody asked for it
// (docs/repair.md, "Rot"). Bytes that turn out wrong are dropped by the store, so that repair brings them again; nothing here deletes.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import type { JobId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Metrics } from '../../../observe/metrics.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import type { Pace } from '../pace.ts';
import { newPass, readScrubState, type ScrubState, writeScrubState } from '../scrub-ledger.ts';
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

/** The step before: when it ended, what it read, and how long to rest after it whatever the pace. */
interface LastStep {
  readonly endMs: number;
  readonly bytes: number;
  readonly restMs: number;
  /** The store was empty. What has arrived since was hashed on arrival, so there is no hurry. */
  readonly isIdle: boolean;
}

const noStep: LastStep = { endMs: 0, bytes: 0, restMs: 0, isIdle: false };

export class Scrubber {
  readonly #path: string;
  readonly #deps: ScrubberDeps;
  #state: ScrubState | undefined;
  #last = noStep;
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
      const waitMs = this.#last.endMs + await this.#restMs(state) - clock.monotonicMs();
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
    if (isNew) this.#last = noStep;
    return this.#state;
  }

  /** So that all steps together take `scrubMs`, by what is held now; what a job asked for only leaves room for others. */
  async #restMs({ pass }: ScrubState): Promise<number> {
    const { scrubJob, scrubMs } = this.#deps.upkeep.orders;
    if (scrubJob !== undefined && scrubJob === pass.job) return this.#last.restMs;
    if (this.#last.isIdle) return Math.max(this.#last.restMs, scrubMs * limits.scrubIdleShare);
    const { chunkBytes } = await this.#deps.store.space();
    return Math.max(this.#last.restMs, scrubMs * Math.min(1, this.#last.bytes / Math.max(1, chunkBytes)));
  }

  async #step(state: ScrubState): Promise<'more' | 'ended'> {
    const { store, pace, clock, log, metrics } = this.#deps;
    const endStep = pace.beginStep();
    const { next, chunks, bytes, damaged, brokenRecords } = await store.scrub(state.pass.place);
    const isIdle = next === undefined && state.pass.job === undefined && state.pass.chunks + chunks === 0;
    this.#last = { endMs: clock.monotonicMs(), bytes, restMs: isIdle ? limits.scrubNoteMs : endStep(), isIdle };
    for (const { chunk } of damaged) log.warn('chunk.corrupt', { chunk });
    if (brokenRecords > 0) log.warn('store.records-damaged', { records: brokenRecords });
    metrics.count('offshore_chunks_scrubbed_total', {}, chunks);
    metrics.count('offshore_chunks_damaged_total', {}, damaged.length + brokenRecords);
    const pass = { ...state.pass, place: next, chunks: state.pass.chunks + chunks, damaged: state.pass.damaged + damaged.length + brokenRecords };
    if (isIdle) return 'ended';
    if (next === undefined) log.info('scrub.finished', { job: pass.job, chunks: pass.chunks, damaged: pass.damaged });
    this.#state = next !== undefined ? { ...state, pass } : { pass: newPass, finished: pass.job === undefined ? state.finished : pass };
    if (next === undefined || clock.monotonicMs() - this.#notedMs >= limits.scrubNoteMs) await this.#note(this.#state);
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
