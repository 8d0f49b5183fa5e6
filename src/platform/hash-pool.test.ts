// Hashes from threads equal those computed here, whatever memory the bytes are in, and the caller keeps its bytes.

import { createHash, randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { chunkBuffers } from '../async/chunk-buffers.ts';
import { mustExist } from '../base/assert.ts';
import { isOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { hashInline, hashPool } from './hash-pool.ts';

test('small, large and shared bytes hash alike on every path', async () => {
  const pool = hashPool({ threads: 2 });
  const shared = new Uint8Array(new SharedArrayBuffer(limits.chunkBytesMax), 64, 1_000_001);
  shared.set(randomBytes(shared.length));
  const inputs = [new Uint8Array(0), randomBytes(1), randomBytes(limits.hashInlineBytesMax), randomBytes(limits.hashInlineBytesMax + 1), randomBytes(limits.chunkBytesMax), shared];

  const hashed = await Promise.all(inputs.map((bytes) => pool.hash(bytes)));

  for (const [i, bytes] of inputs.entries()) {
    assert.is(hashed[i]?.chunk, createHash('sha256').update(bytes).digest('hex'));
    assert.equal(hashed[i], hashInline(bytes));
    assert.is(await pool.name(bytes), hashed[i]?.chunk);
  }
  await pool.close();
});

test('a pooled buffer is hashed without a copy and stays in the pool; other memory is left as it is', async () => {
  const pool = hashPool({ threads: 1 });
  const [sent, pooled] = [randomBytes(700_001), mustExist(chunkBuffers.take(700_001), 'it is pooled')];
  pooled.set(sent);

  const [moved, kept] = [await pool.nameOwned(pooled), await pool.nameOwned(sent)];

  assert.equal([moved.chunk, kept.chunk], Array(2).fill(hashInline(sent).chunk));
  assert.equal([pooled.length, sent.equals(moved.bytes), kept.bytes === sent], [0, true, true]);
  chunkBuffers.release(moved.bytes);
  assert.is(chunkBuffers.take(700_001)?.buffer, moved.bytes.buffer);
  await pool.close();
});

test('more hashes than threads wait their turn', async () => {
  const pool = hashPool({ threads: 1 });
  const inputs = Array.from({ length: 10 }, (_, i) => new Uint8Array(200_000).fill(i));

  const hashed = await Promise.all(inputs.map((bytes) => pool.hash(bytes)));

  assert.equal(hashed.map((each) => each.chunk), inputs.map((bytes) => hashInline(bytes).chunk));
  await pool.close();
});

test('the first bytes wait for no thread, nor do those that come while it starts, so closing does not interrupt them', async () => {
  const bytes = randomBytes(1_000_000);
  const pool = hashPool({ threads: 1, unthreadedBytesMax: 2 * bytes.length });
  const results = Promise.allSettled([pool.name(bytes), pool.name(bytes), pool.name(bytes)]);
  await pool.close();

  assert.equal((await results).map((each) => each.status === 'fulfilled' && each.value), [hashInline(bytes).chunk, hashInline(bytes).chunk, hashInline(bytes).chunk]);
});

test('under a heavy load a thread takes over', async () => {
  const bytes = randomBytes(1_000_000);
  const pool = hashPool({ threads: 1, unthreadedBytesMax: 1 });
  const isHashedHere = async (): Promise<boolean> => {
    let isDone = false;
    const naming = pool.name(bytes).then(() => (isDone = true));
    for (let turn = 0; turn < 10; turn += 1) await undefined;
    const wasDone = isDone;
    await naming;
    return wasDone;
  };
  assert.ok(await isHashedHere());
  while (await isHashedHere()) await new Promise((resolve) => setTimeout(resolve, 10));
  assert.is(await pool.name(bytes), hashInline(bytes).chunk);
  await pool.close();
});

test('closing fails what is under way and what comes later', async () => {
  const pool = hashPool({ threads: 1 });
  const bytes = new Uint8Array(4_000_000);
  const results = Promise.allSettled([pool.hash(bytes), pool.hash(bytes)]);
  await pool.close();
  const later = await Promise.allSettled([pool.hash(bytes)]);

  for (const result of [...(await results), ...later]) assert.ok(result.status === 'rejected' && isOffshoreError(result.reason, 'aborted'));
});

test('closing a pool rejects a job whose result has not been delivered yet, and then resolves', async () => {
  const pool = hashPool({ threads: 1 });
  const bytes = new Uint8Array(200_000);
  await pool.name(bytes);
  await new Promise((resolve) => setTimeout(resolve, 10));
  const job = pool.name(bytes).catch((error: unknown) => error);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  await pool.close();
  assert.ok(isOffshoreError(await job, 'aborted'));
});

test.run();
