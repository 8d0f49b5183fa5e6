// Planted bugs in the recovery from one survivor, and in the treatment of wrong clocks.

import type { PlantedBug } from '../planted-bug.ts';

export const recoveryBugs: readonly PlantedBug[] = [
  {
    id: 'superseded-majority-goes-on',
    what: 'A former member that has met the recovered cluster does not remember it, and forms a majority again.',
    file: 'src/roles/tracker/recovery/supersession.ts',
    find: '    if (error !== undefined) throw await this.explain(error);',
    replace: '',
    detectors: ['recovery simulator'],
  },
  {
    id: 'unknown-chunks-collected-at-once',
    what: 'After a recovery, seeders collect the chunks that only a newer tracker knows.',
    file: 'src/storage/meta/core/recovered.ts',
    find: 'horizonIndex(rows, age) > recovery ? 0 : recovery',
    replace: 'horizonIndex(rows, age) >= 0 ? 0 : recovery',
    detectors: ['recovery simulator'],
  },
  {
    id: 'time-runs-backwards',
    what: 'A clock that is behind the last entry is believed, and history gets its time.',
    file: 'src/storage/meta/core/time/time-record.ts',
    find: 'clockMs < expectedMs ? Math.max(record.floorMs, expectedMs) : record.floorMs',
    replace: 'record.floorMs',
    detectors: ['recovery simulator'],
  },
  {
    id: 'lifecycle-believes-a-leap',
    what: "Lifecycle rules follow the leader's clock as soon as it leaps.",
    file: 'src/roles/tracker/s3/bucket-sweeper.ts',
    find: 'await this.#deps.proposer.time.safeTime(signal)',
    replace: 'nowOf(this.#deps)',
    detectors: ['recovery simulator'],
  },
];
