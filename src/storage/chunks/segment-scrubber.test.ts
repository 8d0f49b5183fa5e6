// What scrubbing finds in real segments, and that a store mends what it can by itself.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { at, feedPage, makeChunk, scrubAll, toStore, type TestChunk } from '../../../test/contract/chunk-store-kit.ts';
import { StoreDisk } from '../../../test/contract/chunk-store-disk.ts';
import { testInEveryFormat } from '../../../test/contract/store-formats.ts';
import { KiB, limits, MiB } from '../../base/limits.ts';
import { randomInt, seededRng } from '../../base/rng.ts';
import type { SegmentChunkStore } from './segment-chunk-store.ts';

async function idle(store: SegmentChunkStore): Promise<void> {
  while ((await store.maintain()) === 'worked');
}

function many(count: number, bytes = 2000, seed = 1): TestChunk[] {
  return Array.from({ length: count }, (_, i) => makeChunk(seed + i, bytes));
}

testInEveryFormat('a chunk whose record is damaged is written again: a lost index finds it', async () => {
  const disk = new StoreDisk();
  const store = await disk.open();
  const chunks = many(100);
  await store.put(chunks.map((chunk) => toStore(chunk, 1)));
  await store.touch(chunks.map(({ key }) => key), at(7));
  const [sealed, active] = [chunks[2], chunks[98]] as [TestChunk, TestChunk];
  await disk.damageHeader(sealed);
  await disk.damageHeader(active);

  const { brokenRecords, damaged } = await scrubAll(store);
  assert.is(brokenRecords, 2);
  assert.equal(damaged, [], 'their bytes are whole');
  await idle(store);
  assert.is((await scrubAll(store)).brokenRecords, 0);

  await store.close();
  disk.loseIndex();
  const again = await disk.open();
  for (const { key, body } of chunks) {
    assert.equal(new Uint8Array(await again.read(key)), body);
    assert.is(again.lookup(key)?.stamp, 7);
  }
});

testInEveryFormat('a pass resumes after a restart, even if segments were recycled', async () => {
  const disk = new StoreDisk();
  const store = await disk.open({ segmentBytes: 16 * MiB });
  const chunks = many(12, 2 * MiB);
  await store.put(chunks.slice(0, 6).map((chunk) => toStore(chunk, 1)));
  const first = await store.scrub(undefined);
  assert.is(first.chunks, limits.scrubStepBytes / (2 * MiB));
  await store.close();
  const again = await disk.open({ segmentBytes: 16 * MiB });
  assert.is((await again.scrub(first.next)).chunks, 6 - first.chunks);

  await again.put(chunks.slice(6).map((chunk) => toStore(chunk, 1)));
  await again.quarantine(chunks.slice(0, 6).map(({ key }) => key), at(5));
  disk.clock.jumpWall(2 * limits.quarantineMs);
  await idle(again);
  await again.put(many(12, 2 * MiB, 500).map((chunk) => toStore(chunk, 1)));
  assert.is((await again.scrub(first.next)).brokenRecords, 0);
});

testInEveryFormat('any bit of a segment may flip: what is needed is found, and what is not lost is mended', async () => {
  for (let seed = 1; seed <= 12; seed += 1) {
    const rng = seededRng(seed);
    const disk = new StoreDisk();
    const store = await disk.open();
    const chunks = many(80, 3000, seed * 1000);
    await store.put(chunks.map((chunk) => toStore(chunk, 1)));
    await store.follow(feedPage(0, 3, chunks.map((chunk) => [chunk, 'live'] as const)));
    await store.touch(chunks.slice(0, 40).map(({ key }) => key), at(5));
    const paths = disk.segmentPaths();
    for (let flip = 0; flip < 10; flip += 1) disk.files.flipBit(paths[randomInt(rng, 0, paths.length - 1)] ?? '', randomInt(rng, 0, 64 * KiB - 1));

    const { damaged } = await scrubAll(store);
    await idle(store);
    const again = await scrubAll(store);
    assert.equal([again.damaged, again.brokenRecords], [[], 0], `seed ${seed}: one pass found everything`);
    assert.equal((await store.wanted(undefined, 100)).map(({ chunk }) => chunk), damaged, `seed ${seed}: what was lost is fetched`);

    await store.close();
    disk.loseIndex();
    const rebuilt = await disk.open();
    for (const { key, body } of chunks) {
      if (damaged.includes(key.chunk)) continue;
      assert.equal(new Uint8Array(await rebuilt.read(key)), body, `seed ${seed}`);
    }
  }
});

test.run();
