import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../base/assert.ts';
import { limits, MiB } from '../base/limits.ts';
import { ChunkBuffers } from './chunk-buffers.ts';

const take = (pool: ChunkBuffers, length: number) => mustExist(pool.take(length), 'this length is pooled');

test('a returned buffer is lent again, but only once however often it was returned', () => {
  const pool = new ChunkBuffers();
  const first = take(pool, MiB);
  pool.giveBack(first);
  pool.giveBack(first.subarray(1));
  const [second, third] = [take(pool, MiB - 1), take(pool, MiB)];
  assert.ok(second.buffer === first.buffer && third.buffer !== first.buffer);
  assert.is(second.length, MiB - 1);
});

test('foreign memory never enters the pool', () => {
  const pool = new ChunkBuffers();
  const foreign = new Uint8Array(MiB);
  pool.giveBack(foreign);
  pool.sent(pool.handOver(foreign));
  assert.ok(take(pool, MiB).buffer !== foreign.buffer);
});

test('a write returns only the array that was handed over, and no part of it', () => {
  const pool = new ChunkBuffers();
  const [kept, given] = [take(pool, MiB), pool.handOver(take(pool, MiB))];
  pool.sent(kept);
  pool.sent(given.subarray(0, 1000));
  assert.ok(![kept.buffer, given.buffer].includes(take(pool, MiB).buffer));
  pool.sent(given);
  assert.ok(take(pool, MiB).buffer === given.buffer);
});

test('free memory is bounded', () => {
  const pool = new ChunkBuffers();
  const takeMany = () => Array.from({ length: (2 * limits.pooledFreeBytesMax) / MiB }, () => take(pool, MiB));
  const before = takeMany();
  for (const bytes of before) pool.giveBack(bytes);
  const reused = takeMany().filter(({ buffer }) => before.some((each) => each.buffer === buffer));
  assert.is(reused.length * MiB, limits.pooledFreeBytesMax);
});

test.run();
