// One question to several who could answer: the next is asked when the ones before are slow or have failed (Dean & Barroso,
// "The Tail at Scale", 2013). The first success wins and the others are aborted. Only for questions that change nothing.

import { assert } from '../base/assert.ts';
import type { CancelTimer, Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { onAbort, toAbortError } from './abort.ts';
import type { HedgeBudget } from './hedge-budget.ts';
import { Race, type RaceOptions } from './race.ts';

export type Alternative<T> = (signal: AbortSignal) => Promise<T>;

export interface HedgeOptions extends RaceOptions {
  readonly budget?: HedgeBudget;
}

/** The first success. When all fail, the error that came last. */
export async function hedge<T>(
  alternatives: readonly Alternative<T>[], options: HedgeOptions, clock: Clock, signal: AbortSignal,
): Promise<T> {
  assert(alternatives.length > 0, 'there is somebody to ask');
  const { delayMs, budget } = options;
  budget?.earn();
  return new Promise<T>((resolve, reject) => {
    const race = new Race(alternatives.length, options, clock, signal);
    /** Set while the budget allows no further request: when one is made all the same. */
    let lateAtMs: number | undefined;
    let cancelTimer: CancelTimer = () => {};

    const settle = (finish: () => void): void => {
      cancelTimer();
      off();
      finish();
      race.abort();
    };

    const review = (): void => {
      const { isShort, againMs } = race.review(1);
      const nowMs = clock.monotonicMs();
      if (!isShort || !race.hasNext) lateAtMs = undefined;
      else if (budget === undefined || (lateAtMs === undefined ? budget.spend() : nowMs >= lateAtMs)) return startNext();
      else lateAtMs ??= nowMs + budget.lateMs(delayMs) - delayMs;
      cancelTimer = clock.schedule(Math.min(againMs, (lateAtMs ?? Infinity) - nowMs), review);
    };

    const startNext = (): void => {
      cancelTimer();
      lateAtMs = undefined;
      const runner = race.startNext();
      if (alternatives.length > 1) cancelTimer = clock.schedule(race.running > 1 ? Math.min(delayMs, limits.raceMsMin) : delayMs, review);
      (alternatives[runner.alternative] as Alternative<T>)(runner.canceller.signal).then(
        (value) => {
          if (race.finish(runner)) settle(() => resolve(value));
        },
        (error: unknown) => {
          if (!race.finish(runner) || race.running > 0) return;
          if (race.hasNext) startNext();
          else settle(() => reject(error));
        },
      );
    };

    let off = (): void => {};
    if (!signal.aborted) startNext();
    off = onAbort(signal, () => settle(() => reject(toAbortError(signal))));
  });
}
