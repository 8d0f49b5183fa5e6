// One timer for all streams between trackers. Each stream has work about once a second, and one wake-up serves them
// all.

import type { CancelTimer, Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';

class StreamPulse {
  readonly #clock: Clock;
  readonly #calls = new Set<() => void>();
  #cancel: CancelTimer = () => undefined;
  /** Undefined while it is paused. */
  #sinceMs: number | undefined = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls the listener on every tick, starting with the next, until the returned function is called. */
  join(call: () => void): () => void {
    // The same function may join for several streams.
    const own = (): void => call();
    this.#calls.add(own);
    if (this.#calls.size === 1 && this.#sinceMs !== undefined) this.#next();
    return () => {
      this.#calls.delete(own);
      if (this.#calls.size === 0) this.#cancel();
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
    if (this.#calls.size > 0) this.#next();
  }

  /** How long a stream has been silent, not counting a pause. */
  silentMs(heardMs: number): number {
    return this.#clock.monotonicMs() - Math.max(heardMs, this.#sinceMs ?? Infinity);
  }

  #next(): void {
    this.#cancel = this.#clock.schedule(limits.streamAliveMs, () => {
      this.#next();
      for (const call of [...this.#calls]) call();
    });
  }
}

const pulses = new WeakMap<Clock, StreamPulse>();

/** The ticker of the process that has this clock. */
export function streamPulse(clock: Clock): StreamPulse {
  const pulse = pulses.get(clock) ?? new StreamPulse(clock);
  pulses.set(clock, pulse);
  return pulse;
}
