// Thinning of old versions: beyond a given age, only versions that were current at one of a series of evenly spaced
// marks are kept.

import { parseStoredMillis } from '../base/units.ts';

/** A version replaced more than `afterMs` ago is kept only if it was current at a multiple of `everyMs`. */
export interface ThinningStep {
  readonly afterMs: number;
  readonly everyMs: number;
}

export const noThinning = 'off';
const stepsMax = 8;

/**
 * `10m/1m,1h/1h` keeps one version a minute after ten minutes, and one an hour after an hour. `off` has no steps.
 * Returns undefined for invalid text: ages and intervals must increase, and a step's interval must not exceed its age.
 */
export function parseThinning(text: string): readonly ThinningStep[] | undefined {
  if (text === noThinning) return [];
  const steps: ThinningStep[] = [];
  for (const part of text.split(',')) {
    const [after = '', every = '', ...more] = part.split('/');
    const step = { afterMs: parseStoredMillis(after) ?? 0, everyMs: parseStoredMillis(every) ?? 0 };
    const last = steps.at(-1) ?? { afterMs: 0, everyMs: 0 };
    const grows = step.afterMs > last.afterMs && step.everyMs > last.everyMs;
    if (more.length > 0 || !grows || step.everyMs > step.afterMs) return undefined;
    steps.push(step);
  }
  return steps.length > stepsMax ? undefined : steps;
}
