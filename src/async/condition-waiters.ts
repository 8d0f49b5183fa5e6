// Sleeps that end early when a condition becomes true. Code that may have changed a condition calls `notify`. A missed
// notification only costs time, because every sleep also has a timeout.

import type { Clock } from '../base/clock.ts';
import { mustNotBeAborted, onAbort, toAbortError } from './abort.ts';

interface ConditionWaiter {
  readonly isMet: () => boolean;
  readonly wake: () => void;
}

export interface ConditionWaitersDeps {
  readonly clock: Clock;
  /** The simulation drops notifications, to show that correctness does not depend on them. */
  readonly isMissed?: () => boolean;
}

export class ConditionWaiters {
  readonly #deps: ConditionWaitersDeps;
  readonly #waiters = new Set<ConditionWaiter>();

  constructor(deps: ConditionWaitersDeps) {
    this.#deps = deps;
  }

  notify(): void {
    if (this.#deps.isMissed?.() === true) return;
    for (const waiter of [...this.#waiters]) if (waiter.isMet()) waiter.wake();
  }

  /** Resolves when `notify` finds `isMet` true, or after `ms` at the latest. */
  async wait(ms: number, isMet: () => boolean, signal: AbortSignal): Promise<void> {
    mustNotBeAborted(signal);
    if (ms <= 0 || isMet()) return;
    await new Promise<void>((resolve, reject) => {
      const cleanUp = (): void => {
        this.#waiters.delete(waiter);
        cancel();
        stopListening();
      };
      const wake = (): void => {
        cleanUp();
        resolve();
      };
      const waiter: ConditionWaiter = { isMet, wake };
      this.#waiters.add(waiter);
      const cancel = this.#deps.clock.schedule(ms, wake);
      const stopListening = onAbort(signal, () => {
        cleanUp();
        reject(toAbortError(signal));
      });
    });
  }
}
