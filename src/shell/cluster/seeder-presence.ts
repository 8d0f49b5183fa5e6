// Determines which seeders `repair --wait` waits for. A seeder that was just stopped or killed appears healthy for a
// few seconds, because its last heartbeat is recent and its reports still count. Every seeder must therefore send a
// heartbeat after the wait began.

import { limits } from '../../base/limits.ts';
import type { SeederRow } from '../../protocol/seeder-admin-api.ts';

/** Describes each seeder that is not confirmed to be up. `watchedMs` is how long the caller has been waiting. */
export function missingSeeders(seeders: readonly SeederRow[], watchedMs: number): readonly string[] {
  const silent: string[] = [];
  const away = seeders.flatMap((seeder): readonly string[] => {
    const why = whyAway(seeder);
    if (why !== undefined) return [`${seeder.name} ${why}`];
    if ((seeder.silentMs ?? Number.POSITIVE_INFINITY) >= watchedMs) silent.push(seeder.name);
    return [];
  });
  return silent.length === 0 ? away : [...away, `waiting for a heartbeat from ${silent.join(', ')}`];
}

function whyAway({ name, state, silentMs }: SeederRow): string | undefined {
  const isSilent = silentMs === undefined || silentMs >= limits.suspectMs;
  switch (state) {
    case 'maintenance':
      return 'was stopped and has not restarted yet';
    case 'suspect':
      return 'is not responding';
    case 'down':
      return `is down: start it, or remove it with \`seeder remove ${name} --lost\``;
    case 'wiped':
      return `has an empty disk: run \`seeder replace ${name}\` to rebuild it`;
    case 'cordoned':
    case 'draining':
      return isSilent ? 'is offline' : undefined;
    case 'up':
    case 'removed':
      return undefined;
    default:
      return state satisfies never;
  }
}
