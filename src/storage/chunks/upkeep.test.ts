// Background maintenance of the chunk store: reclaiming space on a full disk, and recording verifications.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk } from '../../../test/contract/chunk-store-disk.ts';
import { at, codeOf, makeChunk, type TestChunk, toStore } from '../../../test/contract/chunk-store-kit.ts';
import { settle } from '../../../test/support/manual-clock.ts';
import { KiB, MiB } from '../../base/limits.ts';
import type { SegmentChunkStore } from './segment-chunk-store.ts';

/** Stores chunks until the disk is full, and returns them. */
async function fill(store: SegmentChunkStore, seed = 1, bytes = 8000): Promise<TestChunk[]> {
  const stored: TestChunk[] = [];
  for (;;) {
    const chunk = makeChunk(seed + stored.length, bytes);
    const code = await codeOf(store.put([toStore(chunk, 5)]));
    if (code === 'disk-full') return stored;
    assert.is(code, 'none');
    stored.push(chunk);
  }
}

async function idle(store: SegmentChunkStore): Promise<void> {
  while ((await store.maintain()) === 'worked');
}

test('space is reclaimed even if only a twentieth of each segment was deleted', async () => {
  const store = await new StoreDisk({ capacityBytes: 8 * 6 * MiB }).open({ segmentBytes: 6 * MiB });
  const stored = await fill(store, 1, 100_000);
  const deleted = stored.filter((_, i) => i % 20 === 0);
  await store.quarantine(
    deleted.map(({ key }) => key),
    at(9),
  );
  await idle(store);

  assert.ok((await fill(store, 5000, 100_000)).length >= deleted.length - 3);
  for (const [i, { key }] of stored.entries()) assert.is(await store.verify(key), i % 20 === 0 ? 'missing' : 'intact');
});

test('the segment size grows with the store, and all chunks survive a restart', async () => {
  const disk = new StoreDisk({ capacityBytes: 4096 * MiB });
  const store = await disk.open({ segmentBytes: 64 * MiB });
  const { freeBytes } = await store.space();
  const chunks = Array.from({ length: 9 }, (_, i) => makeChunk(i + 1, 4 * MiB));
  for (const chunk of chunks) await store.put([toStore(chunk, 5)]);
  await idle(store);
  await store.close();

  assert.equal(await Promise.all(disk.segmentPaths().map(async (path) => (await disk.files.readFile(path))?.length)), [
    16 * MiB,
    16 * MiB,
    32 * MiB,
    64 * MiB,
  ]);
  const again = await disk.open({ segmentBytes: 64 * MiB });
  for (const { key } of chunks) assert.is(await again.verify(key), 'intact');
  assert.ok(freeBytes - (await again.space()).freeBytes <= 64 * MiB);
});

test('a feed page without events advances the cursor without a write, and a clean shutdown saves it', async () => {
  const disk = new StoreDisk({});
  const store = await disk.open();
  await idle(store);
  await settle();
  const writes = disk.steps;
  await store.follow({ after: at(0), index: at(7), events: [] });
  assert.equal([store.cursor(), disk.steps], [7, writes]);

  await store.close();
  assert.is((await disk.open()).cursor(), 7);
});

test('a full store makes the unused ends of its segments available to smaller chunks', async () => {
  const store = await new StoreDisk({ capacityBytes: 8 * 6 * MiB }).open({ segmentBytes: 6 * MiB });
  // Two chunks fit in a segment, leaving more than 1 MiB unused.
  const large = await fill(store, 1, 2400 * KiB);
  const small: TestChunk[] = [];
  for (let before = -1; small.length > before; await idle(store)) {
    before = small.length;
    small.push(...(await fill(store, 5000 + small.length, 256 * KiB)));
  }

  assert.is(small.length, (large.length / 2) * 5);
  for (const { key } of [...large, ...small]) assert.is(await store.verify(key), 'intact');
});

test('rewritten bundles never use the space that compaction needs to finish', async () => {
  const store = await new StoreDisk({ capacityBytes: 12 * 64 * KiB }).open();
  const stored = await fill(store);
  let seed = 9000;
  const rewrite = async (): Promise<void> => {
    while ((await codeOf(store.put([toStore(makeChunk(seed, 8000), 5)], 'reserve-too'))) === 'none') seed += 1;
  };
  await rewrite();
  const deleted = stored.filter((_, i) => i % 4 === 0);
  await store.quarantine(
    deleted.map(({ key }) => key),
    at(9),
  );
  for (let step = 0; step < 4; step += 1) {
    let isCompacting = true;
    const compacting = store.maintain().finally(() => (isCompacting = false));
    compacting.catch(() => undefined);
    while (isCompacting) await rewrite().then(settle);
    await compacting;
  }
  await idle(store);
});

test('the first verification of a copy is recorded without waiting for maintenance', async () => {
  const disk = new StoreDisk();
  const old = await disk.open();
  const chunk = makeChunk(1);
  await old.put([toStore(chunk, 5)]);
  await old.close();
  await disk.becomeFirstRelease();
  await disk.clock.advance(1000);
  const store = await disk.open();

  assert.is(await store.verify(chunk.key), 'intact');
  assert.equal(
    [store.lookup(chunk.key)?.verifiedMs, store.lookup(chunk.key)?.checksummedMs],
    [disk.clock.wallMs(), undefined],
  );
});

test.run();
