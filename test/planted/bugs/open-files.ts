// Planted bugs in a mount's open files.

import type { PlantedBug } from '../planted-bug.ts';

export const openFileBugs: readonly PlantedBug[] = [
  {
    id: 'open-file-written-back-late',
    what: 'A mount writes an open file back after minutes instead of seconds.',
    file: 'src/mount/write-back.ts',
    find: 'clock.schedule(limits.mountWriteBackMs,',
    replace: 'clock.schedule(100 * limits.mountWriteBackMs,',
    detectors: ['open-files'],
  },
  {
    id: 'append-overwrites-append',
    what: 'Data that a mount appends overwrites what another client has appended meanwhile.',
    file: 'src/client/edit/file-draft.ts',
    find: "mode === 'appended' ? base.bytes - old.base.bytes : 0",
    replace: '0',
    detectors: ['test/client/draft.test.ts', 'open-files'],
  },
];
