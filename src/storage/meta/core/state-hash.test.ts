import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keyHead, toBytes, u64 } from './records/key.ts';
import { changeRow, emptySums, murmur128, sumBytes } from './state-hash.ts';

test('range sums do not depend on order and forget what is taken out', () => {
  const rows = Array.from({ length: 50 }, (_, i) => ({ key: toBytes(keyHead(1, 7) + u64(i)), value: Uint8Array.of(i, 1, 2) }));
  const forward = emptySums();
  const backward = emptySums();
  for (const row of rows) changeRow(forward, row.key, { after: row.value });
  for (const row of [...rows].reverse()) changeRow(backward, row.key, { after: row.value });
  assert.equal(forward, backward);
  for (const row of rows) changeRow(forward, row.key, { before: row.value });
  assert.equal(forward, emptySums());
});

test('the row hash is MurmurHash3_x86_128', () => {
  // Vector of murmurhash3js-revisited, seed 0.
  const sums = emptySums();
  murmur128(new TextEncoder().encode('I will not buy this record, it is scratched.'), new Int32Array(4), sums);
  assert.is(Buffer.from(sumBytes(sums, 0)).toString('hex'), 'a0a9683b25ac5e40d9af2895890dddf5');
});

test.run();
