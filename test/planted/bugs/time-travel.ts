// Planted bugs in what goes back in time, and in what bounds and orders clients: history, copies, snapshots, quotas, advisory locks.

import type { PlantedBug } from '../planted-bug.ts';

export const timeTravelBugs: readonly PlantedBug[] = [
  {
    id: 'past-is-one-entry-early', what: 'A read as of an entry does not show what that very entry changed.',
    file: 'src/storage/meta/past-view.ts',
    find: 'if (present !== undefined && present.since.index <= at)',
    replace: 'if (present !== undefined && present.since.index < at)',
    detectors: ['simulator', 'cluster simulator'],
  },
  {
    id: 'snapshots-keep-nothing', what: 'What a snapshot shows is forgotten like everything else.',
    file: 'src/storage/meta/core/history/snapshots.ts',
    find: 'row.index >= since.index && row.index < until.index',
    replace: 'row.index < since.index && row.index >= until.index',
    detectors: ['cluster simulator', 'test/meta/snapshots.test.ts'],
  },
  {
    id: 'dropped-snapshots-keep-all', what: 'What was kept for a snapshot stays when the snapshot is gone.',
    file: 'src/storage/meta/core/history/snapshots.ts',
    find: 'if (held.has(kept.snapshot) || ',
    replace: 'if (kept.snapshot > 0 || ',
    detectors: ['cluster simulator', 'test/meta/snapshots.test.ts'],
  },
  {
    id: 'copies-are-not-counted', what: 'A copied file does not count as one more that has its chunks, which go with the file that it is a copy of.',
    file: 'src/storage/meta/core/namespace/attach.ts',
    find: "insertInode(context, ino, inode, 'shared');",
    replace: "insertInode(context, ino, inode, 'fresh');",
    detectors: ['cluster simulator', 'test/meta/attach.test.ts'],
  },
  {
    id: 'undo-overrules-others', what: 'An undo takes back what somebody else changed since, without being told to.',
    file: 'src/storage/meta/core/history/take-back.ts',
    find: "if (task.conflicts === 'refuse') throw conflict(task, reason);",
    replace: '',
    detectors: ['test/meta/undo.test.ts'],
  },
  {
    id: 'full-trees-are-stuck', what: 'Whoever is over a quota cannot even make it less, unless all of it fits afterwards.',
    file: 'src/storage/meta/core/namespace/tree-quota.ts',
    find: 'if (treeBytes > bytes && treeBytes > before.bytes)',
    replace: 'if (treeBytes > bytes)',
    detectors: ['cluster simulator', 'test/meta/model.test.ts'],
  },
  {
    id: 'renewed-leases-end', what: 'A lease that is renewed still ends when it first would have.',
    file: 'src/storage/meta/core/leases/locks.ts',
    find: 'renewed: context.age }',
    replace: 'renewed: held.find((hold) => hold.owner === owner)?.renewed ?? context.age }',
    detectors: ['cluster simulator', 'test/meta/locks.test.ts'],
  },
];
