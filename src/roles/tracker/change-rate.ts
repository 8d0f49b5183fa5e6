// Counts the changes of the last day, in memory. It needs no timer, and begins at zero when the tracker starts.

import type { Clock } from '../../base/clock.ts';
import { day, hour } from '../../base/limits/measures.ts';

export class ChangeRate {
  readonly #clock: Clock;
  readonly #byHour = new Map<number, number>();
  #total = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `total` counts since the state was opened, so it starts again with a new snapshot. */
  record(total: number): void {
    const now = Math.floor(this.#clock.monotonicMs() / hour);
    if (!this.#byHour.has(now)) this.#expire();
    this.#byHour.set(now, (this.#byHour.get(now) ?? 0) + Math.max(0, total - this.#total));
    this.#total = total;
  }

  lastDay(): number {
    this.#expire();
    return [...this.#byHour.values()].reduce((sum, count) => sum + count, 0);
  }

  #expire(): void {
    for (const each of this.#byHour.keys())
      if (each * hour < this.#clock.monotonicMs() - day) this.#byHour.delete(each);
  }
}
