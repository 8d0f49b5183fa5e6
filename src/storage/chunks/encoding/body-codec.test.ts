import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreDisk, storeFolder } from '../../../../test/contract/chunk-store-disk.ts';
import { at, codeOf, makeChunk, toStore } from '../../../../test/contract/chunk-store-kit.ts';
import {
  currentFormat,
  storeFormats,
  testDiskKey,
  testInEveryFormat,
} from '../../../../test/contract/store-formats.ts';
import { settle } from '../../../../test/support/manual-clock.ts';
import { toHex } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { seededRng } from '../../../base/rng.ts';
import { silentLog } from '../../../observe/log.ts';
import { SeederDiskKeys } from '../../../roles/seeder/disk-keys.ts';
import { toDiskKey } from '../../encryption/cipher.ts';
import { storedOffsetOf } from '../core/body-encoding.ts';
import { BodyCodec } from './body-codec.ts';

const otherKey = toDiskKey(new Uint8Array(32).fill(8));
const segmentsOf = (disk: StoreDisk) => Buffer.concat(disk.segmentPaths().map((path) => disk.files.peek(path)));
const contentsOf = ({ files }: StoreDisk) => files.paths().map((path) => [path, toHex(files.peek(path))]);

test('no nonce is used twice: equal blocks differ, within a record and between copies of a disk', () => {
  const body = { parts: [new Uint8Array(3 * limits.blockBytes)], blockCrcs: new Uint32Array(3) };
  const starts = [1, 2].flatMap(() => {
    const { parts, fields } = new BodyCodec(storeFormats.encrypted, []).prepare(body, undefined).stored();
    const stored = Buffer.concat(parts);
    return [fields.blockCrcs[0], ...[0, 1, 2].map((block) => stored.readUInt32BE(storedOffsetOf(fields, block)))];
  });
  assert.is(new Set(starts).size, 8);
});

test('no record is written in clear, even if its put began before the key was set', async () => {
  const disk = new StoreDisk();
  const [store, chunk] = [await disk.open(), makeChunk(1)];
  await Promise.all([store.format.set(storeFormats.encrypted), store.put([toStore(chunk, 5)])]);
  const [crc = 0] = toStore(chunk, 5).blockCrcs;
  assert.not.ok(segmentsOf(disk).includes(Buffer.from(chunk.body.subarray(0, 16))));
  assert.not.ok(segmentsOf(disk).includes(Buffer.from(crc.toString(16).padStart(8, '0'), 'hex')));
  assert.is(store.lookup(chunk.key)?.blockCrcs[0], crc);
});

test('a wrong key and a missing key are not damage, and change nothing', async () => {
  const [disk, chunk] = [new StoreDisk(), makeChunk(1)];
  const store = await disk.open();
  await store.format.set(storeFormats.encrypted);
  await store.put([toStore(chunk, 5)]);
  await store.close();
  const before = contentsOf(disk);
  assert.is(await codeOf(disk.open({ keys: [otherKey] })), 'disk-key-wrong');
  assert.is(await codeOf(disk.open({ keys: [] })), 'disk-key-missing');
  assert.equal(contentsOf(disk), before);
  const rotating = await disk.open();
  await rotating.format.set({ key: otherKey, compresses: false });
  await rotating.close();
  const withoutOldKey = await disk.open({ keys: [otherKey] });
  assert.is(await codeOf(withoutOldKey.verify(chunk.key)), 'disk-key-wrong');
  await withoutOldKey.close();
  const again = await disk.open({ keys: [testDiskKey, otherKey] });
  assert.is(await again.verify(chunk.key), 'intact');
  await disk.damage(chunk);
  assert.is(await codeOf(again.read(chunk.key)), 'chunk-corrupt');
});

testInEveryFormat('any range of the largest chunk is right, and needs only its own blocks', async () => {
  const [disk, chunk] = [new StoreDisk(), makeChunk(1, limits.chunkBytesMax)];
  const store = await disk.open({ segmentBytes: 2 * limits.chunkBytesMax });
  await store.put([toStore(chunk, 5)]);
  assert.is((await store.space()).savedBytes !== undefined, currentFormat?.compresses);
  assert.is(Buffer.compare(await store.read(chunk.key), chunk.body), 0);
  // The damage is in the last block.
  await disk.damage(chunk);
  for (const [start, end] of [
    [0, 0],
    [0, 1],
    [65_535, 65_537],
    [200_000, 204_096],
    [65_536, 63 * 65_536],
  ] as const)
    for (const read of ['read', 'readPages', 'readUnchecked'] as const)
      assert.is(
        Buffer.compare((await store[read](chunk.key, { start, end })) ?? Buffer.of(0), chunk.body.subarray(start, end)),
        0,
      );
});

test('a power loss at any step of conversion or rotation loses nothing, and both finish', async () => {
  const chunks = Array.from({ length: 5 }, (_, seed) => makeChunk(seed + 1, 20_000));
  const wrappingKeys = async () => ({ secretNumber: 1, current: '11'.repeat(32), retired: [] });
  const { signal } = new AbortController();
  const convert = async (disk: StoreDisk, generations: readonly number[]) => {
    const keys = new SeederDiskKeys(storeFolder, {
      files: disk.io,
      trackers: { wrappingKeys },
      clock: disk.clock,
      log: silentLog,
    });
    await keys.unlock(signal);
    const store = await disk.open({ keys: keys.keys });
    for (const keyGeneration of generations)
      while ((await keys.follow({ keyGeneration }, store.format, signal)).staleBytes !== 0) await store.maintain();
    return { store, keys };
  };
  for (let steps = 0, isFinished = false; !isFinished; steps += 1) {
    const disk = new StoreDisk();
    const plain = await disk.open();
    await plain.put(chunks.map((chunk) => toStore(chunk, 5)));
    await plain.quarantine(
      chunks.slice(0, 1).map(({ key }) => key),
      at(6),
    );
    await plain.close();
    disk.stopAfter(steps);
    void convert(disk, [1, 2]).then(() => (isFinished = true));
    for (let turn = 0; turn < 5; turn += 1) await settle();
    disk.crash(seededRng(steps));
    if (steps % 3 === 0) disk.loseIndex();
    await (await convert(disk, [2])).store.close();
    const { store, keys } = await convert(disk, []);
    assert.is(keys.keys.length, 1);
    for (const { key } of chunks.slice(1)) assert.is(await store.verify(key), 'intact', `after ${steps} steps`);
    for (const { body } of chunks)
      assert.not.ok(segmentsOf(disk).includes(Buffer.from(body.subarray(0, 16))), `in clear after ${steps} steps`);
  }
});

test.run();
