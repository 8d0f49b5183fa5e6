// The command line of the explorer.

import { amount, toldOptions, whole } from '../support/told-options.ts';
import type { Bounds, Configuration } from './configuration.ts';
import { configurations } from './configurations.ts';
import type { Limits } from './explore.ts';

export interface Arguments extends Limits {
  readonly chosen: readonly Configuration[];
}

/** What fits into 2 GB. */
const statesMax = 80_000_000;

export function readArguments(): Arguments {
  const told = toldOptions({ name: 'explore', about: 'Explores every execution of small clusters, within bounds.', names: configurations.map(({ name }) => name) }, {
    nodes: whole(undefined, 'override the number of nodes'), terms: whole(undefined, 'override the limit on terms', 0), entries: whole(undefined, 'override the limit on entries', 0), messages: whole(undefined, 'override the limit on messages', 0),
    minutes: amount(undefined, 'CPU time limit per configuration'), states: whole(statesMax, 'state limit per configuration'),
  });
  const bounds: Partial<Bounds & Pick<Configuration, 'nodes'>> = Object.fromEntries((['nodes', 'terms', 'entries', 'messages'] as const).flatMap((name) => (told[name] === undefined ? [] : [[name, told[name]]])));
  return {
    chosen: configurations.filter(({ name }) => told.names.includes(name)).map((configuration) => ({ ...configuration, ...bounds })),
    secondsMax: 60 * (told.minutes ?? Infinity), statesMax: told.states,
  };
}
