// Compares the block CRC-32 with zlib's implementation.

import { crc32 } from 'node:zlib';
import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patternBytes } from '../../test/support/fake-client.ts';
import { limits } from '../base/limits.ts';
import { blockCrc } from './block-crc.ts';

test('blocks of any length and alignment have the CRC-32 that zlib computes, and stay unchanged', () => {
  const bytes = patternBytes(2 * limits.blockBytes, 7);
  const lengths = fc.oneof(
    fc.integer({ min: 0, max: limits.blockBytes }),
    fc.integer({ min: 9590, max: 9630 }),
    fc.integer({ min: limits.blockBytes - 32, max: limits.blockBytes }),
  );
  fc.assert(
    fc.property(fc.nat(limits.blockBytes), lengths, (at, length) => {
      const block = bytes.subarray(at, at + length);
      assert.is(blockCrc(block), crc32(block));
    }),
    { numRuns: 2000 },
  );
  assert.ok(Buffer.from(bytes).equals(patternBytes(bytes.length, 7)));
});

test('a single set bit gives the correct CRC at every position', () => {
  const block = new Uint8Array(12_345);
  for (let at = 0; at < block.length; at += 1) {
    block[at] = 1 << (at % 8);
    assert.is(blockCrc(block), crc32(block), `byte ${at}`);
    block[at] = 0;
  }
});

test.run();
