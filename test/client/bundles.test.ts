// Reading a bundled file fetches only its range of the shared chunk, and never returns wrong bytes.

import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId, LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { contentIdOf } from '../../src/model/manifest.ts';
import type { Operation } from '../../src/model/operation.ts';
import { collect, assertRejects } from '../contract/file-outcomes.ts';
import { fakeWorld, fileOf, patternBytes, readAll, type FakeWorld } from '../support/fake-client.ts';
import { nodeSha256 } from '../support/fake-tracker.ts';
import { MemoryBlockCache } from '../support/memory-block-cache.ts';

const chunkRoute = 'GET /v1/chunks';
const size = 3000;
const bytes = patternBytes(10 * size);
const chunkBytes = limits.chunkBytesDefault;

function chunkIdOf(part: Uint8Array): ChunkId {
  return createHash('sha256').update(part).digest('hex') as ChunkId;
}

function partOf(number: number): Uint8Array {
  return bytes.slice(number * size, (number + 1) * size);
}

/** Files /0 to /9 share a chunk. */
async function worldWithBundle(fileBytes = size): Promise<FakeWorld> {
  const bytes = patternBytes(10 * fileBytes);
  const partOf = (number: number): Uint8Array => bytes.slice(number * fileBytes, (number + 1) * fileBytes);
  const world = fakeWorld();
  // The first upload creates the layout of the storage class.
  await world.drive(world.files.upload(fileOf(patternBytes(5000)), '/first', { signal: world.signal }));
  const stamp = world.cluster.tracker.namespace.index as LogIndex;
  for (const seeder of world.cluster.seeders.values())
    seeder.store('copies=3', { chunk: chunkIdOf(bytes), bytes }, stamp);
  const operations = Array.from({ length: 10 }, (_, i): Operation => {
    const entries = [{ kind: 'chunk', chunk: chunkIdOf(partOf(i)), bytes: fileBytes } as const];
    const contentId = contentIdOf({ bytes: fileBytes, chunkBytes, entries }, nodeSha256);
    const bundle = { chunk: chunkIdOf(bytes), bytes: bytes.length };
    const content = {
      kind: 'bundled',
      bytes: fileBytes,
      chunkBytes,
      storageClass: 'copies=3',
      contentId,
      stamp,
      bundle,
      offset: i * fileBytes,
    } as const;
    return { kind: 'publish', path: `/${i}`, parents: 'must-exist', attributes: {}, content };
  });
  assert.ok((await world.drive(world.files.run(operations, { signal: world.signal }))).every(({ ok }) => ok));
  return world;
}

test('a bundled file takes one request, and a later range read takes none', async () => {
  const { drive, files, cluster, signal } = await worldWithBundle();
  const before = cluster.count(chunkRoute);
  const file = await drive(files.open('/3', signal));
  assert.equal(
    Buffer.concat(await drive(collect(file.read({ start: 0, end: size }, { signal })))),
    Buffer.from(partOf(3)),
  );
  assert.equal(
    Buffer.concat(await drive(collect(file.read({ start: 10, end: 20 }, { signal })))),
    Buffer.from(partOf(3).slice(10, 20)),
  );
  assert.is(cluster.count(chunkRoute), before + 1);
  assert.equal(await drive(collect(file.entries(signal))), [
    { kind: 'chunk', chunk: chunkIdOf(partOf(3)), bytes: size },
  ]);
});

test('a cached bundled file is read without a seeder', async () => {
  const { drive, files, cluster, signal } = await worldWithBundle();
  const cache = new MemoryBlockCache();
  const read = async (): Promise<Buffer> => {
    const file = await drive(files.open('/3', signal));
    return Buffer.concat(await drive(collect(file.read({ start: 5, end: size }, { signal, fetch: 'blocks', cache }))));
  };
  assert.equal(await read(), Buffer.from(partOf(3).slice(5)));
  for (const seeder of cluster.seeders.values()) seeder.dropAll();
  assert.equal(await read(), Buffer.from(partOf(3).slice(5)));
});

test('wrong bytes are retried on another seeder, and the read fails as corrupt if every copy is wrong', async () => {
  const world = await worldWithBundle();
  const [first, ...others] = [...world.cluster.seeders.values()];
  for (const seeder of others) seeder.lies = true;
  assert.equal(Buffer.from(await world.drive(readAll(world.files, '/5'))), Buffer.from(partOf(5)));
  if (first !== undefined) first.lies = true;
  await world.drive(assertRejects(readAll(world.files, '/6'), 'chunk-corrupt'));
});

test('several files of one bundle are fetched with one request', async () => {
  const { drive, files, cluster, signal } = await worldWithBundle();
  const listed = await drive(
    Promise.all([2, 3, 4, 7].map(async (i) => ({ path: `/${i}`, node: await files.stat(`/${i}`, 'never', signal) }))),
  );
  const before = cluster.count(chunkRoute);
  const found = await drive(files.readMany(listed, signal));
  assert.equal(
    [...found].map(([path, part]) => [path, chunkIdOf(part)]).sort(),
    [2, 3, 4, 7].map((i) => [`/${i}`, chunkIdOf(partOf(i))]),
  );
  assert.is(cluster.count(chunkRoute), before + 1);
});

test('files that are far apart in a bundle are fetched with separate requests', async () => {
  const { drive, files, cluster, signal } = await worldWithBundle(40_000);
  const paths = ['/0', '/1', '/9'];
  const listed = await drive(
    Promise.all(paths.map(async (path) => ({ path, node: await files.stat(path, 'never', signal) }))),
  );
  const before = cluster.count(chunkRoute);
  assert.equal([...(await drive(files.readMany(listed, signal))).keys()].sort(), paths);
  assert.is(cluster.count(chunkRoute), before + 2);
});

test('a bundled file can be edited, compared and located', async () => {
  const { drive, files, signal } = await worldWithBundle();
  const added = patternBytes(100);
  await drive(files.edit('/1', { kind: 'write', at: 'end', source: fileOf(added) }, { signal }));
  assert.equal(Buffer.from(await drive(readAll(files, '/1'))), Buffer.concat([partOf(1), added]));
  const file = await drive(files.open('/2', signal));
  assert.is(await drive(files.contentOf(fileOf(partOf(2)), signal, file)), file.node.contentId);
  const written: number[] = [];
  const write = async (_offset: number, part: Uint8Array): Promise<void> => void written.push(part.length);
  assert.is(await drive(file.complete(fileOf(partOf(2)), write, { signal })), size);
  assert.is(await drive(file.complete(fileOf(partOf(3)), write, { signal })), 0);
  assert.equal(written, [size]);
  const [location, ...more] = await drive(collect(files.places('/2', signal)));
  assert.equal(
    [location?.chunk, location?.bytes, location?.seeders.length, more.length],
    [chunkIdOf(bytes), size, 3, 0],
  );
});

test.run();
