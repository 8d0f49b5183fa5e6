import { setImmediate } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../base/assert.ts';
import { limits, MiB } from '../base/limits.ts';
import { collectGarbage } from '../platform/memory/garbage.ts';
import { ChunkBuffers } from './chunk-buffers.ts';

const take = (pool: ChunkBuffers, length: number) => mustExist(pool.take(length), 'this length is pooled');

test('a buffer that is returned twice is reused only once', () => {
  const pool = new ChunkBuffers();
  const first = take(pool, MiB);
  pool.release(first);
  pool.release(first.subarray(1));
  const [second, third] = [take(pool, MiB - 1), take(pool, MiB)];
  assert.ok(second.buffer === first.buffer && third.buffer !== first.buffer);
  assert.is(second.length, MiB - 1);
});

test('a buffer that was on another thread is released once, through either view', () => {
  const pool = new ChunkBuffers();
  const sent = take(pool, MiB);
  const returned = structuredClone(sent, { transfer: [sent.buffer as ArrayBuffer] });
  pool.adopt(returned, sent);
  pool.release(sent);
  assert.ok(take(pool, MiB).buffer === returned.buffer);
  pool.release(sent);
  assert.ok(take(pool, MiB).buffer !== returned.buffer);
});

test('a buffer that the pool did not allocate never enters it', () => {
  const pool = new ChunkBuffers();
  const foreign = new Uint8Array(MiB);
  pool.release(foreign);
  pool.sent(pool.handOver(foreign));
  assert.ok(take(pool, MiB).buffer !== foreign.buffer);
});

test('a completed write frees a buffer only if the whole array was handed over and sent', () => {
  const pool = new ChunkBuffers();
  const [kept, released] = [take(pool, MiB), pool.handOver(take(pool, MiB))];
  pool.sent(kept);
  pool.sent(released.subarray(0, 1000));
  assert.ok(![kept.buffer, released.buffer].includes(take(pool, MiB).buffer));
  pool.sent(released);
  assert.ok(take(pool, MiB).buffer === released.buffer);
});

test('buffers beyond the pool limit are reused until they are garbage-collected', async () => {
  const pool = new ChunkBuffers();
  const count = (2 * limits.pooledFreeBytesMax) / MiB;
  /** Returns how many buffers had been used before. */
  const useMany = () => {
    const taken = Array.from({ length: count }, () => take(pool, MiB));
    const reused = taken.filter((bytes) => bytes[0] === 1).length;
    for (const bytes of taken) pool.release(bytes.fill(1, 0, 1));
    return reused;
  };
  assert.equal([useMany(), useMany()], [0, count]);
  await setImmediate();
  collectGarbage('all');
  assert.is(useMany() * MiB, limits.pooledFreeBytesMax);
});

test.run();
