// Lets the leader's duties sleep until a relevant event: a change in a table of the state, or a report from a seeder.
// Only counters are compared, so a lost wake-up causes only a delay: the next wake-up, or the duty's own period, finds
// the work.

import type { Clock } from '../../../base/clock.ts';
import { ConditionWaiters } from '../../../async/condition-waiters.ts';
import type { ChangeCounts, CountedTable } from '../../../storage/meta/core/change-counts.ts';

/**
 * Events from heartbeats. `presence`: a seeder is new or back. `space`: its free space has changed significantly.
 * `reports`: it has reported on partitions. `sums`: such a report has changed sums.
 */
export type SeederEvent = 'presence' | 'space' | 'reports' | 'sums';

/** `any-entry`: any applied log entry. */
export type WakeUpCause = 'any-entry' | CountedTable | SeederEvent;

export interface WakeUpsDeps {
  readonly clock: Clock;
  /** The change counters, and the applied and the stored index of the current state. */
  readonly state: () => { readonly changeCounts: ChangeCounts; readonly index: number; readonly storedIndex: number };
  /** Returns true to drop the current wake-up. */
  readonly isMissed?: () => boolean;
}

export class WakeUps {
  readonly #state: WakeUpsDeps['state'];
  readonly #eventCounts: Record<SeederEvent, number> = { presence: 0, space: 0, reports: 0, sums: 0 };
  readonly #sleepers: ConditionWaiters;

  constructor(deps: WakeUpsDeps) {
    this.#state = deps.state;
    this.#sleepers = new ConditionWaiters(deps);
  }

  /** Grows whenever one of the causes occurs. With `stored`, `any-entry` leaves out the entries that `readStored` misses. */
  countOf(causes: readonly WakeUpCause[], entries: 'applied' | 'stored' = 'applied'): number {
    const { changeCounts, index, storedIndex } = this.#state();
    let sum = 0;
    for (const cause of causes) {
      if (typeof cause === 'object') sum += changeCounts.of([cause]);
      else if (cause === 'any-entry') sum += entries === 'stored' ? storedIndex : index;
      else sum += this.#eventCounts[cause];
    }
    return sum;
  }

  notify(event: SeederEvent): void {
    this.#eventCounts[event] += 1;
    this.recheck();
  }

  /** Call this after entries were applied or the leadership changed. */
  recheck(): void {
    this.#sleepers.notify();
  }

  /** Resolves when `shouldWake` is true at a wake-up, or after `ms` at the latest. */
  sleep(ms: number, shouldWake: () => boolean, signal: AbortSignal): Promise<void> {
    return this.#sleepers.wait(ms, shouldWake, signal);
  }
}
