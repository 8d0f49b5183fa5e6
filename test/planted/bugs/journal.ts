// Planted bugs in the journal that makes `fsync` on a mount durable (docs/decisions/0294-journal-for-fsync.md).

import type { PlantedBug } from '../planted-bug.ts';

export const journalBugs: readonly PlantedBug[] = [
  {
    id: 'record-replayed-twice',
    what: 'A commit of a group leaves its journal records, so the leader applies them again.',
    file: 'src/storage/meta/core/telling.ts',
    find: 'removeStream(context.draft, { top: lease.top, file: groupStream });',
    replace: '',
    detectors: ['cluster simulator'],
  },
  {
    id: 'write-replayed-twice',
    what: 'A publish of a file leaves its journal records, so the leader writes them over a later version.',
    file: 'src/storage/meta/core/journal/append.ts',
    find: 'if (lease.holder === holder) removeStream',
    replace: 'if (lease.holder === undefined) removeStream',
    detectors: ['cluster simulator'],
  },
  {
    id: 'record-not-replayed',
    what: 'The leader does not replay the last record of a stream.',
    file: 'src/storage/meta/held/journal.ts',
    find: '{ length: records }',
    replace: '{ length: Math.max(1, records - 1) }',
    detectors: ['cluster simulator'],
  },
  {
    id: 'record-accepted-after-lease',
    what: 'A journal record is acknowledged although its lease has ended.',
    file: 'src/storage/meta/core/journal/append.ts',
    find: "lease.user !== batch.user) throw refusal('lease-lost');",
    replace: 'lease.user !== batch.user) return { ok: true, index };',
    detectors: ['cluster simulator'],
  },
];
