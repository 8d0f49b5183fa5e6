// Several answers that differ, from many who could give one each: as many are asked at once as are needed, another whenever one failed or said
// what is known, and one more whenever the rest takes too long. Those still asked at the end are aborted. Only for questions that change nothing.

import type { CancelTimer, Clock } from '../base/clock.ts';
import { onAbort, toAbortError } from './abort.ts';
import type { Alternative } from './hedge.ts';
import { Race, type RaceOptions } from './race.ts';

export interface GatherOptions<T> extends RaceOptions {
  /** How many different answers are wanted. */
  readonly needed: number;
  /** Answers with equal keys count once. */
  readonly keyOf: (answer: T) => unknown;
}

/** `answers` are fewer than needed when nobody was left to ask; then `failures` say why. */
export interface Gathered<T> {
  readonly answers: readonly T[];
  readonly failures: readonly unknown[];
}

/** Rejects only when `signal` aborts. */
export function gather<T>(alternatives: readonly Alternative<T>[], options: GatherOptions<T>, clock: Clock, signal: AbortSignal): Promise<Gathered<T>> {
  return new Promise((resolve, reject) => {
    const answers = new Map<unknown, T>();
    const failures: unknown[] = [];
    const race = new Race(alternatives.length, options, clock, signal);
    let settled = false;
    let cancelTimer: CancelTimer = () => {};
    let off = (): void => {};

    const settle = (finish: () => void): void => {
      settled = true;
      cancelTimer();
      off();
      finish();
      race.abort();
    };

    const askNext = (): void => {
      const runner = race.startNext();
      (alternatives[runner.alternative] as Alternative<T>)(runner.canceller.signal).then((answer) => {
        const key = options.keyOf(answer);
        if (race.finish(runner) && !answers.has(key)) answers.set(key, answer);
      }, (error: unknown) => {
        if (race.finish(runner)) failures.push(error);
      }).finally(goOn);
    };

    const goOn = (): void => {
      if (settled) return;
      while (race.hasNext && answers.size + race.running < options.needed) askNext();
      if (answers.size >= options.needed || race.running === 0) settle(() => resolve({ answers: [...answers.values()].slice(0, options.needed), failures }));
    };

    const hurry = (): void => {
      const { isShort, againMs } = race.review(options.needed - answers.size);
      if (isShort && race.hasNext) askNext();
      cancelTimer = clock.schedule(isShort ? options.delayMs : againMs, hurry);
    };

    if (!signal.aborted) {
      cancelTimer = clock.schedule(options.delayMs, hurry);
      goOn();
    }
    if (!settled) off = onAbort(signal, () => settle(() => reject(toAbortError(signal))));
  });
}
