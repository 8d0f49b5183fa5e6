// What a chaos run is told on its command line.

import { amount, flag, some, toldOptions, whole } from '../support/told-options.ts';
import { faults, type FaultKind } from './faults.ts';

export interface ChaosOptions {
  readonly minutes: number;
  readonly seed: number;
  readonly trackers: number;
  readonly open: boolean;
  readonly kinds: readonly FaultKind[];
}

export function chaosOptions(): ChaosOptions & { readonly keep: boolean } {
  const { faults: kinds, ...others } = toldOptions({ name: 'chaos', about: 'Kills, stops, partitions and floods trackers while clients write, and judges what they saw.' }, {
    minutes: amount(5, 'how long'), seed: whole(1, 'the seed'), trackers: whole(3, 'trackers', 3, 5), faults: some(Object.keys(faults) as FaultKind[], 'only these'),
    open: flag('a cluster without keys'), keep: flag('data and logs stay also when nothing was wrong'),
  });
  return { ...others, kinds };
}
