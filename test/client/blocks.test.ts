// A reader that asks for blocks gets those that it touches, as far as seeders vouch for them, and the whole chunk where they do not.

import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../src/base/ids.ts';
import { KiB, limits } from '../../src/base/limits.ts';
import type { BlockCache } from '../../src/client/read/block-cache.ts';
import type { RemoteFile } from '../../src/client/remote-files.ts';
import { all, refused } from '../contract/file-outcomes.ts';
import { type FakeWorld, fakeWorld, fileOf, patternBytes } from '../support/fake-client.ts';
import { routeOf } from '../support/fake-cluster.ts';
import { MemoryBlockCache } from '../support/memory-block-cache.ts';

const { blockBytes } = limits;
const chunkBytes = 8 * blockBytes;
const bytes = patternBytes(chunkBytes + 3 * blockBytes + 1000);

interface Reader {
  readonly world: FakeWorld;
  readonly file: RemoteFile;
  /** Reads a part, compares it, and answers how many bytes seeders sent for it. */
  read(start: number, end: number, cache?: BlockCache): Promise<number>;
}

async function readerOf(storageClass?: string): Promise<Reader> {
  const world = fakeWorld({ chunkBytes, cluster: { seeders: storageClass === undefined ? 3 : 6 } });
  const { cluster, files, signal, drive } = world;
  if (storageClass !== undefined) await drive(files.run([{ kind: 'set-policy', path: '/', storageClass }], { signal }));
  await drive(files.upload(fileOf(bytes), '/f', { signal }));
  const file = await drive(files.open('/f', signal));
  let sent = 0;
  cluster.intercept((message, deliver) => {
    if (routeOf(message) !== 'GET /v1/chunks') return undefined;
    return deliver().then((answer) => {
      if (answer.status < 300) for (const part of answer.body) sent += part.length;
      return answer;
    });
  });
  return {
    world,
    file,
    read: async (start, end, cache) => {
      const before = sent;
      const options = { signal, fetch: 'blocks', ...(cache === undefined ? {} : { cache }) } as const;
      const parts = await drive(all(file.read({ start, end }, options)));
      assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(start, end)));
      return sent - before;
    },
  };
}

function chunkOf(number: number): ChunkId {
  const part = bytes.subarray(number * chunkBytes, (number + 1) * chunkBytes);
  return createHash('sha256').update(part).digest('hex') as ChunkId;
}

test('only the blocks travel that a range touches, and a whole chunk where all of it is wanted', async () => {
  const { read } = await readerOf();
  assert.is(await read(10, 20), blockBytes);
  assert.is(await read(blockBytes - 1, blockBytes + 1), 2 * blockBytes);
  assert.is(await read(bytes.length - 5, bytes.length), 1000);
  assert.is(await read(chunkBytes - 1, chunkBytes + 1), 2 * blockBytes);
  assert.is(await read(0, bytes.length), bytes.length);
});

test('without that wish a range fetches whole chunks', async () => {
  const { world, file } = await readerOf();
  const before = world.cluster.count('GET /v1/chunks');
  for (const start of [0, 3 * blockBytes]) {
    const parts = await world.drive(all(file.read({ start, end: start + 10 }, { signal: world.signal })));
    assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(start, start + 10)));
  }
  assert.is(world.cluster.count('GET /v1/chunks'), before + 1);
});

test('a wrong block is read with its whole chunk elsewhere, and its seeder is told', async () => {
  const { world, read } = await readerOf();
  await read(0, 10);
  const { to } = world.cluster.seen.findLast(({ route }) => route === 'GET /v1/chunks') ?? { to: '' };
  const liar = world.cluster.seeder(new URL(to).hostname);
  liar.lies = true;
  assert.is(await read(blockBytes, blockBytes + 10), blockBytes + chunkBytes);
  await world.drive(world.files.close());
  assert.equal(liar.doubted, [chunkOf(0)]);
});

test('wrong blocks from every seeder are corruption, never data', async () => {
  const { world, file } = await readerOf();
  for (const seeder of world.cluster.seeders.values()) seeder.lies = true;
  const reading = all(file.read({ start: 5, end: 10 }, { signal: world.signal, fetch: 'blocks' }));
  await world.drive(refused(reading, 'chunk-corrupt'));
  assert.ok([...world.cluster.seeders.values()].some(({ doubted }) => doubted.includes(chunkOf(0))));
});

test('a seeder of the first release sends no checksums: the whole chunk is read, once', async () => {
  const { world, read } = await readerOf();
  for (const seeder of world.cluster.seeders.values()) seeder.isOld = true;
  assert.is(await read(10, 20), blockBytes + chunkBytes);
  assert.is(await read(5 * blockBytes, 5 * blockBytes + 10), 0);
});

test('a seeder that lacks the chunk is passed over, and one that hangs is not waited for', async () => {
  const { world, read } = await readerOf();
  world.cluster.seeder('seeder-1').drop(chunkOf(0));
  world.cluster.hang('seeder-2');
  const startedMs = world.clock.monotonicMs();
  await read(10, 20);
  assert.ok(world.clock.monotonicMs() - startedMs < limits.hedgeReadMsLate);
});

test('blocks of a cut chunk come out of its data shards; while one of those is away the whole chunk is joined', async () => {
  const { world, read } = await readerOf('ec=3+2');
  const shardBytes = Math.ceil(chunkBytes / 3);
  for (const at of [0, blockBytes, shardBytes - 1, 2 * shardBytes + 7, chunkBytes - 10, chunkBytes + 5]) {
    assert.ok((await read(at, at + 10)) <= 4 * blockBytes, `${at}`);
  }
  world.cluster.kill('seeder-1');
  world.cluster.kill('seeder-4');
  for (let at = 0; at < bytes.length; at += 40 * KiB) await read(at, at + 10);
});

test('what was read once is kept, and read without a seeder', async () => {
  const cache = new MemoryBlockCache();
  const { world, read } = await readerOf();
  assert.is(await read(100, chunkBytes + 10, cache), chunkBytes + blockBytes);
  for (const seeder of world.cluster.seeders.values()) seeder.dropAll();
  assert.is(await read(200, chunkBytes + 5, cache), 0);
});

test.run();
