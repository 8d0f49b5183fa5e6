// Planted bugs in tree leases: exclusive access, visibility to other clients, recall and expiry.

import type { PlantedBug } from '../planted-bug.ts';

export const leaseBugs: readonly PlantedBug[] = [
  {
    id: 'silent-holder-is-passed-by',
    what: 'A client changes the tree of a silent holder, and the holder does not learn of it when it comes back.',
    file: 'src/storage/meta/core/whole-batch.ts',
    find: 'function leasedToOthers({ draft }: Context, { holder }: BatchCommand): ReadonlySet<Ino> {\n  const leases = leasesOf(draft);',
    replace:
      'function leasedToOthers({ draft, age }: Context, { holder }: BatchCommand): ReadonlySet<Ino> {\n  const leases = leasesOf(draft).filter(({ renewed }) => renewed + 10_000 > age);',
    detectors: ['test/meta/tree-leases.test.ts'],
  },
  {
    id: 'group-told-twice',
    what: 'What a batch did stays although it was refused for a lease, and is done again afterwards.',
    file: 'src/storage/meta/core/whole-batch.ts',
    find: '    draft.rollbackHeld();\n',
    replace: '',
    detectors: ['cluster simulator', 'test/meta/tree-reach.test.ts'],
  },
  {
    id: 'recall-is-lost',
    what: 'A lease is not recalled: others wait until its holder gives it back, or is silent.',
    file: 'src/storage/meta/core/leases/tree-leases.ts',
    find: 'isTarget(lease) ? { ...lease, recalled: context.age } : lease',
    replace: 'lease',
    detectors: ['cluster simulator', 'test/meta/tree-leases.test.ts'],
  },
  {
    id: 'recall-without-end',
    what: 'A client that renews its lease for ever keeps others waiting for ever, although the lease was recalled.',
    file: 'src/storage/meta/core/records/records-leases.ts',
    find: 'Math.min(renewed + limits.treeLeaseMs, (recalled ?? Infinity) + limits.treeRecallMs)',
    replace: 'Math.max(renewed + limits.treeLeaseMs, recalled ?? 0)',
    detectors: ['test/meta/tree-leases.test.ts'],
  },
  {
    id: 'recall-ends-by-taking-again',
    what: 'A client that has to give a lease back takes the tree again, and nobody remembers who waits.',
    file: 'src/storage/meta/core/leases/tree-leases.ts',
    find: '(lease.holder !== holder || lease.recalled !== undefined)',
    replace: 'lease.holder !== holder',
    detectors: ['test/meta/tree-leases.test.ts'],
  },
  {
    id: 'silent-holder-goes-on',
    what: 'A client that does not hear the trackers goes on in its tree after they may have let another client in.',
    file: 'src/client/trees/cluster-tree.ts',
    find: 'return leftMs <= limits.treeLeaseMarginMs;',
    replace: 'return leftMs <= -60_000;',
    detectors: ['cluster simulator', 'test/client/trees.test.ts'],
  },
  {
    id: 'group-sent-as-a-new-one',
    what: 'A client that got no answer to a group sends it once more as another one.',
    file: 'src/client/wire/session.ts',
    find: 'wasUnsure ||= isUnknown;',
    replace: 'if (isUnknown) return { outcomes: batch.map(() => gone), unsure: false };',
    detectors: ['cluster simulator', 'test/client/trees.test.ts'],
  },
  {
    id: 'group-told-under-any-lease',
    what: 'A group that comes after its lease has ended is taken where another client has a lease by now.',
    file: 'src/storage/meta/core/leases/write-back.ts',
    find: 'leasesOf(context.draft).filter((lease) => lease.holder === holder)',
    replace: '[...leasesOf(context.draft)]',
    detectors: ['cluster simulator', 'test/meta/tree-leases.test.ts'],
  },
  {
    id: 'reads-pass-by-leases',
    what: 'A client that reads does not wait for the holder of a lease, and sees what the trackers know.',
    file: 'src/roles/tracker/tree-recalls.ts',
    find: 'return trees.length === 0 ? {',
    replace: 'return trees.length >= 0 ? {',
    detectors: ['cluster simulator', 'src/roles/tracker/tree-recalls.test.ts'],
  },
];
