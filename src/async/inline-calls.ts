// Runs system calls on the main thread while they return at once: handing a cached call to a thread costs several times the call.
// After a slow one the next calls go to threads, where their waits for a disk or a network overlap.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';

export class InlineCalls {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #calls = 0;
  #threadedUntil = 0;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** `inline` and `threaded` must have the same effect. */
  run<T>(inline: () => T, threaded: () => Promise<T>): T | Promise<T> {
    this.#calls += 1;
    if (this.#calls <= this.#threadedUntil || this.#calls % limits.inlineCallsMax === 0) return threaded();
    const startedMs = this.#clock.monotonicMs();
    try {
      return inline();
    } finally {
      const isSlow = this.#clock.monotonicMs() - startedMs > limits.inlineCallMsMax;
      if (isSlow) this.#threadedUntil = this.#calls + limits.threadedCallsAfterSlow;
    }
  }
}
