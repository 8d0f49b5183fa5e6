// One timer for all streams between trackers. Each stream has work about once a second, and one wake-up serves them
// all.

import type { CancelTimer, Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';

class StreamTicker {
  readonly #clock: Clock;
  readonly #listeners = new Set<() => void>();
  #cancel: CancelTimer = () => undefined;
  /** Undefined while it is paused. */
  #sinceMs: number | undefined = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls the listener on every tick, starting with the next, until the returned function is called. */
  subscribe(listener: () => void): () => void {
    // The same function may subscribe for several streams.
    const wrapper = (): void => listener();
    this.#listeners.add(wrapper);
    if (this.#listeners.size === 1 && this.#sinceMs !== undefined) this.#scheduleNext();
    return () => {
      this.#listeners.delete(wrapper);
      if (this.#listeners.size === 0) this.#cancel();
    };
  }

  /** In quiet mode, streams neither send nor expect keep-alives. */
  pause(): void {
    this.#cancel();
    this.#sinceMs = undefined;
  }

  resume(): void {
    if (this.#sinceMs !== undefined) return;
    this.#sinceMs = this.#clock.monotonicMs();
    if (this.#listeners.size > 0) this.#scheduleNext();
  }

  /** How long a stream has been silent, not counting a pause. */
  silentMs(receivedMs: number): number {
    return this.#clock.monotonicMs() - Math.max(receivedMs, this.#sinceMs ?? Infinity);
  }

  #scheduleNext(): void {
    this.#cancel = this.#clock.schedule(limits.streamAliveMs, () => {
      this.#scheduleNext();
      for (const listener of [...this.#listeners]) listener();
    });
  }
}

const tickers = new WeakMap<Clock, StreamTicker>();

/** The ticker of the process that has this clock. */
export function streamTicker(clock: Clock): StreamTicker {
  const ticker = tickers.get(clock) ?? new StreamTicker(clock);
  tickers.set(clock, ticker);
  return ticker;
}
