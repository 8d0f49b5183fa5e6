// A seeder reads chunk parts from any seeder that has them, and stores a new bundle in the partition of its chunk id.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  codeOf,
  copies3,
  index,
  keyOf,
  layoutOf,
  nameBytes,
  never,
  plainHasher,
  SeederWorld,
  toStore,
  type WorldSeeder,
} from '../../../test/support/seeder-world.ts';
import { concatBytes } from '../../base/bytes.ts';
import type { ClusterId } from '../../base/ids.ts';
import { ChunkParts } from './chunk-parts.ts';
import { ChunkSource } from './chunk-source.ts';

const cluster = (): ClusterId => 'c1'.repeat(32) as ClusterId;

function partsAt(world: SeederWorld, { id, store, layout, coordinator }: WorldSeeder): ChunkParts {
  const options = { self: () => id, cluster };
  const deps = { store, layout, coordinator, hasher: plainHasher, send: world.send, clock: world.clock };
  return new ChunkParts(options, { ...deps, source: new ChunkSource(options, deps) });
}

const [one, other] = ['one, two, three', 'four, five'].map((text) => nameBytes(new TextEncoder().encode(text))) as [
  ReturnType<typeof nameBytes>,
  ReturnType<typeof nameBytes>,
];
const requested = [
  {
    chunk: one.chunk,
    bytes: one.bytes.length,
    parts: [
      { offset: 5, bytes: 3 },
      { offset: 0, bytes: 3 },
    ],
  },
  { chunk: other.chunk, bytes: other.bytes.length, parts: [{ offset: 6, bytes: 4 }] },
];

test('parts are read from a local copy if there is one, and otherwise from another seeder', async () => {
  const world = new SeederWorld(layoutOf({ version: 5, now: [1, 2, 3] }));
  const [first, second] = [world.seeder(1), world.seeder(2)];
  await first.store.put([toStore(one, 6)]);
  await second.store.put([toStore(other, 6)]);
  const bytes = await partsAt(world, first).read(copies3, requested, never);
  assert.is(new TextDecoder().decode(bytes), 'twoonefive');
  assert.is(
    await codeOf(
      partsAt(world, first).read(copies3, [{ ...requested[0], parts: [{ offset: 14, bytes: 2 }] } as never], never),
    ),
    'bad-request',
  );
});

test('a chunk is read only once when its files are moved out one at a time', async () => {
  const world = new SeederWorld(layoutOf({ version: 5, now: [1, 2, 3] }));
  const [first] = [1, 2, 3].map((id) => world.seeder(id)) as [WorldSeeder];
  await first.store.put([toStore(one, 6)]);
  let reads = 0;
  const read: typeof first.store.read = (key, range) => {
    if (key.chunk === one.chunk) reads += 1;
    return first.store.read(key, range);
  };
  const store = { lookup: first.store.lookup.bind(first.store), read };
  const parts = partsAt(world, { ...first, store } as unknown as WorldSeeder);
  const to = { classCode: copies3, known: index(5), stamp: index(7) } as const;
  const chunk = { chunk: one.chunk, bytes: one.bytes.length };
  const move = (offset: number, bytes: number): ReturnType<ChunkParts['bundle']> =>
    parts.bundle(copies3, [{ ...chunk, parts: [{ offset, bytes }] }], to, never);
  const created = [...(await Promise.all([move(0, 3), move(5, 3)])), await move(10, 5)];
  assert.equal(
    created.map((each) => each.chunk),
    ['one', 'two', 'three'].map((text) => nameBytes(new TextEncoder().encode(text)).chunk),
  );
  assert.is(reads, 1);
});

test('a chunk that is needed in full is not stored again', async () => {
  const world = new SeederWorld(layoutOf({ version: 5, now: [1, 2, 3] }));
  const [first] = [1, 2, 3].map((id) => world.seeder(id)) as [WorldSeeder];
  await first.store.put([toStore(one, 6)]);
  const bytes = one.bytes.length;
  const parts = [
    { offset: 0, bytes: 5 },
    { offset: 5, bytes: bytes - 5 },
  ];
  const to = { classCode: copies3, known: index(5), stamp: index(7), reach: 'everywhere' } as const;
  const created = await partsAt(world, first).bundle(copies3, [{ chunk: one.chunk, bytes, parts }], to, never);
  assert.equal(created, { chunk: one.chunk, bytes });
  assert.is(first.store.lookup(keyOf(one))?.stamp, 6);
});

test('a new chunk is stored on every seeder of its partition, even if a seeder outside it builds the chunk', async () => {
  const world = new SeederWorld(layoutOf({ version: 5, now: [2, 3, 4], partitions: 1 }));
  const [first, ...others] = [1, 2, 3, 4].map((id) => world.seeder(id)) as [WorldSeeder, ...WorldSeeder[]];
  await first.store.put([toStore(one, 6)]);
  await others[0]?.store.put([toStore(other, 6)]);
  const to = { classCode: copies3, known: index(5), stamp: index(7), reach: 'everywhere' } as const;
  for (const builder of [first, others[1] as WorldSeeder]) {
    const created = await partsAt(world, builder)
      .bundle(copies3, requested, to, never)
      .catch((error: unknown) => error);
    const expected = nameBytes(concatBytes([new TextEncoder().encode('twoonefive')]));
    if (builder === first) assert.equal(created, { chunk: expected.chunk, bytes: 10 });
    for (const { store } of others) assert.is(store.lookup(keyOf(expected))?.stamp, 7);
  }
});

test.run();
