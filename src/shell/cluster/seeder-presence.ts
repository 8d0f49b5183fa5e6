// Determines which seeders `repair --wait` waits for. A seeder that was just stopped or killed appears healthy for a
// few seconds, because its last heartbeat is recent and its reports still count. Every seeder must therefore send a
// heartbeat after the wait began.

import { limits } from '../../base/limits.ts';
import type { SeederRow } from '../../protocol/seeder-admin-api.ts';

/** Describes each seeder that is not confirmed to be up. `waitedMs` is how long the caller has been waiting. */
export function missingSeeders(seeders: readonly SeederRow[], waitedMs: number): readonly string[] {
  const unconfirmed: string[] = [];
  const offline = seeders.flatMap((seeder): readonly string[] => {
    const reason = offlineReason(seeder);
    if (reason !== undefined) return [`${seeder.name} ${reason}`];
    if ((seeder.silentMs ?? Number.POSITIVE_INFINITY) >= waitedMs) unconfirmed.push(seeder.name);
    return [];
  });
  return unconfirmed.length === 0 ? offline : [...offline, `waiting for a heartbeat from ${unconfirmed.join(', ')}`];
}

function offlineReason({ name, state, silentMs }: SeederRow): string | undefined {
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
