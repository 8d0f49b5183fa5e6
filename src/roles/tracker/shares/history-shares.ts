// Each user's share of history on full disks, so that one user who fills them cannot make the past of all others give way. History counts for the user
// who made the change. It lives in the leader's memory, and is counted only while space is short.

import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { YieldableChange } from '../../../storage/meta/query-yieldable.ts';

export class HistoryShares {
  readonly #clock: Clock;
  readonly #bytes = new Map<string, number>();
  #counted: string | undefined;
  #beganMs = Number.NEGATIVE_INFINITY;
  #shareBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Adds the changes since the last count. History also expires and is thinned, so from time to time the count starts over. */
  async count(queries: MetaQueries, capacityBytes: number): Promise<void> {
    const isStale = this.#clock.monotonicMs() - this.#beganMs >= limits.historyCountMs;
    if (isStale) {
      this.#bytes.clear();
      this.#counted = undefined;
    }
    for (let isDone = false; !isDone; ) {
      const { changes, last, next } = await queries.yieldable(this.#counted, limits.listPageMax);
      for (const { user, bytes } of changes) if (bytes > 0) this.#add(user, bytes);
      this.#counted = last ?? this.#counted;
      isDone = next === undefined;
    }
    if (isStale) this.#beganMs = this.#clock.monotonicMs();
    this.#shareBytes = (capacityBytes * limits.historyReserveShare) / Math.max(1, this.#bytes.size);
  }

  /** Whether the change may give way; if so it no longer counts. */
  take({ user, bytes }: YieldableChange): boolean {
    if ((this.#bytes.get(user) ?? 0) <= this.#shareBytes) return false;
    this.#add(user, -bytes);
    return true;
  }

  #add(user: string, bytes: number): void {
    this.#bytes.set(user, (this.#bytes.get(user) ?? 0) + bytes);
  }
}
