// The cluster's format level, as last reported by its trackers. It only rises, so a supported feature stays supported.

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { forLevel, levelOfOperation, type Operation } from '../../model/operation.ts';
import type { LayoutCache } from './layout-cache.ts';

export class ClusterLevel {
  readonly #layouts: Pick<LayoutCache, 'level' | 'refresh'>;
  readonly #clock: Clock;
  #refreshedMs: number | undefined;

  constructor(deps: { readonly layouts: Pick<LayoutCache, 'level' | 'refresh'>; readonly clock: Clock }) {
    this.#layouts = deps.layouts;
    this.#clock = deps.clock;
  }

  /** Queries the trackers if the cached level is lower, at most once per `limits.levelBelievedMs`. */
  async reaches(required: number, signal: AbortSignal): Promise<boolean> {
    if (this.#layouts.level >= required) return true;
    const nowMs = this.#clock.monotonicMs();
    if (this.#refreshedMs !== undefined && nowMs - this.#refreshedMs < limits.levelBelievedMs) return false;
    await this.#layouts.refresh(signal);
    this.#refreshedMs = nowMs;
    return this.#layouts.level >= required;
  }

  /** The cached level, refreshed first if it is below 3. */
  async current(signal: AbortSignal): Promise<number> {
    await this.reaches(3, signal);
    return this.#layouts.level;
  }

  /**
   * Throws `version-unsupported`, because a tracker of an older release would ignore the parts that it does not know.
   */
  async mustReach(required: number, signal: AbortSignal): Promise<void> {
    if (required <= 1 || (await this.reaches(required, signal))) return;
    // The owner may have raised it just now, for this very operation.
    await this.#layouts.refresh(signal);
    const { level } = this.#layouts;
    if (level >= required) return;
    const hint = `After upgrading all trackers, raise the level: offshore config set format-level ${required}`;
    const message = `This operation requires format level ${required}, but the cluster is at level ${level}`;
    throw new OffshoreError('version-unsupported', { level, needed: required, hint }, { message });
  }

  mustSupport(operations: readonly Operation[], signal: AbortSignal): Promise<void> {
    // Below level 5 the leader ignores `inherit`, so that alone requires no level.
    const needed = operations.reduce(
      (highest, operation) => Math.max(highest, levelOfOperation(forLevel(operation, 4))),
      1,
    );
    return this.mustReach(needed, signal);
  }
}
