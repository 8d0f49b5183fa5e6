// Planted bugs in a mount's open files. Their only detector is the model test in `test/open-files`.

import type { PlantedBug } from '../planted-bug.ts';

const bugs: readonly Omit<PlantedBug, 'detectors'>[] = [
  {
    id: 'open-file-written-back-late',
    what: 'A mount writes an open file back after minutes instead of seconds.',
    file: 'src/mount/write-back.ts',
    find: 'clock.schedule(limits.mountWriteBackMs,',
    replace: 'clock.schedule(100 * limits.mountWriteBackMs,',
  },
  {
    id: 'append-overwrites-append',
    what: 'Data that a mount appends overwrites what another client has appended meanwhile.',
    file: 'src/client/edit/file-draft.ts',
    find: "mode === 'appended' ? base.bytes - old.base.bytes : 0",
    replace: '0',
  },
];

export const openFileBugs: readonly PlantedBug[] = bugs.map((bug) => ({ ...bug, detectors: ['open-files'] }));
