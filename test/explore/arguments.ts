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
  const told = toldOptions({ name: 'explore', about: 'Goes through every history of small clusters, within bounds.', names: configurations.map(({ name }) => name) }, {
    nodes: whole(undefined, 'nodes, instead of what the configuration says'), terms: whole(undefined, 'the same for terms', 0), entries: whole(undefined, 'for entries', 0), messages: whole(undefined, 'for messages', 0),
    minutes: amount(undefined, 'processor time for each configuration'), states: whole(statesMax, 'states of each configuration'),
  });
  const bounds: Partial<Bounds & Pick<Configuration, 'nodes'>> = Object.fromEntries((['nodes', 'terms', 'entries', 'messages'] as const).flatMap((name) => (told[name] === undefined ? [] : [[name, told[name]]])));
  return {
    chosen: configurations.filter(({ name }) => told.names.includes(name)).map((configuration) => ({ ...configuration, ...bounds })),
    secondsMax: 60 * (told.minutes ?? Infinity), statesMax: told.states,
  };
}
