// How long the leader waits before it searches history again for items that expire out of order. After a pass that
// found nothing, it waits ten times as long as the pass took. Searching a large history costs as much as all other
// duties together, and usually finds nothing.

import { limits } from '../../../base/limits.ts';

/** The result of reading one page of each table, and the tables that have more pages. */
export interface ScanPageResult {
  readonly nowMs: number;
  readonly found: 'something' | 'nothing';
  readonly unfinished: readonly string[];
}

export class ScanBackoff {
  /** Tables whose end this pass has not reached; undefined before its first page. */
  #remainingTables: readonly string[] | undefined;
  #rules: string | undefined;
  #startMs = 0;
  #found: ScanPageResult['found'] = 'nothing';
  #untilMs = 0;

  /** `rules` summarizes everything that determines expiry. When it changes, a pass begins at once. */
  isDue(rules: string, nowMs: number): boolean {
    if (rules !== this.#rules) {
      this.#rules = rules;
      const isInProgress = this.#remainingTables !== undefined;
      this.#begin(nowMs);
      // The pass resumes at the current positions. Earlier pages were searched with the old rules, so another pass
      // follows at once.
      if (isInProgress) this.#found = 'something';
    }
    return nowMs >= this.#untilMs;
  }

  /** The time until the next read; 0 during a pass. */
  remainingMs(nowMs: number): number {
    return Math.max(0, this.#untilMs - nowMs);
  }

  recordPage({ nowMs, found, unfinished }: ScanPageResult): void {
    if (found === 'something') this.#found = 'something';
    // Short tables wrap around while long ones are still being read.
    this.#remainingTables = this.#remainingTables?.filter((table) => unfinished.includes(table)) ?? unfinished;
    if (this.#remainingTables.length > 0) return;
    const elapsedMs = Math.max(limits.collectRestMs, nowMs - this.#startMs);
    const backoffMs =
      this.#found === 'something' ? 0 : Math.min(limits.passRestMsMax, limits.passRestFactor * elapsedMs);
    this.#begin(nowMs + backoffMs);
  }

  #begin(fromMs: number): void {
    this.#startMs = fromMs;
    this.#untilMs = fromMs;
    this.#found = 'nothing';
    this.#remainingTables = undefined;
  }
}
