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
  /** The rate of its latest interval: a connection that lost packets at first may have recovered. */
  recent: { readonly bytes: number; readonly atMs: number; readonly bytesPerMs: number };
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
    const recent = { bytes: 0, atMs: progress.startMs, bytesPerMs: 0 };
    const runner = { alternative, canceller: new Canceller(progress), progress, recent };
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
    const fit = [...this.#running].filter((runner) => this.#isFit(runner, nowMs));
    const proven = fit.filter(
      ({ progress: { bytes, firstMs } }) => bytes >= limits.rateSampleBytesMin && nowMs - firstMs >= limits.raceMsMin,
    );
    const surplus = proven.sort((left, right) => right.progress.bytes - left.progress.bytes).slice(wanted);
    for (const runner of surplus) this.#drop(runner);
    const untilSilent = fit.map((runner) => this.#silentAtMs(runner) - nowMs).filter((ms) => ms > 0);
    return { isShort: fit.length < wanted, againMs: Math.min(limits.raceMsMin, ...untilSilent) };
  }

  #isFit(runner: Runner, nowMs: number): boolean {
    const { peers } = this.#options;
    const { alternative, progress } = runner;
    if (progress.isReceived) return true;
    // TCP shares a full link unevenly, and pauses for seconds after losses. A further request would only add to them.
    if (peers?.rates.isCrowdedFor(peers.nodeOf(alternative), nowMs))
      return nowMs - progress.lastMs < peers.rates.crowdedSilenceMs;
    return nowMs < this.#silentAtMs(runner) && !this.#lags(runner, nowMs);
  }

  #silentAtMs({ progress: { bytes, startMs, lastMs } }: Runner): number {
    const burstMs = bytes === 0 ? 0 : Math.min(limits.burstMsMax, ((lastMs - startMs) * limits.burstBytes) / bytes);
    return lastMs + Math.max(this.#options.delayMs, burstMs);
  }

  /** If no other node has been measured, only a second request can tell a slow node from a slow link. */
  #lags({ alternative, progress, recent }: Runner, nowMs: number): boolean {
    const { peers, delayMs } = this.#options;
    // Another node would relay over the same links, and dropping a request does not stop its relays.
    if (peers === undefined || progress.bytes === 0 || progress.leg === 'relayed') return false;
    if (nowMs - progress.startMs < delayMs) return false;
    const usual = peers.rates.usualBesides(peers.nodeOf(alternative), nowMs);
    if (usual === undefined) return this.#running.size === 1;
    return Math.max(progress.bytesPerMs(nowMs), recent.bytesPerMs) * limits.laggingFactor < usual;
  }

  #measure(runner: Runner): void {
    const { alternative, progress, recent } = runner;
    if (progress.bytes < limits.rateSampleBytesMin || progress.leg === 'relayed') return;
    const { peers } = this.#options;
    const nowMs = this.#clock.monotonicMs();
    peers?.rates.note(peers.nodeOf(alternative), progress, nowMs);
    if (nowMs - recent.atMs < limits.recentRateMs) return;
    const bytesPerMs = (progress.bytes - recent.bytes) / (nowMs - recent.atMs);
    runner.recent = { bytes: progress.bytes, atMs: nowMs, bytesPerMs };
  }

  #drop(runner: Runner): void {
    this.#running.delete(runner);
    this.#dropped = [...(this.#dropped ?? []), runner.alternative];
    // The link is the bottleneck now, whatever it was when the older rates were measured.
    this.#options.peers?.rates.forgetBefore(runner.progress.startMs);
    runner.canceller.abort(notNeeded);
  }
}
