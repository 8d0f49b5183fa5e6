// Sleeps that end early when a condition becomes true. Code that may have changed a condition calls `notify`. A missed
// notification only costs time, because every sleep also has a timeout.

import type { Clock } from '../base/clock.ts';
import { mustNotBeAborted, onAbort, toAbortError } from './abort.ts';

interface Rest {
  readonly isOver: () => boolean;
  readonly end: () => void;
}

export interface RestsDeps {
  readonly clock: Clock;
  /** The simulation drops notifications, to show that correctness does not depend on them. */
  readonly isMissed?: () => boolean;
}

export class Rests {
  readonly #deps: RestsDeps;
  readonly #rests = new Set<Rest>();

  constructor(deps: RestsDeps) {
    this.#deps = deps;
  }

  look(): void {
    if (this.#deps.isMissed?.() === true) return;
    for (const rest of [...this.#rests]) if (rest.isOver()) rest.end();
  }

  /** Resolves when `notify` finds `isMet` true, or after `ms` at the latest. */
  async rest(ms: number, isOver: () => boolean, signal: AbortSignal): Promise<void> {
    mustNotBeAborted(signal);
    if (ms <= 0 || isOver()) return;
    await new Promise<void>((resolve, reject) => {
      const leave = (): void => {
        this.#rests.delete(rest);
        cancel();
        off();
      };
      const end = (): void => {
        leave();
        resolve();
      };
      const rest: Rest = { isOver, end };
      this.#rests.add(rest);
      const cancel = this.#deps.clock.schedule(ms, end);
      const off = onAbort(signal, () => {
        leave();
        reject(toAbortError(signal));
      });
    });
  }
}
