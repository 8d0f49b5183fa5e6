// How versions are thinned as they age: from a certain age on only those stay that were there at a mark, and marks lie evenly apart.

import { parseStoredMillis } from '../base/units.ts';

/** Versions replaced longer ago than `afterMs` stay when they were there at a multiple of `everyMs`. */
export interface ThinningStep {
  readonly afterMs: number;
  readonly everyMs: number;
}

export const noThinning = 'off';
const stepsMax = 8;

/**
 * `10m/1m,1h/1h`: after ten minutes one a minute, after an hour one an hour. `off` has no steps. Undefined for anything else: ages and distances have to
 * grow, and no step may begin before its first mark can have passed.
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
