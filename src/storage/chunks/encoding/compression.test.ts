import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { compressBlocks } from './compression.ts';

test('sampling finds a compressible quarter anywhere in a random block', async () => {
  const { blockBytes } = limits;
  for (const filler of ['\0', 'some plain text between two photos. ']) {
    for (let start = 0; start <= 0.75 * blockBytes; start += 1024) {
      const block = createHash('shake128', { outputLength: blockBytes }).update(String(start)).digest();
      const [stored = block] = await compressBlocks([block.fill(filler, start, start + blockBytes / 4)]);
      assert.ok(stored.length < blockBytes, `at ${start}`);
    }
  }
});

test.run();
