// Planted bugs in collection: whose word is enough to delete, what a stamp protects, and how old something is.

import type { PlantedBug } from '../planted-bug.ts';

export const collectionBugs: readonly PlantedBug[] = [
  {
    id: 'feed-alone-deletes', what: 'A seeder deletes what the feed condemned, whatever the log says by now.',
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
    id: 'live-again-and-deleted', what: 'A chunk is deleted although the feed called it live again meanwhile, and nobody misses it.',
    file: 'src/storage/chunks/chunk-tasks.ts',
    find: " || (why !== 'released' && row.mark.kind !== 'condemned')",
    replace: '',
    detectors: ['test/contract/chunk-store.test.ts'],
  },
  {
    id: 'old-stamps-publish', what: 'A file is published with chunks that were condemned after its writer had asked for them.',
    file: 'src/storage/meta/core/content/chunk-refs.ts',
    find: 'chunk?.condemned !== undefined && chunk.condemned >= claim.stamp',
    replace: 'chunk?.condemned === -1',
    detectors: ['test/collection/interleavings.test.ts', 'test/meta/chunks.test.ts'],
  },
  {
    id: 'referenced-and-condemned', what: 'The log condemns what the leader names, also when a file references it by then.',
    file: 'src/storage/meta/core/content/collect.ts',
    find: 'row.count > 0 || ',
    replace: '',
    detectors: ['test/meta/chunks.test.ts'],
  },
  {
    id: 'moved-on-an-old-stamp', what: 'Small files move into a chunk that was condemned, or whose partition changed, since it was stored.',
    file: 'src/storage/meta/core/content/relocate.ts',
    find: 'chunkBytes: limits.chunkBytesMax, stamp }',
    replace: 'chunkBytes: limits.chunkBytesMax, stamp: (context.index - 1) as typeof stamp }',
    detectors: ['test/meta/bundles.test.ts'],
  },
  {
    id: 'deleted-in-a-full-bundle', what: 'A file that was deleted for good stays in its bundle while most of that is in use.',
    file: 'src/storage/meta/query-bundles.ts',
    find: 'if (marked.index > 0) {',
    replace: 'if (marked.index < 0) {',
    detectors: ['src/roles/tracker/duties/bundle.test.ts'],
  },
  {
    id: 'purged-and-readable', what: 'A purge forgets deleted chunks and leaves their bytes on the disk.',
    file: 'src/storage/chunks/quarantine.ts',
    find: 'await this.#eraser.erase(erased);',
    replace: '',
    detectors: ['src/storage/chunks/segment-chunk-store.test.ts'],
  },
  {
    id: 'young-strays', what: 'The last index before an hour began counts as old, though it may have been read a moment ago.',
    file: 'src/storage/meta/core/horizon.ts',
    find: '(mark ?? 0) - 1',
    replace: 'mark ?? 0',
    detectors: ['src/roles/tracker/stray-watch.test.ts'],
  },
  {
    id: 'full-disks-stay-full', what: 'Only segments that are mostly dead are rewritten, however little room is left.',
    file: 'src/storage/chunks/compactor.ts',
    find: 'segmentToCompact(sealed, room)',
    replace: "segmentToCompact(sealed, 'ample')",
    detectors: ['src/storage/chunks/segment-chunk-store.test.ts'],
  },
];
