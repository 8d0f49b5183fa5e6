// Planted bugs in placement: who is listed, who is still needed, and who may let go (docs/ARCHITECTURE.md, "Placement").

import type { PlantedBug } from '../planted-bug.ts';

const movingLists = 'test/sim/cases/moving-lists.test.ts';

export const placementBugs: readonly PlantedBug[] = [
  {
    id: 'settled-without-proofs', what: 'A list settles although the reports of its seeders do not match the live chunks.',
    file: 'src/roles/tracker/duties/settle.ts',
    find: "const proof = comparison.kind === 'equal' ? comparison.proof : undefined;",
    replace: "const proof = comparison.kind === 'equal' && comparison.proof !== undefined ? comparison.proof : { index: lists.since, deletionsPending: 0 };",
    detectors: ['cluster simulator', 'src/roles/tracker/duties/settle.test.ts'],
  },
  {
    id: 'before-forgets', what: 'A list that moves twice records only its most recent seeders.',
    file: 'src/storage/meta/core/placement/layout.ts',
    find: 'const before = union(old.before, old.now);',
    replace: 'const before = [...old.now];',
    detectors: [movingLists, 'cluster simulator'],
  },
  {
    id: 'late-writers-publish', what: 'A file is published although a list changed after its writer had read the layout.',
    file: 'src/storage/meta/core/content/chunk-refs.ts',
    find: 'if (since > claim.stamp) throw',
    replace: 'if (since > claim.stamp + 1e9) throw',
    detectors: [movingLists, 'cluster simulator', 'test/meta/chunks.test.ts'],
  },
  {
    id: 'released-before-settled', what: 'A seeder releases its chunks as soon as it is no longer listed for new writes.',
    file: 'src/roles/seeder/duties/release.ts',
    find: "return lists.before.includes(self) ? 'all' : 'nothing';",
    replace: "return 'nothing';",
    detectors: ['cluster simulator', 'src/roles/seeder/duties/release.test.ts'],
  },
  {
    id: 'released-on-an-old-layout', what: 'A seeder releases chunks based on its cached layout, without fetching the current layout.',
    file: 'src/roles/seeder/duties/release.ts',
    find: 'const layout = await this.#deps.layout.refresh(signal);',
    replace: 'const layout = this.#deps.layout.current() ?? await this.#deps.layout.refresh(signal);',
    detectors: ['cluster simulator', 'src/roles/seeder/duties/release.test.ts'],
  },
  {
    id: 'released-and-listed-again', what: 'A release in progress continues after its seeder is listed again.',
    file: 'src/roles/seeder/duties/release.ts',
    find: ' || this.#nowKept(partition) !== kept',
    replace: '',
    detectors: [movingLists, 'cluster simulator', 'src/roles/seeder/duties/release.test.ts'],
  },
  {
    id: 'reports-before-following', what: 'A restarted seeder reports the inventory that it had when it stopped.',
    file: 'src/roles/seeder/duties/follow-feed.ts',
    find: "layout === undefined || this.#state === 'catching-up'",
    replace: 'layout === undefined',
    detectors: ['cluster simulator', 'src/roles/seeder/duties/follow-feed.test.ts'],
  },
  {
    id: 'empty-disks-are-welcome', what: 'A seeder whose disk was replaced rejoins as if it still had its chunks.',
    file: 'src/storage/meta/core/placement/seeders.ts',
    find: 'if (old.incarnation !== command.incarnation) {',
    replace: 'if (old.state === \'removed\' && old.incarnation !== command.incarnation) {',
    detectors: ['test/meta/chunks.test.ts'],
  },
  {
    id: 'age-by-the-wall', what: 'The cluster age is read from the wall clock of the leader.',
    file: 'src/roles/tracker/cluster-age.ts',
    find: 'this.#base.age + (this.#clock.monotonicMs() - this.#base.atMs)',
    replace: 'this.#clock.wallMs() - 1_800_000_000_000',
    detectors: ['test/sim/cases/wall-clock.test.ts'],
  },
];
