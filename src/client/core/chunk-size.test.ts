import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GiB, KiB, limits, MiB } from '../../base/limits.ts';
import { rechunkProbability, chunkBytesAfter, editChunkBytes } from './chunk-size.ts';

const chunkBytes = 4 * MiB;

test('files edited in place use chunks of 64 to 256 KiB up to 64 GiB, and fit in a manifest at any size', () => {
  const sizes = [100 * KiB, 1 * GiB, 2 * GiB, 64 * GiB, 65 * GiB, limits.fileBytesMax];
  assert.equal(
    sizes.map((bytes) => editChunkBytes(bytes, chunkBytes) / KiB),
    [64, 64, 128, 256, 512, 4096],
  );
  for (const bytes of sizes)
    assert.ok(bytes / editChunkBytes(bytes, chunkBytes) <= limits.uploadPagesMax * limits.pageEntriesMax);
});

test('a small edit always rechunks a small file, and a large file with a probability proportional to the waste', () => {
  const chance = (fileBytes: number, spans: readonly (readonly [number, number])[]): number =>
    rechunkProbability(
      { spans: spans.map(([start, end]) => ({ start, end })), fileBytes, dataBytes: fileBytes, chunkBytes },
      chunkBytes,
    );
  assert.is(chance(10 * MiB, [[5 * MiB, 5 * MiB + 100]]), 1);
  const once = chance(800 * MiB, [[5 * MiB, 5 * MiB + 100]]);
  assert.ok(Math.abs(once - 0.02) < 0.0001, `${once}`);
  // Two edits in one chunk waste one chunk; edits in two chunks waste both.
  assert.ok(Math.abs(chance(800 * MiB, [[1, 2], [9, 10]]) - once) < 0.0001); // biome-ignore format: pairs
  assert.ok(Math.abs(chance(800 * MiB, [[1, 2], [9 * MiB, 9 * MiB + 1]]) - 2 * once) < 0.0001); // biome-ignore format: pairs
});

test('a file is not rechunked if it is tiny, fully overwritten, or too large to store again', () => {
  const chance = (fileBytes: number, start: number, end: number): number =>
    rechunkProbability({ spans: [{ start, end }], fileBytes, dataBytes: fileBytes, chunkBytes }, chunkBytes);
  assert.is(chance(64 * KiB, 0, 1), 0);
  assert.is(chance(20 * MiB, 0, 20 * MiB), 0);
  assert.is(chance(2 * GiB, 0, 1), 0);
});

test('a preallocated file that is filled from its start gets chunks of 128 KiB, and keeps them', () => {
  const log = { spans: [{ start: 0, end: 8 * KiB }], fileBytes: 16 * MiB, dataBytes: 0, chunkBytes };
  const others = [{ dataBytes: 4 * MiB }, { spans: [{ start: MiB, end: MiB + 1 }] }, { fileBytes: 64 * GiB }];
  assert.equal(
    [{}, ...others].map((other) => chunkBytesAfter({ ...log, ...other }, chunkBytes) / KiB),
    [128, 64, 64, 256],
  );
  assert.is(rechunkProbability({ ...log, dataBytes: 128 * KiB, chunkBytes: 128 * KiB }, chunkBytes), 0);
});

test.run();
