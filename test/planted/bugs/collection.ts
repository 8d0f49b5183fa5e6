// Planted bugs in collection: whose word is enough to delete, what a stamp protects, and how old something is.

import type { PlantedBug } from '../planted-bug.ts';

export const collectionBugs: readonly PlantedBug[] = [
  {
    id: 'feed-alone-deletes', what: 'A seeder deletes the chunks that the feed condemned, regardless of their current state in the log.',
    file: 'src/roles/seeder/duties/collect.ts',
    find: "if (verdict?.kind === 'condemned') byIndex.set(verdict.index, [...byIndex.get(verdict.index) ?? [], key]);",
    replace: "if (verdict !== undefined) byIndex.set(page[i]?.condemnedAt as LogIndex, [...byIndex.get(page[i]?.condemnedAt as LogIndex) ?? [], key]);",
    detectors: ['test/collection/interleavings.test.ts', 'src/roles/seeder/duties/collect.test.ts'],
  },
  {
    id: 'stamps-protect-nothing', what: 'A chunk is deleted although a writer touched it after it was condemned.',
    file: 'src/storage/chunks/chunk-tasks.ts',
    find: 'row.stamp >= decidedAt || ',
    replace: '',
    detectors: ['test/contract/chunk-store.test.ts'],
  },
  {
    id: 'live-again-and-deleted', what: 'A chunk that the feed has marked live again is deleted, and is not recorded as missing.',
    file: 'src/storage/chunks/chunk-tasks.ts',
    find: " || (why !== 'released' && row.mark.kind !== 'condemned')",
    replace: '',
    detectors: ['test/contract/chunk-store.test.ts'],
  },
  {
    id: 'old-stamps-publish', what: 'A file is published with chunks that were condemned after its writer touched them.',
    file: 'src/storage/meta/core/content/chunk-refs.ts',
    find: 'chunk?.condemned !== undefined && chunk.condemned >= claim.stamp',
    replace: 'chunk?.condemned === -1',
    detectors: ['test/collection/interleavings.test.ts', 'test/meta/chunks.test.ts'],
  },
  {
    id: 'referenced-and-condemned', what: 'A chunk that the leader proposes is condemned even if a file references it by then.',
    file: 'src/storage/meta/core/content/collect.ts',
    find: 'row.count > 0 || ',
    replace: '',
    detectors: ['test/meta/chunks.test.ts'],
  },
  {
    id: 'moved-on-an-old-stamp', what: 'Small files are moved into a chunk that was condemned, or whose partition changed, after it was stored.',
    file: 'src/storage/meta/core/content/relocate.ts',
    find: 'chunkBytes: limits.chunkBytesMax, stamp }',
    replace: 'chunkBytes: limits.chunkBytesMax, stamp: (context.index - 1) as typeof stamp }',
    detectors: ['test/meta/bundles.test.ts'],
  },
  {
    id: 'deleted-in-a-full-bundle', what: 'A permanently deleted file stays in its bundle while most of the bundle is in use.',
    file: 'src/storage/meta/query-bundles.ts',
    find: 'if (marked.index > 0) {',
    replace: 'if (marked.index < 0) {',
    detectors: ['src/roles/tracker/duties/bundle.test.ts'],
  },
  {
    id: 'purged-and-readable', what: 'A purge removes deleted chunks from the index, but leaves their bytes on disk.',
    file: 'src/storage/chunks/quarantine.ts',
    find: 'await this.#eraser.erase(erased);',
    replace: '',
    detectors: ['src/storage/chunks/segment-chunk-store.test.ts'],
  },
  {
    id: 'young-strays', what: 'The last index before the start of an hour counts as old, although it may have been read a moment ago.',
    file: 'src/storage/meta/core/horizon.ts',
    find: '(mark ?? 0) - 1',
    replace: 'mark ?? 0',
    detectors: ['src/roles/tracker/stray-watch.test.ts'],
  },
  {
    id: 'full-disks-stay-full', what: 'Only mostly dead segments are compacted, however little space is left.',
    file: 'src/storage/chunks/compactor.ts',
    find: 'segmentToCompact(sealed, room)',
    replace: "segmentToCompact(sealed, 'ample')",
    detectors: ['src/storage/chunks/segment-chunk-store.test.ts'],
  },
];
