// A block read fetches only the blocks that it touches if the seeder's checksums verify them, and otherwise the whole
// chunk.

import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../src/base/ids.ts';
import { KiB, limits } from '../../src/base/limits.ts';
import type { BlockCache } from '../../src/client/read/block-cache.ts';
import type { RemoteFile } from '../../src/client/remote-files.ts';
import { collect, assertRejects } from '../contract/file-outcomes.ts';
import { type FakeWorld, fakeWorld, fileOf, patternBytes } from '../support/fake-client.ts';
import { routeOf } from '../support/fake-cluster.ts';
import { MemoryBlockCache } from '../support/memory-block-cache.ts';

const { blockBytes } = limits;
const chunkBytes = 8 * blockBytes;
const bytes = patternBytes(chunkBytes + 3 * blockBytes + 1000);

interface Reader {
  readonly world: FakeWorld;
  readonly file: RemoteFile;
  /** Reads and verifies a range. Returns the number of bytes that seeders sent for it. */
  read(start: number, end: number, cache?: BlockCache): Promise<number>;
}

async function createReader(storageClass?: string): Promise<Reader> {
  const world = fakeWorld({ chunkBytes, cluster: { seeders: storageClass === undefined ? 3 : 6 } });
  const { cluster, files, signal, drive } = world;
  if (storageClass !== undefined) await drive(files.run([{ kind: 'set-policy', path: '/', storageClass }], { signal }));
  await drive(files.upload(fileOf(bytes), '/f', { signal }));
  const file = await drive(files.open('/f', signal));
  let sentBytes = 0;
  cluster.intercept((message, deliver) => {
    if (routeOf(message) !== 'GET /v1/chunks') return undefined;
    return deliver().then((response) => {
      if (response.status < 300) for (const part of response.body) sentBytes += part.length;
      return response;
    });
  });
  return {
    world,
    file,
    read: async (start, end, cache) => {
      const before = sentBytes;
      const options = { signal, fetch: 'blocks', ...(cache === undefined ? {} : { cache }) } as const;
      const parts = await drive(collect(file.read({ start, end }, options)));
      assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(start, end)));
      return sentBytes - before;
    },
  };
}

function chunkOf(number: number): ChunkId {
  const part = bytes.subarray(number * chunkBytes, (number + 1) * chunkBytes);
  return createHash('sha256').update(part).digest('hex') as ChunkId;
}

test('a block read fetches only the blocks that its range touches', async () => {
  const { read } = await createReader();
  assert.is(await read(10, 20), blockBytes);
  assert.is(await read(blockBytes - 1, blockBytes + 1), 2 * blockBytes);
  assert.is(await read(bytes.length - 5, bytes.length), 1000);
  assert.is(await read(chunkBytes - 1, chunkBytes + 1), 2 * blockBytes);
  assert.is(await read(0, bytes.length), bytes.length);
});

test('by default, a range read fetches whole chunks', async () => {
  const { world, file } = await createReader();
  const before = world.cluster.count('GET /v1/chunks');
  for (const start of [0, 3 * blockBytes]) {
    const parts = await world.drive(collect(file.read({ start, end: start + 10 }, { signal: world.signal })));
    assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(start, start + 10)));
  }
  assert.is(world.cluster.count('GET /v1/chunks'), before + 1);
});

test('a corrupt block is reported to its seeder, and the whole chunk is read from another seeder', async () => {
  const { world, read } = await createReader();
  await read(0, 10);
  const { to } = world.cluster.seen.findLast(({ route }) => route === 'GET /v1/chunks') ?? { to: '' };
  const corruptSeeder = world.cluster.seeder(new URL(to).hostname);
  corruptSeeder.lies = true;
  assert.is(await read(blockBytes, blockBytes + 10), blockBytes + chunkBytes);
  await world.drive(world.files.close());
  assert.equal(corruptSeeder.doubted, [chunkOf(0)]);
});

test('a read fails as corrupt if every seeder returns wrong blocks', async () => {
  const { world, file } = await createReader();
  for (const seeder of world.cluster.seeders.values()) seeder.lies = true;
  const reading = collect(file.read({ start: 5, end: 10 }, { signal: world.signal, fetch: 'blocks' }));
  await world.drive(assertRejects(reading, 'chunk-corrupt'));
  assert.ok([...world.cluster.seeders.values()].some(({ doubted }) => doubted.includes(chunkOf(0))));
});

test('the whole chunk is read once from a seeder of the first release, which sends no checksums', async () => {
  const { world, read } = await createReader();
  for (const seeder of world.cluster.seeders.values()) seeder.isOld = true;
  assert.is(await read(10, 20), blockBytes + chunkBytes);
  assert.is(await read(5 * blockBytes, 5 * blockBytes + 10), 0);
});

test('a read skips a seeder that lacks the chunk, and does not wait for a hung seeder', async () => {
  const { world, read } = await createReader();
  world.cluster.seeder('seeder-1').drop(chunkOf(0));
  world.cluster.hang('seeder-2');
  const startedMs = world.clock.monotonicMs();
  await read(10, 20);
  assert.ok(world.clock.monotonicMs() - startedMs < limits.hedgeReadMsLate);
});

test('blocks of an erasure-coded chunk are read from its data shards, or reconstructed if a shard is unavailable', async () => {
  const { world, read } = await createReader('ec=3+2');
  const shardBytes = Math.ceil(chunkBytes / 3);
  for (const at of [0, blockBytes, shardBytes - 1, 2 * shardBytes + 7, chunkBytes - 10, chunkBytes + 5]) {
    assert.ok((await read(at, at + 10)) <= 4 * blockBytes, `${at}`);
  }
  world.cluster.kill('seeder-1');
  world.cluster.kill('seeder-4');
  for (let at = 0; at < bytes.length; at += 40 * KiB) await read(at, at + 10);
});

test('cached blocks are read without a seeder', async () => {
  const cache = new MemoryBlockCache();
  const { world, read } = await createReader();
  assert.is(await read(100, chunkBytes + 10, cache), chunkBytes + blockBytes);
  for (const seeder of world.cluster.seeders.values()) seeder.dropAll();
  assert.is(await read(200, chunkBytes + 5, cache), 0);
});

test.run();
