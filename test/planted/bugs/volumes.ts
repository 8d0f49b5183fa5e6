// Mistakes in leases on directories with a quota.

import type { PlantedBug } from '../planted-bug.ts';

const detectors = ['test/journal/volumes.test.ts'] as const;
const file = 'src/mount/leased/journal/journaled-draft.ts';

export const volumeBugs: readonly PlantedBug[] = [
  {
    id: 'write-back-ignores-quota',
    what: 'A mount does not count the growth of files in its cache.',
    file: 'src/mount/leased/core/write-nodes.ts',
    find: 'reserveGrowth(node.info, bytes)',
    replace: 'reserveGrowth(node.info, 0)',
    detectors,
  },
  {
    id: 'journal-ignores-quota',
    what: "A file's first journal record is not counted against the quota.",
    file,
    find: 'reserveLength(node, this.bytes) ===',
    replace: 'reserveLength(node, 0) ===',
    detectors,
  },
  {
    id: 'synced-file-outgrows-quota',
    what: 'A file with journal records grows without a reservation.',
    file,
    find: 'links: 1 }, bytes)',
    replace: 'links: 1 }, 0)',
    detectors,
  },
];
