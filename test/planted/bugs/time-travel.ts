// Planted bugs in what goes back in time, and in what bounds and orders clients: history, copies, snapshots, quotas, advisory locks.

import type { PlantedBug } from '../planted-bug.ts';

export const timeTravelBugs: readonly PlantedBug[] = [
  {
    id: 'past-is-one-entry-early', what: 'A read as of an entry omits the changes made by that entry.',
    file: 'src/storage/meta/past-view.ts',
    find: 'if (present !== undefined && present.since.index <= at)',
    replace: 'if (present !== undefined && present.since.index < at)',
    detectors: ['simulator', 'cluster simulator'],
  },
  {
    id: 'snapshots-keep-nothing', what: 'History is pruned even if a snapshot references it.',
    file: 'src/storage/meta/core/history/snapshots.ts',
    find: 'row.index >= since.index && row.index < until.index',
    replace: 'row.index < since.index && row.index >= until.index',
    detectors: ['cluster simulator', 'test/meta/snapshots.test.ts'],
  },
  {
    id: 'dropped-snapshots-keep-all', what: 'History that was retained for a snapshot is not pruned after the snapshot is deleted.',
    file: 'src/storage/meta/core/history/snapshots.ts',
    find: 'if (held.has(kept.snapshot) || ',
    replace: 'if (kept.snapshot > 0 || ',
    detectors: ['cluster simulator', 'test/meta/snapshots.test.ts'],
  },
  {
    id: 'copies-are-not-counted', what: 'Copying a file does not increment the reference count, so its chunks are freed with the original.',
    file: 'src/storage/meta/core/namespace/attach.ts',
    find: "insertInode(context, ino, inode, 'shared');",
    replace: "insertInode(context, ino, inode, 'fresh');",
    detectors: ['cluster simulator', 'test/meta/attach.test.ts'],
  },
  {
    id: 'undo-overrules-others', what: 'An undo reverts later changes by other users without being forced.',
    file: 'src/storage/meta/core/history/take-back.ts',
    find: "if (task.conflicts === 'refuse') throw conflict(task, reason);",
    replace: '',
    detectors: ['test/meta/undo.test.ts'],
  },
  {
    id: 'full-trees-are-stuck', what: 'Usage that exceeds a quota cannot be reduced, unless the result fits the quota.',
    file: 'src/storage/meta/core/namespace/tree-quota.ts',
    find: 'if (treeBytes > bytes && treeBytes > before.bytes)',
    replace: 'if (treeBytes > bytes)',
    detectors: ['cluster simulator', 'test/meta/model.test.ts'],
  },
  {
    id: 'renewed-leases-end', what: 'Renewing a lease does not extend it.',
    file: 'src/storage/meta/core/leases/locks.ts',
    find: 'renewed: context.age }',
    replace: 'renewed: held.find((hold) => hold.owner === owner)?.renewed ?? context.age }',
    detectors: ['cluster simulator', 'test/meta/locks.test.ts'],
  },
];
