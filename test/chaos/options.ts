// What a chaos run is told on its command line.

import { amount, flag, some, toldOptions, whole } from '../support/told-options.ts';
import { faults, type FaultKind } from './faults.ts';

export interface ChaosOptions {
  readonly minutes: number;
  readonly seed: number;
  readonly trackers: number;
  readonly open: boolean;
  readonly encrypted?: boolean;
  readonly kinds: readonly FaultKind[];
}

export function chaosOptions(): ChaosOptions & { readonly keep: boolean } {
  const { faults: kinds, ...others } = toldOptions({ name: 'chaos', about: 'Kills, stops, partitions and floods trackers while clients write, and checks that the histories are linearizable.' }, {
    minutes: amount(5, 'duration of the run'), seed: whole(1, 'random seed'), trackers: whole(3, 'trackers', 3, 5), faults: some(Object.keys(faults) as FaultKind[], 'inject only these faults'),
    open: flag('use an open cluster'), encrypted: flag('encrypt the disks first'), keep: flag('keep data and logs even if the run passes'),
  });
  return { ...others, kinds };
}
