// Each user's share of history on full disks, so that one user who fills them cannot evict the history of all others.
// History is charged to the user who made the change. The counts are in the leader's memory, and are computed only
// while space is low.

import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { ReclaimableChange } from '../../../storage/meta/query-reclaimable.ts';

export class HistoryShares {
  readonly #clock: Clock;
  readonly #bytes = new Map<string, number>();
  #cursor: string | undefined;
  #lastRecountMs = Number.NEGATIVE_INFINITY;
  #shareBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Adds the changes since the last count. History also expires and is thinned, so the count periodically starts over.
   */
  async count(queries: MetaQueries, capacityBytes: number): Promise<void> {
    const isStale = this.#clock.monotonicMs() - this.#lastRecountMs >= limits.historyCountMs;
    if (isStale) {
      this.#bytes.clear();
      this.#cursor = undefined;
    }
    for (let isDone = false; !isDone; ) {
      const { changes, last, next } = await queries.yieldable(this.#cursor, limits.listPageMax);
      for (const { user, bytes } of changes) if (bytes > 0) this.#add(user, bytes);
      this.#cursor = last ?? this.#cursor;
      isDone = next === undefined;
    }
    if (isStale) this.#lastRecountMs = this.#clock.monotonicMs();
    this.#shareBytes = (capacityBytes * limits.historyReserveShare) / Math.max(1, this.#bytes.size);
  }

  /** Whether the change may be discarded. If so, it is deducted from its user's count. */
  tryDeduct({ user, bytes }: ReclaimableChange): boolean {
    if ((this.#bytes.get(user) ?? 0) <= this.#shareBytes) return false;
    this.#add(user, -bytes);
    return true;
  }

  #add(user: string, bytes: number): void {
    this.#bytes.set(user, (this.#bytes.get(user) ?? 0) + bytes);
  }
}
