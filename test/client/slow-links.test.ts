// The client on a simulated link, whose messages share a rate and report their progress as sockets do.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { progressOf } from '../../src/async/progress.ts';
import { sleep } from '../../src/async/sleep.ts';
import { equalBytes, totalBytes } from '../../src/base/bytes.ts';
import { KiB, MiB, second } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import { createOffshoreClient } from '../../src/client/offshore-client.ts';
import type { Send } from '../../src/protocol/send.ts';
import { fakeWorld, fileOf, patternBytes, readAll } from '../support/fake-client.ts';
import { nodeSha256 } from '../support/fake-tracker.ts';
import { immediateHasher } from '../support/immediate-hasher.ts';

const chunkBytes = MiB;
const stepMs = 100;
const threeChunks = patternBytes(3 * chunkBytes);
const oneChunk = threeChunks.subarray(0, chunkBytes);

function linkWorld(bytesPerSecond: number) {
  const world = fakeWorld({ chunkBytes, cluster: { seeders: 6 } });
  const { clock, cluster } = world;
  const link = {
    bytes: 0,
    /** The rate of the first seeder that is sent a chunk or asked for one, by what it has moved of a message. */
    firstSeederRate: (_movedBytes: number): number => Infinity,
  };
  let first: string | undefined;
  let moving = 0;
  const move = async (bytes: number, to: string, signal: AbortSignal): Promise<void> => {
    if (bytes < 4 * KiB) return;
    if (bytes > 100 * KiB) first ??= to;
    for (let moved = 0; moved < bytes; ) {
      const ownRate = to === first ? link.firstSeederRate(moved) : Infinity;
      const share = ownRate > 0 ? 1 : 0;
      moving += share;
      const rate = Math.min(bytesPerSecond / moving, ownRate);
      await sleep(stepMs, clock, signal).finally(() => (moving -= share));
      const step = Math.min(bytes - moved, Math.floor((rate * stepMs) / second));
      moved += step;
      link.bytes += step;
      if (step > 0 && moved < bytes) progressOf(signal)?.add(step, clock.monotonicMs());
    }
  };
  const send: Send = async (message, signal) => {
    await move(totalBytes(message.body), message.to, signal);
    const answer = await cluster.send(message, signal);
    await move(totalBytes(answer.body), message.to, signal);
    return answer;
  };
  const laptop = createOffshoreClient(
    { trackers: cluster.trackerUrls, chunkBytes },
    { send, clock, rng: seededRng(7), hasher: immediateHasher, sha256: nodeSha256 },
  );
  const secondsOf = async (work: Promise<unknown>): Promise<number> => {
    const startMs = clock.monotonicMs();
    await world.drive(work);
    return (clock.monotonicMs() - startMs) / second;
  };
  const store = (bytes: Uint8Array, storageClass = 'copies=3', path = '/file'): Promise<unknown> =>
    world.drive(world.files.upload(fileOf(bytes), path, { signal: world.signal, storageClass }));
  return { ...world, link, laptop, secondsOf, store };
}

for (const [name, bytes] of Object.entries({ 'one chunk': oneChunk, 'three chunks': threeChunks })) {
  test(`an upload of ${name} that takes longer than every timeout sends its bytes about once`, async () => {
    const { laptop, files, link, drive, signal, secondsOf } = linkWorld(16 * KiB);
    assert.ok((await secondsOf(laptop.upload(fileOf(bytes), '/file', { signal }))) > 60);
    assert.ok(equalBytes(await drive(readAll(files, '/file')), bytes));
    assert.ok(link.bytes < 1.1 * bytes.length, String(link.bytes / bytes.length));
  });

  for (const storageClass of ['copies=3', 'ec=4+2'])
    test(`a download of ${name} in ${storageClass} over a slow link fetches its bytes about once`, async () => {
      const { laptop, link, drive, store } = linkWorld(32 * KiB);
      await store(bytes, storageClass);
      assert.ok(equalBytes(await drive(readAll(laptop, '/file')), bytes));
      assert.ok(link.bytes < 1.1 * bytes.length, String(link.bytes / bytes.length));
    });
}

const faults = {
  crawls: () => 50 * KiB,
  'stalls in the middle': (movedBytes: number) => (movedBytes === 0 ? 5 * MiB : 0),
};
for (const [fault, rate] of Object.entries(faults)) {
  test(`a reader on a fast link leaves a seeder that ${fault} within a second`, async () => {
    const { laptop, link, store, secondsOf } = linkWorld(100 * MiB);
    await store(oneChunk);
    link.firstSeederRate = rate;
    assert.ok((await secondsOf(readAll(laptop, '/file'))) < 1);
  });

  test(`a writer on a fast link leaves a seeder that ${fault} after the first delay`, async () => {
    const { laptop, link, signal, secondsOf } = linkWorld(100 * MiB);
    link.firstSeederRate = rate;
    assert.ok((await secondsOf(laptop.upload(fileOf(oneChunk), '/file', { signal }))) < 6);
  });
}

test('a reader on a slow link leaves a seeder that stalls', async () => {
  const { laptop, link, store, secondsOf } = linkWorld(128 * KiB);
  await store(threeChunks);
  link.firstSeederRate = (movedBytes) => (movedBytes < 100 * KiB ? Infinity : 0);
  const seconds = await secondsOf(readAll(laptop, '/file'));
  assert.ok(seconds < 27, `${seconds} s instead of 24`);
});

test('a small read does not wait for the chunks of a slow download', async () => {
  const { laptop, store, secondsOf, clock } = linkWorld(128 * KiB);
  for (const path of ['/a', '/b', '/c', '/d']) await store(threeChunks, 'copies=3', path);
  await store(patternBytes(8 * KiB, 2), 'copies=3', '/small');
  const downloads = Promise.all(['/a', '/b', '/c', '/d'].map((path) => readAll(laptop, path)));
  await clock.advance(second);
  assert.ok((await secondsOf(readAll(laptop, '/small'))) < 3);
  await secondsOf(downloads);
});

test('a tracker call may take longer than every timeout while its bytes move', async () => {
  const { laptop, signal, secondsOf } = linkWorld(3 * KiB);
  const name = (at: number): string => `/${String(at).padStart(200, 'x')}`;
  const operations = Array.from(
    { length: 500 },
    (_, at) => ({ kind: 'make-directory', path: name(at), mode: 0o755, parents: 'must-exist' }) as const,
  );
  assert.ok((await secondsOf(laptop.run(operations, { signal }))) > 30);
});

test.run();
