import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk } from '../../../test/contract/chunk-store-disk.ts';
import { at, copies3, feedPage, makeChunk, toStore } from '../../../test/contract/chunk-store-kit.ts';
import { limits, MiB } from '../../base/limits.ts';
import { seededRng } from '../../base/rng.ts';

const whole = { classCode: copies3, partition: 0, of: 1 } as const;
const options = { segmentBytes: MiB };
const chunksOf = (count: number) => Array.from({ length: count }, (_, i) => makeChunk(i + 1, 100));

test('after a crash, the store replays only the chunks whose index rows were still deferred', async () => {
  const disk = new StoreDisk();
  const chunks = chunksOf(limits.deferredIndexRowsMax + 11);
  const store = await disk.open(options);
  for (const chunk of chunks) await store.put([toStore(chunk, 5)]);
  const before = await store.held(whole, undefined, 1000);
  assert.is(before.length, chunks.length);
  disk.crashKeeping(Infinity, seededRng(1));
  const again = await disk.open(options);
  assert.is(again.recovered.recordsReplayed, 10);
  assert.equal(await again.held(whole, undefined, 1000), before);
});

test('a paginated listing returns written and deferred rows once each, in order, with the newest stamp', async () => {
  const store = await new StoreDisk().open(options);
  const chunks = chunksOf(20);
  const written = chunks.slice(0, 10);
  await store.put(written.map((chunk) => toStore(chunk, 5)));
  await store.follow(
    feedPage(
      0,
      7,
      written.map((chunk) => [chunk, 'live'] as const),
    ),
  );
  await store.put(chunks.slice(10).map((chunk) => toStore(chunk, 9)));
  await store.touch(
    written.slice(5).map(({ key }) => key),
    at(9),
  );
  const listed = [];
  for (
    let page = await store.held(whole, undefined, 3);
    page.length > 0;
    page = await store.held(whole, page.at(-1)?.key.chunk, 3)
  ) {
    assert.ok(page.length <= 3);
    listed.push(...page.map(({ key, stamp }) => `${key.chunk} ${stamp}`));
  }
  assert.equal(listed, chunks.map(({ key }, i) => `${key.chunk} ${i < 5 ? 5 : 9}`).sort());
});

test('a chunk that is deleted while its row is deferred stays deleted', async () => {
  const disk = new StoreDisk();
  const store = await disk.open(options);
  const chunk = makeChunk(1, 100);
  await store.put([toStore(chunk, 5)]);
  await store.quarantine([chunk.key], at(20));
  assert.is(store.lookup(chunk.key), undefined);
  await store.close();
  assert.is((await disk.open(options)).lookup(chunk.key), undefined);
});

test.run();
