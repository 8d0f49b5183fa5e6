// The concurrent requests of a hedge or a gather. It decides which of them are slow, and drops a surplus request that
// only takes bandwidth from the others (docs/decisions/0322). It never drops a slow one, which costs nothing.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { notNeeded } from './abort.ts';
import { Canceller } from './canceller.ts';
import type { NodeRates } from './node-rates.ts';
import { Progress, progressOf } from './progress.ts';

export interface RaceOptions {
  /** A request is slow when nothing has moved for this long. */
  readonly delayMs: number;
  /** With this, a request that moves is slow too, unless it keeps up with other nodes. */
  readonly peers?: { readonly rates: NodeRates; readonly nodeOf: (alternative: number) => unknown } | undefined;
}

export interface Runner {
  readonly alternative: number;
  readonly canceller: Canceller;
  readonly progress: Progress;
}

export class Race {
  readonly #options: RaceOptions;
  readonly #clock: Clock;
  readonly #parent: Progress | undefined;
  readonly #alternatives: number;
  readonly #running = new Set<Runner>();
  #started = 0;
  /** Dropped alternatives may run again, after all others. */
  #dropped: number[] | undefined;

  constructor(alternatives: number, options: RaceOptions, clock: Clock, signal: AbortSignal) {
    this.#alternatives = alternatives;
    this.#options = options;
    this.#clock = clock;
    this.#parent = progressOf(signal);
  }

  get running(): number {
    return this.#running.size;
  }

  get hasNext(): boolean {
    return this.#started < this.#alternatives || this.#dropped?.[0] !== undefined;
  }

  /** Requires `hasNext`. */
  startNext(): Runner {
    const alternative = this.#started < this.#alternatives ? this.#started++ : (this.#dropped?.shift() as number);
    const progress = new Progress(this.#clock.monotonicMs(), this.#parent);
    const runner = { alternative, canceller: new Canceller(progress), progress };
    this.#running.add(runner);
    return runner;
  }

  /** False for a runner that was dropped or aborted: its result is to be ignored. */
  finish(runner: Runner): boolean {
    if (!this.#running.delete(runner)) return false;
    this.#measure(runner);
    return true;
  }

  abort(): void {
    for (const { canceller } of this.#running) canceller.abort(notNeeded);
    this.#running.clear();
  }

  /** Whether fewer than `wanted` runners are doing well, and when to review them again. */
  review(wanted: number): { readonly isShort: boolean; readonly againMs: number } {
    const nowMs = this.#clock.monotonicMs();
    for (const runner of this.#running) this.#measure(runner);
    const fit = [...this.#running].filter((runner) => nowMs < this.#silentAtMs(runner) && !this.#lags(runner, nowMs));
    const proven = fit.filter(
      ({ progress: { bytes, firstMs } }) => bytes >= limits.rateSampleBytesMin && nowMs - firstMs >= limits.raceMsMin,
    );
    const surplus = proven.sort((left, right) => right.progress.bytes - left.progress.bytes).slice(wanted);
    for (const runner of surplus) this.#drop(runner);
    const againMs = Math.min(limits.raceMsMin, ...fit.map((runner) => this.#silentAtMs(runner) - nowMs));
    return { isShort: fit.length < wanted, againMs: Math.max(1, againMs) };
  }

  #silentAtMs({ progress: { bytes, startMs, lastMs } }: Runner): number {
    const burstMs = bytes === 0 ? 0 : Math.min(limits.burstMsMax, ((lastMs - startMs) * limits.burstBytes) / bytes);
    return lastMs + Math.max(this.#options.delayMs, burstMs);
  }

  /** If no other node has been measured, only a second request can tell a slow node from a slow link. */
  #lags({ alternative, progress }: Runner, nowMs: number): boolean {
    const { peers, delayMs } = this.#options;
    if (peers === undefined || progress.bytes === 0 || nowMs - progress.startMs < delayMs) return false;
    const best = peers.rates.bestBesides(peers.nodeOf(alternative), nowMs);
    if (best !== undefined) return progress.bytesPerMs(nowMs) * limits.laggingFactor < best;
    return this.#running.size === 1;
  }

  #measure({ alternative, progress }: Runner): void {
    if (progress.bytes < limits.rateSampleBytesMin) return;
    const { peers } = this.#options;
    const nowMs = this.#clock.monotonicMs();
    peers?.rates.note(peers.nodeOf(alternative), progress.bytesPerMs(nowMs), nowMs);
  }

  #drop(runner: Runner): void {
    this.#running.delete(runner);
    this.#dropped = [...(this.#dropped ?? []), runner.alternative];
    // The link is the bottleneck now, whatever it was when the older rates were measured.
    this.#options.peers?.rates.forgetBefore(runner.progress.startMs);
    runner.canceller.abort(notNeeded);
  }
}
