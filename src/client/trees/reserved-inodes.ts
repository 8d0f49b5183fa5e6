// Inode numbers for the nodes that a lease holder creates, from ranges that the trackers reserved for it. They only
// increase.

import type { Ino } from '../../base/ids.ts';
import { leasedInos } from '../../model/tree-lease.ts';

export class ReservedInodes {
  readonly #ranges: { next: number; readonly end: number }[] = [];
  #largest: number;

  constructor(first: Ino) {
    this.#largest = first - 1;
    this.add(first);
  }

  /** The count of unused numbers. */
  get remaining(): number {
    return this.#ranges.reduce((sum, { next, end }) => sum + end - next, 0);
  }

  /** The largest number ever reserved. */
  get largest(): Ino {
    return this.#largest as Ino;
  }

  /** Ignores a range that was already added. */
  add(first: Ino): void {
    if (first <= this.#largest) return;
    this.#largest = first + leasedInos - 1;
    this.#ranges.push({ next: first, end: first + leasedInos });
  }

  /** Undefined when all are used up. */
  next(): Ino | undefined {
    const [range] = this.#ranges;
    if (range === undefined) return undefined;
    const ino = range.next;
    range.next += 1;
    if (range.next === range.end) this.#ranges.shift();
    return ino as Ino;
  }
}
