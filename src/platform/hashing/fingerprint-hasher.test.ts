import { randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { hashInline, hashPool } from '../hash-pool.ts';
import { fingerprintHasher } from './fingerprint-hasher.ts';

/** `read` returns the chunk id of the bytes, and whether they had to be hashed. */
function open() {
  const pool = hashPool({ threads: 1 });
  const nameOwned = pool.nameOwned.bind(pool);
  let hashes = 0;
  pool.nameOwned = (bytes) => {
    hashes += 1;
    return nameOwned(bytes);
  };
  const hasher = fingerprintHasher(pool);
  const read = async (bytes: Uint8Array, expected: ChunkId) => {
    const before = hashes;
    return [(await hasher.nameOwned(bytes, expected)).chunk, hashes > before ? 'hashed' : 'recognized'];
  };
  return { hasher, read };
}

test('a chunk is hashed once, when it is written or first read', async () => {
  const { hasher, read } = open();
  const [written, other] = [randomBytes(limits.largeHashBytesMin), randomBytes(limits.chunkBytesMax)];
  const [first, second] = [await hasher.name(written), hashInline(other).chunk];

  assert.equal(await read(Uint8Array.from(written), first), [first, 'recognized']);
  assert.equal(await read(other, second), [second, 'hashed']);
  assert.equal(await read(other, second), [second, 'recognized']);
  await hasher.close();
});

test('different bytes never get the expected chunk id, however often they are read', async () => {
  const { hasher, read } = open();
  const [bytes, known] = [randomBytes(300_001), randomBytes(300_001)];
  const chunk = await hasher.name(bytes);
  await hasher.name(known);
  const changed = [0, 150_000, 300_000].map((at) => Uint8Array.from(bytes, (byte, i) => byte ^ Number(i === at)));
  const wrong = [...changed, known, bytes.subarray(0, -1), Buffer.concat([bytes, Buffer.alloc(1)])];

  for (const each of [...wrong, ...wrong]) assert.equal(await read(each, chunk), [hashInline(each).chunk, 'hashed']);
  assert.equal(await read(bytes, chunk), [chunk, 'recognized']);
  await hasher.close();
});

test.run();
