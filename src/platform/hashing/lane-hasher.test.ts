// Multi-lane hashing must never return a wrong SHA-256, whatever midstates are supplied with the bytes.

import { createHash, randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../base/limits.ts';
import { hashInline, hashPool } from '../hash-pool.ts';
import { type MissingRequirement, skipGroupIf } from '../../../test/support/skip.ts';
import { laneHasher } from './lane-hasher.ts';
import { Sha256Lanes } from './sha256-lanes.ts';

const missing: MissingRequirement | undefined =
  process.platform === 'linux' && process.arch === 'x64' && !process.config.variables.node_shared_openssl
    ? undefined
    : { kind: 'processor feature', reason: 'hashing in lanes needs x64 Linux and the OpenSSL built into Node.js' };
const testLanes = (name: string, body: () => Promise<void>) => skipGroupIf(missing, () => test(name, body));
const open = () => new Sha256Lanes(createRequire(resolve('package.json'))('koffi'));
const sha256 = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');

function flipped(bytes: Uint8Array, at: number): Uint8Array {
  const copy = Uint8Array.from(bytes);
  copy[at] = (copy[at] as number) ^ 1;
  return copy;
}

testLanes('hash, name and hashFrom return the SHA-256 at any length and alignment', async () => {
  const lanes = open();
  for (const length of [512, 513, 567, 568, 576, 1023, 1024, 300_001, limits.chunkBytesMax - 1, limits.chunkBytesMax]) {
    const bytes = randomBytes(length + 3).subarray(3);
    const { chunk, midstates } = await lanes.hash(bytes);

    for (const name of [chunk, await lanes.name(bytes), await lanes.hashFrom(bytes, midstates)])
      assert.is(name, sha256(bytes), `${length} bytes`);
  }
});

testLanes('a changed byte in any segment or midstate never yields the original chunk id', async () => {
  const lanes = open();
  const bytes = randomBytes(8 * 128 + 40);
  const { midstates } = await lanes.hash(bytes);

  for (let at = 0; at < bytes.length; at += 1) {
    const wrong = flipped(bytes, at);
    assert.is(await lanes.hashFrom(wrong, midstates), at < 7 * 128 ? undefined : sha256(wrong), `byte ${at}`);
  }
  for (let at = 0; at < midstates.length; at += 1)
    assert.is(await lanes.hashFrom(bytes, flipped(midstates, at)), undefined, `midstate byte ${at}`);
  assert.is(await lanes.hashFrom(bytes, midstates.subarray(1)), undefined);
});

testLanes('a receiver hashes sequentially only if midstates are missing or wrong, and corrects them', async () => {
  const lanes = open();
  const hash = lanes.hash.bind(lanes);
  let sequential = 0;
  lanes.hash = (bytes) => {
    sequential += 1;
    return hash(bytes);
  };
  const bytes = randomBytes(1_000_001);
  const sender = laneHasher(hashPool(), open(), { threads: 1 });
  const right = sender.midstatesOf(await sender.name(bytes)) as Uint8Array;

  for (const [sent, expected] of [
    [right, 0],
    [flipped(right, 100), 1],
    [undefined, 1],
  ] as const) {
    const receiver = laneHasher(hashPool(), lanes, { threads: 1 });
    sequential = 0;
    const hashed = await receiver.hash(bytes, sent);

    assert.equal([hashed, sequential, receiver.midstatesOf(hashed.chunk)], [hashInline(bytes), expected, right]);
  }
});

testLanes('concurrent bodies of any number, length and alignment each get the correct SHA-256', async () => {
  const lanes = open();
  const nameEach = lanes.hashEach.bind(lanes);
  let inLanes = 0;
  lanes.hashEach = (bodies) => {
    inLanes += bodies.length;
    return nameEach(bodies);
  };
  const hasher = laneHasher(hashPool(), lanes, { threads: 1 });
  const lengths = [65_536, 100, 40_001, 65_535, 8192, 65_472, 65_473, 50_000, 0, 60_000, 65_527, 65_528];

  for (let count = 1; count <= 2 * lengths.length; count += 1) {
    const bodies = [...lengths, ...lengths].slice(0, count).map((length, at) => randomBytes(length + at).subarray(at));
    assert.equal(await Promise.all(bodies.map((bytes) => hasher.hash(bytes))), bodies.map(hashInline));
  }
  assert.ok(inLanes > 100);
});

testLanes('a mount hashes on its own thread, with the same midstates', async () => {
  const bytes = randomBytes(limits.mountHashInlineBytesMax - 1);
  const hasher = laneHasher(hashPool(), open(), { threads: 1, inlineBytesMax: limits.mountHashInlineBytesMax });
  const { chunk, midstates } = await open().hash(bytes);

  assert.equal([await hasher.name(bytes), hasher.midstatesOf(chunk)], [chunk, midstates]);
});

testLanes('a body of any size is hashed without a worker thread', async () => {
  // A closed pool rejects any work that needs a thread.
  const pool = hashPool();
  await pool.close();
  const hasher = laneHasher(pool, open(), { threads: 1 });

  for (const length of [limits.laneBodyBytesMax, limits.laneBodyBytesMax + 1, limits.largeHashBytesMin]) {
    const bytes = randomBytes(length);
    assert.equal(await hasher.hash(bytes), hashInline(bytes));
    assert.is((await hasher.nameOwned(bytes)).chunk, sha256(bytes));
  }
});

testLanes('queued hashes are aborted when the hasher is closed', async () => {
  const hasher = laneHasher(hashPool(), open(), { threads: 1 });
  const bytes = randomBytes(limits.largeHashBytesMin);
  const results = Promise.all([1, 2].map(() => hasher.name(bytes).catch(({ code }) => code)));
  await hasher.close();

  assert.equal(await results, [sha256(bytes), 'aborted']);
});

test.run();
