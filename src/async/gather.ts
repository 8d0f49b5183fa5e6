// Several answers that differ, from many who could give one each: as many are asked at once as are needed, another whenever one failed or said
// what is known, and one more whenever the rest takes too long. Those still asked at the end are aborted. Only for questions that change nothing.

import { Canceller } from './canceller.ts';
import type { CancelTimer, Clock } from '../base/clock.ts';
import { notNeeded, onAbort, toAbortError } from './abort.ts';
import type { Alternative } from './hedge.ts';

export interface GatherOptions<T> {
  /** How many different answers are wanted. */
  readonly needed: number;
  readonly delayMs: number;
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
    const running = new Set<Canceller>();
    let started = 0;
    let settled = false;
    let cancelTimer: CancelTimer = () => {};
    let off = (): void => {};

    const settle = (finish: () => void): void => {
      settled = true;
      cancelTimer();
      off();
      finish();
      for (const controller of running) controller.abort(notNeeded);
    };

    const ask = (alternative: Alternative<T>): void => {
      const controller = new Canceller();
      running.add(controller);
      alternative(controller.signal).then((answer) => {
        const key = options.keyOf(answer);
        if (!answers.has(key)) answers.set(key, answer);
      }, (error: unknown) => {
        failures.push(error);
      }).finally(() => {
        running.delete(controller);
        goOn();
      });
    };

    const askNext = (): void => {
      const next = alternatives[started];
      started += 1;
      if (next !== undefined) ask(next);
    };

    const goOn = (): void => {
      if (settled) return;
      while (started < alternatives.length && answers.size + running.size < options.needed) askNext();
      if (answers.size >= options.needed || running.size === 0) settle(() => resolve({ answers: [...answers.values()].slice(0, options.needed), failures }));
    };

    const hurry = (): void => {
      askNext();
      if (started < alternatives.length) cancelTimer = clock.schedule(options.delayMs, hurry);
    };

    if (!signal.aborted) {
      cancelTimer = clock.schedule(options.delayMs, hurry);
      goOn();
    }
    if (!settled) off = onAbort(signal, () => settle(() => reject(toAbortError(signal))));
  });
}
