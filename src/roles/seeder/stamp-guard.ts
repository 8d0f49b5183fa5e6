// Rejects stamps from the future. A chunk is never deleted while its stamp is later than the decision to delete it, so
// such a stamp would let a user keep any chunk on disk forever. A stamp close to the last index that this seeder knows
// is accepted unchecked, so that writes need not wait for a tracker.

import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';

export interface StampGuardDeps {
  /** How far the seeder has followed the feed. */
  readonly cursor: () => LogIndex;
  /** The log's current index, from a linearizable read. */
  readonly readIndex: (signal: AbortSignal) => Promise<LogIndex>;
}

export class StampGuard {
  readonly #deps: StampGuardDeps;
  #index = 0;

  constructor(deps: StampGuardDeps) {
    this.#deps = deps;
  }

  async validate(stamp: LogIndex, signal: AbortSignal): Promise<void> {
    const isPlausible = (): boolean => stamp <= Math.max(this.#index, this.#deps.cursor()) + limits.stampAheadMax;
    if (isPlausible()) return;
    const index = await this.#deps.readIndex(signal);
    this.#index = Math.max(this.#index, index);
    if (!isPlausible())
      throw new OffshoreError('bad-request', { field: 'stamp', problem: 'must not be ahead of the log' });
  }
}
