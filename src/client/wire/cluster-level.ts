// The cluster's format level, as last reported by its trackers. It only rises, so a supported feature stays supported.

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { forLevel, levelOfOperation, type Operation } from '../../model/operation.ts';
import type { LayoutCache } from './layout-cache.ts';

export class ClusterLevel {
  readonly #layouts: Pick<LayoutCache, 'level' | 'refresh'>;
  readonly #clock: Clock;
  #askedMs: number | undefined;

  constructor(deps: { readonly layouts: Pick<LayoutCache, 'level' | 'refresh'>; readonly clock: Clock }) {
    this.#layouts = deps.layouts;
    this.#clock = deps.clock;
  }

  /** Queries the trackers if the cached level is lower, at most once per `limits.levelBelievedMs`. */
  async reaches(wanted: number, signal: AbortSignal): Promise<boolean> {
    if (this.#layouts.level >= wanted) return true;
    const nowMs = this.#clock.monotonicMs();
    if (this.#askedMs !== undefined && nowMs - this.#askedMs < limits.levelBelievedMs) return false;
    await this.#layouts.refresh(signal);
    this.#askedMs = nowMs;
    return this.#layouts.level >= wanted;
  }

  /** The cached level, refreshed first if it is below 3. */
  async known(signal: AbortSignal): Promise<number> {
    await this.reaches(3, signal);
    return this.#layouts.level;
  }

  /**
   * Throws `version-unsupported`, because a tracker of an older release would ignore the parts that it does not know.
   */
  async mustReach(wanted: number, signal: AbortSignal): Promise<void> {
    if (wanted <= 1 || (await this.reaches(wanted, signal))) return;
    // The owner may have raised it just now, for this very operation.
    await this.#layouts.refresh(signal);
    const { level } = this.#layouts;
    if (level >= wanted) return;
    const hint = `After upgrading all trackers, raise the level: offshore config set format-level ${wanted}`;
    const message = `This operation requires format level ${wanted}, but the cluster is at level ${level}`;
    throw new OffshoreError('version-unsupported', { level, needed: wanted, hint }, { message });
  }

  mustTake(operations: readonly Operation[], signal: AbortSignal): Promise<void> {
    // Below level 5 the leader ignores `inherit`, so that alone requires no level.
    const needed = operations.reduce(
      (highest, operation) => Math.max(highest, levelOfOperation(forLevel(operation, 4))),
      1,
    );
    return this.mustReach(needed, signal);
  }
}
