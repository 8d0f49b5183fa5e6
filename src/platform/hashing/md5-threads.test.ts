import { createHash, randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../base/limits.ts';
import { Md5Threads } from './md5-threads.ts';

test('concurrent bodies of any length get their own MD5, also beside one that breaks off', async () => {
  const threads = new Md5Threads();
  // In a node, its server keeps the process alive.
  const alive = setInterval(() => {}, 1000);
  const digestOf = async (bytes: Buffer, failsAt = Infinity) => {
    async function* parts() {
      for (let at = 0; at < bytes.length; at += 70_001) {
        if (at > failsAt) throw new Error('broken');
        yield bytes.subarray(at, at + 70_001);
      }
    }
    let [digest, passed] = ['', 0];
    for await (const part of threads.digest(parts(), (hex) => (digest = hex))) passed += part.length;
    assert.is(passed, bytes.length);
    return digest;
  };
  const step = limits.md5StepBytes;
  const bodies = [0, 1, step, step + 1, 7 * step].map((length) => randomBytes(length));
  const broken = digestOf(randomBytes(3 * step), 2 * step).catch(({ message }) => message);
  const digests = await Promise.all([broken, ...bodies.map((body) => digestOf(body))]).finally(() =>
    clearInterval(alive),
  );
  threads.releaseMemory();
  assert.equal(digests, ['broken', ...bodies.map((body) => createHash('md5').update(body).digest('hex'))]);
});

test.run();
