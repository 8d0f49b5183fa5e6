import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf } from '../../../test/contract/chunk-store-kit.ts';
import { testDiskKey } from '../../../test/contract/store-formats.ts';
import { memoryKv } from '../../../test/doubles/storage/kv-memory.ts';
import { MemoryFileIo } from '../../../test/support/memory-file-io.ts';
import { mustExist } from '../../base/assert.ts';
import { toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { openGuardedKv } from '../kv/kv-guarded.ts';
import type { Kv } from '../kv/kv.ts';
import { encryptedKv, ValueCipher } from './encrypted-kv.ts';
import { diskKeyFile, keyFilePaths, openWrappings, readKeyFile, toWrapping, writeKeyFile } from './key-file.ts';
import { MovableKv } from './movable-kv.ts';

const key = Uint8Array.of(1);
const open = (inner: Kv, isPublic = false) =>
  encryptedKv(inner, { diskKey: testDiskKey, folder: 'state', isPublic: () => isPublic });

test('no nonce is used twice, within an opening or between openings', () => {
  const [first, second] = [new ValueCipher(testDiskKey), new ValueCipher(testDiskKey)];
  const bodies = [first, first, second, second].map((cipher) =>
    toHex(cipher.encrypt(key, new Uint8Array(16)).subarray(-32, -16)),
  );
  assert.is(new Set(bodies).size, 4);
});

test('a public value that looks encrypted is read back unchanged', async () => {
  const [kv, value] = [open(memoryKv(), true), Uint8Array.of(0xe5, 1, 2)];
  await kv.write([{ kind: 'put', key, value }], 'synced');
  assert.equal(kv.get(key), value);
});

test('every flipped bit, every truncation and a value under another key are damage', async () => {
  const inner = memoryKv();
  const kv = await openGuardedKv(async () => open(inner), 'state');
  await kv.write([{ kind: 'put', key, value: Uint8Array.of(1, 2, 3) }], 'synced');
  const stored = mustExist(inner.get(key), 'it was written');
  const flipped = Array.from({ length: 8 * stored.length }, (_, bit) =>
    stored.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte)),
  );
  const damaged = [...flipped, ...Array.from(stored, (_, length) => stored.subarray(0, length))].map((value) => ({
    key,
    value,
  }));
  for (const row of [...damaged, { key: Uint8Array.of(2), value: stored }]) {
    await inner.write([{ kind: 'put', ...row }], 'synced');
    assert.is(await codeOf(kv.getMany([row.key])), 'state-damaged');
  }
});

test('a pin keeps its view, and the old store, until it is released', async () => {
  const kv = new MovableKv(memoryKv());
  await kv.write([{ kind: 'put', key, value: key }], 'synced');
  const pin = kv.pin();
  await kv.move({ target: open(memoryKv()), beforeStep: async () => undefined, commit: async () => undefined });
  await kv.write([{ kind: 'delete', key }], 'synced');
  assert.equal([pin.get(key), kv.get(key), await kv.closePrevious()], [key, undefined, false]);
  await pin.release();
  assert.ok(await kv.closePrevious());
});

test('after a failed switch nothing is acknowledged, because either store may be the current one', async () => {
  const kv = new MovableKv(memoryKv());
  const commit = () => Promise.reject(new OffshoreError('local-io'));
  assert.is(await codeOf(kv.move({ target: memoryKv(), beforeStep: async () => undefined, commit })), 'local-io');
  assert.is(await codeOf(kv.write([{ kind: 'delete', key }], 'synced')), 'local-io');
});

test('one damaged copy of a key file is repaired, and two are reported as damage', async () => {
  const io = new MemoryFileIo();
  await io.makeFolder('/data');
  await writeKeyFile(diskKeyFile, { directory: '/data', value: [toWrapping(testDiskKey, { a: 1 })] }, io);
  const paths = keyFilePaths(diskKeyFile, '/data');
  for (const path of paths) {
    io.flipBit(path, 30);
    assert.equal(openWrappings((await readKeyFile(diskKeyFile, '/data', io)) ?? [], [testDiskKey]), { a: 1 });
  }
  for (const path of paths) io.flipBit(path, 30);
  assert.is(await codeOf(readKeyFile(diskKeyFile, '/data', io)), 'disk-key-damaged');
});

test.run();
