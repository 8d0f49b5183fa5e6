// How long the leader waits before it searches history again for items that expire out of order. After a pass that
// found nothing, it waits ten times as long as the pass took. Searching a large history costs as much as all other
// duties together, and usually finds nothing.

import { limits } from '../../../base/limits.ts';

/** The result of reading one page of each table, and the tables that have more pages. */
export interface Look {
  readonly nowMs: number;
  readonly found: 'something' | 'nothing';
  readonly unfinished: readonly string[];
}

export class PassRest {
  /** Tables whose end this pass has not reached; undefined before its first page. */
  #left: readonly string[] | undefined;
  #rules: string | undefined;
  #beganMs = 0;
  #found: Look['found'] = 'nothing';
  #untilMs = 0;

  /** `rules` summarizes everything that determines expiry. When it changes, a pass begins at once. */
  isOver(rules: string, nowMs: number): boolean {
    if (rules !== this.#rules) {
      this.#rules = rules;
      const isUnderWay = this.#left !== undefined;
      this.#begin(nowMs);
      // The pass resumes at the current positions. Earlier pages were searched with the old rules, so another pass
      // follows at once.
      if (isUnderWay) this.#found = 'something';
    }
    return nowMs >= this.#untilMs;
  }

  /** The time until the next read; 0 during a pass. */
  leftMs(nowMs: number): number {
    return Math.max(0, this.#untilMs - nowMs);
  }

  looked({ nowMs, found, unfinished }: Look): void {
    if (found === 'something') this.#found = 'something';
    // Short tables wrap around while long ones are still being read.
    this.#left = this.#left?.filter((table) => unfinished.includes(table)) ?? unfinished;
    if (this.#left.length > 0) return;
    const tookMs = Math.max(limits.collectRestMs, nowMs - this.#beganMs);
    const restMs = this.#found === 'something' ? 0 : Math.min(limits.passRestMsMax, limits.passRestFactor * tookMs);
    this.#begin(nowMs + restMs);
  }

  #begin(fromMs: number): void {
    this.#beganMs = fromMs;
    this.#untilMs = fromMs;
    this.#found = 'nothing';
    this.#left = undefined;
  }
}
