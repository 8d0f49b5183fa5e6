// Files of `ec` classes as a client writes and reads them: what travels, what may be lost, and what wrong shards do.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Receipt, TreeFile } from '../../src/client/remote-files.ts';
import { collect, assertRejects } from '../contract/file-outcomes.ts';
import { fakeWorld, fileOf, patternBytes, readAll, type FakeWorld } from '../support/fake-client.ts';

const chunkBytes = 90_000;
const bytes = patternBytes(2 * chunkBytes + 70_000);
const put = 'PUT /v1/chunks';
const get = 'GET /v1/chunks';

/** A world of six seeders whose new files are `ec=3+2`. */
async function worldOf(): Promise<FakeWorld> {
  const world = fakeWorld({ chunkBytes, cluster: { seeders: 6 } });
  await world.drive(world.files.run([{ kind: 'set-policy', path: '/', storageClass: 'ec=3+2' }], { signal: world.signal }));
  return world;
}

function upload(world: FakeWorld, path = '/f', content = bytes): Promise<Receipt> {
  return world.drive(world.files.upload(fileOf(content), path, { signal: world.signal }));
}

async function readsBack(world: FakeWorld): Promise<void> {
  assert.equal(Buffer.from(await world.drive(readAll(world.another(), '/f'))), Buffer.from(bytes));
}

test('a chunk travels once and whole, and the receipt counts shards and losses', async () => {
  const world = await worldOf();
  const { copies, lossesSurvived } = await upload(world);
  assert.equal([copies, lossesSurvived], [5, 2]);
  assert.is(world.cluster.count(put), 3);
  assert.is(world.cluster.seen.filter(({ route }) => route === put).reduce((sum, message) => sum + message.bytes, 0), bytes.length);
});

test('a reader asks for the data shards and nothing else', async () => {
  const world = await worldOf();
  await upload(world);
  await readsBack(world);
  assert.is(world.cluster.count(get), 3 * 3);
});

test('what is cut already is not sent again', async () => {
  const world = await worldOf();
  await upload(world);
  const { bytesShared, copies } = await upload(world, '/g');
  assert.equal([bytesShared, copies], [bytes.length, 5]);
  assert.is(world.cluster.count(put), 3);
});

test('any M seeders may be gone', async () => {
  const world = await worldOf();
  await upload(world);
  world.cluster.kill('seeder-2');
  world.cluster.hang('seeder-5');
  await readsBack(world);
});

test('a file is only written when one more shard than needed is durable', async () => {
  const world = await worldOf();
  const { cluster } = world;
  await upload(world, '/first');
  cluster.tracker.move(['seeder-1', 'seeder-2', 'seeder-3', 'seeder-4', 'seeder-5']);
  cluster.kill('seeder-1');
  assert.is((await upload(world)).lossesSurvived, 1);
  cluster.kill('seeder-2');
  await world.drive(assertRejects(world.files.upload(fileOf(patternBytes(80_000, 5)), '/g', { signal: world.signal }), 'too-few-copies'));
});

test('wrong data of one seeder is noticed and read elsewhere, that of all is corruption', async () => {
  const world = await worldOf();
  await upload(world);
  world.cluster.seeder('seeder-2').lies = true;
  await readsBack(world);
  for (const seeder of world.cluster.seeders.values()) seeder.lies = true;
  await world.drive(assertRejects(readAll(world.another(), '/f'), 'chunk-corrupt'));
});

test('a seeder that left a list still gives the shard of its old place', async () => {
  const world = await worldOf();
  const { cluster } = world;
  await upload(world, '/first');
  cluster.tracker.move(['seeder-1', 'seeder-2', 'seeder-3', 'seeder-4', 'seeder-5']);
  await upload(world);
  cluster.tracker.move(['seeder-1', 'seeder-6', 'seeder-3', 'seeder-4', 'seeder-5']);
  cluster.kill('seeder-4');
  cluster.kill('seeder-5');
  await readsBack(world);
});

test('small files of one chunk come in parts, and with one read of the chunk when a seeder hangs', async () => {
  const world = await worldOf();
  const contents = Array.from({ length: 10 }, (_, i) => patternBytes(15_000, 40 + i));
  async function* files(): AsyncGenerator<TreeFile> {
    for (const [i, content] of contents.entries()) yield { path: `/${i}`, source: fileOf(content), attributes: {} };
  }
  const { cluster, clock, drive } = world;
  assert.ok((await drive(collect(world.files.uploadTree(files(), { signal: world.signal })))).every(({ ok }) => ok));
  const readEach = async (): Promise<{ readonly requests: number; readonly tookMs: number }> => {
    const reader = world.another();
    const [before, startMs] = [cluster.count(get), clock.monotonicMs()];
    for (const [i, content] of contents.entries()) assert.equal(Buffer.from(await drive(readAll(reader, `/${i}`))), Buffer.from(content));
    return { requests: cluster.count(get) - before, tookMs: clock.monotonicMs() - startMs };
  };
  assert.is((await readEach()).requests, 10 + 2, 'two files lie in two shards');
  cluster.hang('seeder-1');
  const { requests, tookMs } = await readEach();
  assert.ok(requests < 20 && tookMs < 5000, `${requests} requests in ${tookMs} ms`);
});

test('small chunks are whole on M + 1 seeders, alone and in packs', async () => {
  const world = await worldOf();
  const alone = await upload(world, '/alone', patternBytes(20_000, 3));
  assert.equal([alone.copies, alone.lossesSurvived], [3, 2]);
  await world.drive(readAll(world.another(), '/alone'));
  assert.is(world.cluster.count(get), 1, 'nobody is asked who has none');
  const contents = Array.from({ length: 9 }, (_, i) => patternBytes(i % 2 === 0 ? 5000 : 80_000, 10 + i));
  async function* files(): AsyncGenerator<TreeFile> {
    for (const [i, content] of contents.entries()) yield { path: `/${i}`, source: fileOf(content), attributes: {} };
  }
  const outcomes = await world.drive(collect(world.files.uploadTree(files(), { signal: world.signal })));
  assert.equal(outcomes.map((outcome) => (outcome.ok ? outcome.receipt.copies : 0)).sort(), [3, 3, 3, 3, 3, 5, 5, 5, 5]);
  world.cluster.kill('seeder-1');
  world.cluster.kill('seeder-4');
  for (const [i, content] of contents.entries()) assert.equal(Buffer.from(await world.drive(readAll(world.another(), `/${i}`))), Buffer.from(content));
});

test.run();
