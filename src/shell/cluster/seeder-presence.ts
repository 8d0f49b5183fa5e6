// Which seeders `repair --wait` waits for. A seeder that was just stopped or killed looks well for some seconds: its last
// heartbeat is young, and what it reported still counts. So each of them has to be heard again after the waiting began.

import { limits } from '../../base/limits.ts';
import type { SeederRow } from '../../protocol/seeder-admin-api.ts';

/** Says of each seeder that is not proved to be here what it is waited for. `watchedMs`: how long the caller has been looking. */
export function missingSeeders(seeders: readonly SeederRow[], watchedMs: number): readonly string[] {
  const silent: string[] = [];
  const away = seeders.flatMap((seeder): readonly string[] => {
    const why = whyAway(seeder);
    if (why !== undefined) return [`${seeder.name} ${why}`];
    if ((seeder.silentMs ?? Number.POSITIVE_INFINITY) >= watchedMs) silent.push(seeder.name);
    return [];
  });
  return silent.length === 0 ? away : [...away, `waiting for a sign of life from ${silent.join(', ')}`];
}

function whyAway({ name, state, silentMs }: SeederRow): string | undefined {
  const isSilent = silentMs === undefined || silentMs >= limits.suspectMs;
  switch (state) {
    case 'maintenance':
      return 'was stopped and is not back yet';
    case 'suspect':
      return 'does not answer';
    case 'down':
      return `is down: start it, or give it up with \`seeder remove ${name} --lost\``;
    case 'wiped':
      return `has an empty disk: \`seeder replace ${name}\` lets it in`;
    case 'cordoned':
    case 'draining':
      return isSilent ? 'is away' : undefined;
    case 'up':
    case 'removed':
      return undefined;
    default:
      return state satisfies never;
  }
}
