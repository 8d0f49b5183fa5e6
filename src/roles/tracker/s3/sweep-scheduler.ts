// Schedules sweeps round-robin, a page at a time: among owners, and among the buckets of each owner. Neither one huge
// bucket nor many small ones can delay the lifecycle rules of other users.

import type { SweepIterator } from './bucket-sweep.ts';

export class SweepScheduler {
  /** In the order of their turns. */
  readonly #byOwner = new Map<number, Set<SweepIterator>>();

  get isEmpty(): boolean {
    return this.#byOwner.size === 0;
  }

  add(owner: number, sweep: SweepIterator): void {
    this.#byOwner.set(owner, (this.#byOwner.get(owner) ?? new Set<SweepIterator>()).add(sweep));
  }

  /** Runs one page of the sweep whose turn it is. */
  async step(): Promise<void> {
    const [next] = this.#byOwner;
    const [sweep] = next?.[1] ?? [];
    if (next === undefined || sweep === undefined) return;
    const [owner, sweeps] = next;
    const { done } = await sweep.next();
    sweeps.delete(sweep);
    if (done !== true) sweeps.add(sweep);
    this.#byOwner.delete(owner);
    if (sweeps.size > 0) this.#byOwner.set(owner, sweeps);
  }
}
