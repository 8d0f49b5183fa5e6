// What a soak is told on its command line, and what follows from it. `npm run prove -- survival` is a soak of one round in which nobody is spared.

import { amount, flag, toldOptions, whole } from '../support/told-options.ts';
import type { Fault } from './saboteur.ts';

interface Storms {
  /** So long faults strike before each look. */
  readonly stormMinutes: number;
  readonly faults: readonly Fault[];
  /** Nodes that are away at the same time, at most. */
  readonly awayMax: number;
  /** Never harmed: what they take shows whether anything grows without end. */
  readonly veterans: readonly string[];
}

export interface SoakOptions extends Storms {
  readonly kind: 'soak' | 'survival';
  readonly minutes: number;
  readonly seed: number;
  readonly seeders: number;
  readonly clients: number;
  readonly encrypted: boolean;
}

export function soakOptions(): SoakOptions {
  const common = { seed: whole(1, 'random seed'), seeders: whole(4, 'seeders', 3, 5), clients: whole(3, 'clients', 1, 16), encrypted: flag('encrypt the disks first') };
  const [first, ...rest] = process.argv.slice(2);
  if (first === '--survival') {
    const { minutes, ...others } = toldOptions({ name: 'survival', about: 'Kills random nodes under load, then checks that no acknowledged write was lost.' }, { minutes: amount(2, 'duration of the run'), ...common }, rest);
    return { kind: 'survival', minutes, ...others, stormMinutes: minutes, faults: ['kill'], awayMax: 3, veterans: [] };
  }
  const { hours, ...others } = toldOptions({ name: 'soak', about: 'Runs rounds of mixed load, faults and checks, and monitors memory and file descriptors.' }, { hours: amount(1, 'duration of the run'), ...common });
  return { kind: 'soak', minutes: 60 * hours, ...others, ...inRounds(60 * hours) };
}

/** An hour has about fifteen rounds, which is what it takes to tell growth from chance. */
function inRounds(minutes: number): Storms {
  return { stormMinutes: Math.min(4, Math.max(1, minutes / 20)), faults: ['kill', 'freeze', 'stop'], awayMax: 2, veterans: ['tracker-1', 'seeder-1', 'gateway-1'] };
}
