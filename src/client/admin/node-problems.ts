// The problems of nodes that leave all data readable. The shell, the console and alarms agree on them.

import { machineNameOf } from '../../model/machine-name.ts';
import type { ClusterStatus, TrackerStatus } from '../../protocol/status-api.ts';

export function hasProblem({ role, state, disk = 'ample', stalled }: TrackerStatus): boolean {
  return role === 'unreachable' || state === 'differs' || disk !== 'ample' || stalled === true;
}

/** The nodes whose clocks are wrong, one for each machine. */
export function wrongClocks({ trackers, seeders }: ClusterStatus): ReadonlyMap<string, number> {
  return new Map(
    [...seeders, ...trackers].flatMap(({ name, clockAheadMs }) =>
      clockAheadMs === undefined ? [] : [[machineNameOf(name), clockAheadMs]],
    ),
  );
}

/** The only disk that receives new files, while a cluster of two disks writes without the other. */
export function soleWritingDisk({ seeders }: ClusterStatus): string | undefined {
  const listed = seeders.filter(({ unlisted }) => !unlisted);
  const isOtherAway = seeders.some(
    ({ unlisted, state, condition }) => unlisted && (state !== 'up' || condition === 'closed'),
  );
  return listed.length === 1 && isOtherAway ? listed[0]?.name : undefined;
}
