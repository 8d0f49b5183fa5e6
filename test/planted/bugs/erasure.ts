// Planted bugs in erasure coding: what counts as stored, what is believed, and when an old form may go.

import type { PlantedBug } from '../planted-bug.ts';

export const erasureBugs: readonly PlantedBug[] = [
  {
    id: 'k-shards-are-enough', what: 'A write is acknowledged with only as many shards as a reader needs, so it cannot survive any loss.',
    file: 'src/model/storage-class.ts',
    find: 'neededOf(storageClass, chunk.bytes) + 1',
    replace: 'neededOf(storageClass, chunk.bytes)',
    detectors: ['test/client/erasure.test.ts'],
  },
  {
    id: 'joined-chunks-are-believed', what: 'The hash of a chunk that was reconstructed from shards is not verified.',
    file: 'src/erasure/join-verified.ts',
    find: 'if (hashed.chunk === chunk) return',
    replace: 'if (hashed.chunk !== undefined) return',
    detectors: ['test/client/erasure.test.ts'],
  },
  {
    id: 'relayed-shards-are-believed', what: 'A seeder stores a shard without verifying its seal.',
    file: 'src/roles/seeder/stored-body.ts',
    find: 'if (sha256 === shard.sha256) return',
    replace: 'if (sha256 !== undefined) return',
    detectors: ['src/roles/seeder/stored-body.test.ts'],
  },
  {
    id: 'shards-go-before-it-settled', what: 'A seeder that moved to another position deletes its old shard while other seeders are still rebuilding theirs.',
    file: 'src/roles/seeder/duties/release.ts',
    find: 'return lists.before.length > 0 || ',
    replace: 'return ',
    detectors: ['src/roles/seeder/duties/release.test.ts'],
  },
  {
    id: 'plans-permute-shards', what: 'A plan changes the position of a seeder that stays in a list.',
    file: 'src/storage/meta/core/placement/place.ts',
    find: "storageClass.kind === 'ec' && old?.length === planned.length ? keepPlaces(old, planned) : planned",
    replace: 'planned',
    detectors: ['src/storage/meta/core/placement/place.test.ts'],
  },
  {
    id: 'converted-on-a-promise', what: 'The old form of a converted chunk is released when only a quorum of seeders has the new form.',
    file: 'src/roles/seeder/chunk-converter.ts',
    find: "{ ...to, reach: 'everywhere' }",
    replace: 'to',
    detectors: ['src/roles/seeder/chunk-converter.test.ts'],
  },
  {
    id: 'conversion-forgets-new-bytes', what: 'A file that is overwritten during its conversion reverts to its old content.',
    file: 'src/storage/meta/core/content/convert.ts',
    find: 'inode.since.index !== version',
    replace: 'inode.since.index < version',
    detectors: ['test/meta/conversion.test.ts'],
  },
];
