// Planted bugs in tree leases: exclusive access, visibility to other clients, recall and expiry.

import type { PlantedBug } from '../planted-bug.ts';

export const leaseBugs: readonly PlantedBug[] = [
  {
    id: 'silent-holder-is-passed-by',
    what: 'A client modifies the tree of an unresponsive holder, which is not notified when it reconnects.',
    file: 'src/storage/meta/core/whole-batch.ts',
    find: 'function leasedToOthers({ draft }: Context, { holder }: BatchCommand): ReadonlySet<Ino> {\n  const leases = leasesOf(draft);',
    replace:
      'function leasedToOthers({ draft, age }: Context, { holder }: BatchCommand): ReadonlySet<Ino> {\n  const leases = leasesOf(draft).filter(({ renewed }) => renewed + 10_000 > age);',
    detectors: ['test/meta/tree-leases.test.ts'],
  },
  {
    id: 'group-told-twice',
    what: 'A batch that conflicts with a lease is not rolled back, and is applied again on retry.',
    file: 'src/storage/meta/core/whole-batch.ts',
    find: 'throw error;\n    draft.rollbackHeld();\n',
    replace: 'throw error;\n',
    detectors: ['cluster simulator', 'test/meta/tree-footprint.test.ts'],
  },
  {
    id: 'recall-is-lost',
    what: 'A lease is not recalled, so other clients wait until it is released or expires.',
    file: 'src/storage/meta/core/leases/tree-leases.ts',
    find: 'isTarget(lease) ? { ...lease, recalled: context.age } : lease',
    replace: 'lease',
    detectors: ['cluster simulator', 'test/meta/tree-leases.test.ts'],
  },
  {
    id: 'recall-without-end',
    what: 'A client can renew a recalled lease indefinitely, which blocks other clients.',
    file: 'src/storage/meta/core/records/records-leases.ts',
    find: 'Math.min(renewed + limits.treeLeaseMs, (recalled ?? Infinity) + limits.treeRecallMs)',
    replace: 'Math.max(renewed + limits.treeLeaseMs, recalled ?? 0)',
    detectors: ['test/meta/tree-leases.test.ts'],
  },
  {
    id: 'recall-ends-by-taking-again',
    what: 'A client can cancel a recall by taking the lease again.',
    file: 'src/storage/meta/core/leases/tree-leases.ts',
    find: '(lease.holder !== holder || lease.recalled !== undefined)',
    replace: 'lease.holder !== holder',
    detectors: ['test/meta/tree-leases.test.ts'],
  },
  {
    id: 'silent-holder-goes-on',
    what: 'A disconnected client keeps using its tree after its lease may have expired.',
    file: 'src/client/trees/cluster-tree.ts',
    find: 'return remainingMs <= limits.treeLeaseMarginMs;',
    replace: 'return remainingMs <= -60_000;',
    detectors: ['cluster simulator', 'test/client/trees.test.ts'],
  },
  {
    id: 'group-sent-as-a-new-one',
    what: 'A client that receives no response to a flush resends it as a new request.',
    file: 'src/client/wire/session.ts',
    find: 'wasUnsure ||= isUnknown;',
    replace: 'if (isUnknown) return { outcomes: batch.map(() => gone), unsure: false };',
    detectors: ['cluster simulator', 'test/client/trees.test.ts'],
  },
  {
    id: 'group-told-under-any-lease',
    what: 'A flush that arrives after its lease is lost is accepted under the lease of another client.',
    file: 'src/storage/meta/core/leases/write-back.ts',
    find: 'leasesOf(context.draft).filter((lease) => lease.holder === holder)',
    replace: '[...leasesOf(context.draft)]',
    detectors: ['cluster simulator', 'test/meta/tree-leases.test.ts'],
  },
  {
    id: 'reads-pass-by-leases',
    what: 'A read does not wait for the lease holder, and misses its unflushed changes.',
    file: 'src/roles/tracker/tree-recalls.ts',
    find: 'return trees.length === 0 ? {',
    replace: 'return trees.length >= 0 ? {',
    detectors: ['cluster simulator', 'src/roles/tracker/tree-recalls.test.ts'],
  },
];
