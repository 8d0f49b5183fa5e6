// Chooses where a mount requests a lease, with exponential backoff for contended directories. Competing mounts
// therefore behave as if there were no leases, while a mount whose tree was only read once soon gets its lease back.

import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { commonTop, isWithin } from './paths.ts';

interface Rest {
  readonly untilMs: number;
  readonly lengthMs: number;
}

/** `refused`: another client held the lease. `recalled`: another client accessed the tree. */
export type RestCause = 'refused' | 'recalled';

const firstMs: Readonly<Record<RestCause, number>> = {
  refused: limits.mountLeaseRestMs,
  recalled: limits.mountRecallRestMs,
};

export class LeaseRests {
  readonly #rests = new LruCache<string, Rest>(limits.mountLeaseRestsMax);

  note(top: string, cause: RestCause, nowMs: number): void {
    const before = this.#rests.get(top);
    // The backoff resets after a further period without conflict, at least as long as the last delay.
    const isAgain = before !== undefined && nowMs < before.untilMs + Math.max(before.lengthMs, limits.mountLeaseIdleMs);
    const lengthMs = Math.min(limits.mountLeaseRestMsMax, isAgain ? 2 * before.lengthMs : firstMs[cause]);
    this.#rests.set(top, { untilMs: nowMs + lengthMs, lengthMs });
  }

  /**
   * The directories to request a lease on, best first: a common ancestor with a tree that is already leased, then
   * `directory` itself.
   */
  wishes(directory: string, held: readonly string[], nowMs: number): readonly string[] {
    const tops = held.map((top) => commonTop(top, directory)).sort((left, right) => right.length - left.length);
    const wishes = [...new Set([...tops.slice(0, 1), directory])];
    return wishes.filter((wish) =>
      this.#rests.entries().every(([top, { untilMs }]) => untilMs <= nowMs || !isWithin(top, wish)),
    );
  }
}
