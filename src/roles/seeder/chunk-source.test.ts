// Chunks of `ec` classes among seeders: who stores which shard, and how one that is missing is built again from the others.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { cluster, codeOf, index, layoutOf, nameBytes, never, plainHasher, SeederWorld, toStore, type Body, type LayoutShape, type WorldSeeder } from '../../../test/support/seeder-world.ts';
import type { SeederId } from '../../base/ids.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import { classCode } from '../../model/storage-class.ts';
import { ChunkSource, type FoundChunk } from './chunk-source.ts';

const ec = classCode({ kind: 'ec', data: 2, parity: 2 });
const request = { classCode: ec, known: index(10), stamp: index(12) };
const large = noise(200_001);
const small = noise(3000);

function noise(length: number): Body {
  return nameBytes(new Uint8Array(length).map((_, i) => (i * i) % 251));
}

interface Desk {
  readonly world: SeederWorld;
  readonly seeders: readonly WorldSeeder[];
  readonly at: (id: number) => WorldSeeder;
}

function deskOf(shape: Partial<LayoutShape> = {}): Desk {
  const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2, 3, 4], classCode: ec, seeders: 5, ...shape }));
  const seeders = [1, 2, 3, 4, 5].map((id) => world.seeder(id));
  return { world, seeders, at: (id) => seeders[id - 1] as WorldSeeder };
}

function key(body: Body, shard: number): ChunkKey {
  return { classCode: ec, chunk: body.chunk, shard };
}

async function write(desk: Desk, ...bodies: readonly Body[]): Promise<readonly (readonly string[])[]> {
  const stored = await desk.at(2).coordinator.storeAndRelay(bodies.map((body) => ({ ...toStore(body, 12), key: key(body, 0) })), request, never);
  await desk.world.settle();
  return stored.map(({ seeders }) => seeders);
}

/** Numbers of the shards that each seeder has. */
function held({ seeders }: Desk, body: Body): readonly (readonly number[])[] {
  return seeders.map(({ store }) => [0, 1, 2, 3].filter((shard) => store.lookup(key(body, shard)) !== undefined));
}

async function find(desk: Desk, self: number, body: Body, shard: number, bytes = body.bytes.length): Promise<FoundChunk> {
  const { send, clock, layout } = desk.world;
  const { store } = desk.at(self);
  const source = new ChunkSource({ self: () => self as SeederId, cluster: () => cluster }, { send, clock, store, hasher: plainHasher });
  return source.find({ ...key(body, shard), bytes }, layout, never);
}

async function lose(desk: Desk, id: number, body: Body): Promise<void> {
  await desk.at(id).store.quarantine([0, 1, 2, 3].map((shard) => key(body, shard)), index(1000));
}

test('every seeder stores the shard of its place, a small chunk is whole in the first M + 1', async () => {
  const desk = deskOf();
  const [holders] = await write(desk, large);
  assert.ok((holders?.length ?? 0) >= 3, 'K + 1 are durable before the answer');
  assert.equal(held(desk, large), [[0], [1], [2], [3], []]);
  await write(desk, small);
  assert.equal(held(desk, small), [[0], [1], [2], [], []]);
  assert.equal(desk.at(3).store.lookup(key(small, 2))?.bytes, small.bytes.length);
});

test('a pack may hold both', async () => {
  const desk = deskOf({ partitions: 1 });
  const others = [noise(70_000), noise(100)];
  await write(desk, large, small, ...others);
  assert.equal([large, small, ...others].map((body) => held(desk, body)[3]), [[3], [], [3], []]);
  assert.ok(desk.world.seen.every(({ path }) => path.startsWith('/v1/chunks/pack')));
});

test('a lost shard is built from K others and equals the one that was there', async () => {
  const desk = deskOf();
  await write(desk, large);
  for (const id of [1, 2, 3, 4]) {
    const before = await desk.at(id).store.read(key(large, id - 1));
    await lose(desk, id, large);
    desk.world.seen.length = 0;
    const found = await find(desk, id, large, id - 1);
    assert.equal(found.bytes, before);
    assert.is(desk.world.seen.length, 2, 'no more is read than is needed');
    await desk.at(id).store.put([{ key: key(large, id - 1), parts: [found.bytes], blockCrcs: found.blockCrcs, stamp: index(12) }]);
  }
});

test('it is built although its length was taken for that of a small chunk', async () => {
  const desk = deskOf();
  await write(desk, large);
  const before = await desk.at(1).store.read(key(large, 0));
  await lose(desk, 1, large);
  assert.equal((await find(desk, 1, large, 0, 5000)).bytes, before);
});

test('with K seeders left a shard is built, with fewer it is not', async () => {
  const desk = deskOf();
  await write(desk, large);
  await lose(desk, 1, large);
  await lose(desk, 2, large);
  await find(desk, 1, large, 0);
  desk.world.refuse(3, 'store-closed');
  assert.is(await codeOf(find(desk, 1, large, 0)), 'store-closed');
});

test('a shard whose data is wrong is not used', async () => {
  const desk = deskOf();
  await write(desk, large);
  const before = await desk.at(1).store.read(key(large, 0));
  await lose(desk, 1, large);
  const lying = desk.at(2).store;
  const read = lying.read.bind(lying);
  lying.read = async (...asked) => {
    const bytes = (await read(...asked)).slice();
    bytes[9] = (bytes[9] as number) ^ 1;
    return bytes;
  };
  assert.equal((await find(desk, 1, large, 0)).bytes, before);
});

test('while a list changes, seeders that left it are asked, and those that have the shard of an earlier place', async () => {
  const desk = deskOf();
  await write(desk, large);
  const before = await desk.at(2).store.read(key(large, 1));
  const last = await desk.at(4).store.read(key(large, 3));
  // 2 is in another place now, and 5 has nothing yet; 3 and 4 lost theirs.
  desk.world.layout = layoutOf({ version: 20, now: [1, 5, 3, 2], before: [1, 2, 3, 4], classCode: ec, seeders: 5 });
  await lose(desk, 3, large);
  await lose(desk, 4, large);
  assert.equal((await find(desk, 5, large, 1)).bytes, before);
  // Now 2 has both that are left: that of its place, and that of its earlier one.
  await desk.at(2).store.put([{ key: key(large, 3), parts: [last], blockCrcs: nameBytes(last).blockCrcs, stamp: index(21) }]);
  await lose(desk, 1, large);
  assert.equal((await find(desk, 5, large, 1)).bytes, before);
});

test('a small chunk is repaired from any copy', async () => {
  const desk = deskOf();
  await write(desk, small);
  await lose(desk, 1, small);
  await lose(desk, 2, small);
  assert.equal((await find(desk, 1, small, 0)).bytes, small.bytes);
});

test.run();
