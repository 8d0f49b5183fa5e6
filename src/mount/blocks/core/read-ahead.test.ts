import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../../base/rng.ts';
import { limits, MiB } from '../../../base/limits.ts';
import { afterRead, type BlockRange, readAheadEnd, missingRanges, type SequentialRun } from './read-ahead.ts';

const chunk = limits.chunkBytesMax / limits.blockBytes;
const blocks = 1000 * chunk;

/** Returns, for each read, the block up to which the file is fetched. */
function fetched(reads: readonly BlockRange[]): readonly number[] {
  let runs: readonly SequentialRun[] = [];
  return reads.map((read) => {
    const [run, ...others] = afterRead(runs, read);
    runs = [run, ...others];
    return readAheadEnd(run, blocks);
  });
}

test('read-ahead grows from nothing to a few blocks to whole chunks as sequential reads continue', () => {
  const reads = [10, 12, 14, 16].map((first) => ({ first, next: first + 2 }));
  const ahead = (1 + limits.mountBlocksAhead) * chunk;
  assert.equal(fetched(reads), [12, 14 + limits.mountBlocksAheadFirst, ahead, ahead]);
});

test('a read of several blocks at the start of a file triggers read-ahead, but a read of one block does not', () => {
  assert.equal(fetched([{ first: 0, next: 2 }]), [2 + limits.mountBlocksAheadFirst]);
  assert.equal(fetched([{ first: 0, next: 1 }]), [1]);
});

test('repeated reads of one block do not count as sequential', () => {
  assert.equal(fetched([7, 7, 7, 7].map((first) => ({ first, next: first + 1 }))), [8, 8, 8, 8]);
});

test('interleaved sequential readers of one file each get read-ahead', () => {
  const reads = [0, 500, 1, 501, 2, 502].map((first) => ({ first, next: first + 1 }));
  const ahead = limits.mountBlocksAhead * chunk;
  const few = limits.mountBlocksAheadFirst;
  assert.equal(fetched(reads), [1, 501, 2 + few, 502 + few, chunk + ahead, 8 * chunk + ahead]);
});

test('1,000 random reads in a 1 GB file fetch little more than the blocks that they touch', () => {
  const rng = seededRng(1);
  const fileBlocks = Math.ceil(1e9 / limits.blockBytes);
  let runs: readonly SequentialRun[] = [];
  let sum = 0;
  for (let i = 0; i < 1000; i += 1) {
    const first = Math.floor(rng() * fileBlocks);
    const [run, ...others] = afterRead(runs, { first, next: first + 1 });
    runs = [run, ...others];
    sum += readAheadEnd(run, fileBlocks) - first;
  }
  assert.ok(sum * limits.blockBytes < 100 * MiB, `${sum} blocks`);
});

test('read-ahead stops at the end of the file', () => {
  assert.is(readAheadEnd({ next: 5, steps: 1 }, 7), 7);
  assert.is(readAheadEnd({ next: 5, steps: 9 }, 7), 7);
});

test('missing ranges are split at chunk boundaries and exclude cached blocks', () => {
  const cached = new Set([2, chunk + 1]);
  const missing = missingRanges({ first: 0, next: chunk + 4 }, (block) => cached.has(block));
  assert.equal(missing, [
    { first: 0, next: 2 },
    { first: 3, next: chunk },
    { first: chunk, next: chunk + 1 },
    { first: chunk + 2, next: chunk + 4 },
  ]);
  assert.equal(
    missingRanges({ first: 2, next: 3 }, (block) => cached.has(block)),
    [],
  );
});

test.run();
