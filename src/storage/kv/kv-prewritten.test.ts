// The prewritten file must give back exactly the acknowledged batches: none of an earlier generation, and no fewer.

import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryKvDisk } from '../../../test/doubles/storage/kv-memory.ts';
import { MemoryFileIo } from '../../../test/support/memory-file-io.ts';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { randomInt, seededRng } from '../../base/rng.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import type { Kv, KvWrite } from './kv.ts';
import { openLevelKv } from './kv-level.ts';
import { prewrittenOpen } from './kv-prewritten.ts';
import { salvageKv } from './kv-salvaged.ts';

const use = { isEnabled: () => true, bytes: 8192, drawSalt: () => Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8) };
const path = '/log/prewritten';
const keyOf = (name: string) => Uint8Array.from(Buffer.from(name));
const put = (name: string, value: string): KvWrite => ({ kind: 'put', key: keyOf(name), value: keyOf(value) });
const rowsOf = async (kv: Kv) =>
  Object.fromEntries(
    (await kv.page({}, { entries: 100 })).map(({ key, value }) => [`${Buffer.from(key)}`, `${Buffer.from(value)}`]),
  );

function machine() {
  const [disk, io] = [new MemoryKvDisk(), new MemoryFileIo({ capacityBytes: 2 ** 30 })];
  return { disk, io, open: () => prewrittenOpen(disk.open, io, use)('/log') };
}

async function writeThree() {
  const made = machine();
  const kv = await made.open();
  for (const name of ['a', 'b', 'c']) await kv.write([put(name, name)], 'synced');
  await kv.close();
  return made;
}

test('after any power loss the store has the acknowledged batches, and at most the one in flight', async () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const [rng, { disk, io, open }] = [seededRng(seed), machine()];
    let [rows, kv] = [{} as Record<string, string>, await open()];
    for (let step = 0; step < 200; step += 1) {
      const [name, gone] = [`k${randomInt(rng, 0, 5)}`, `j${randomInt(rng, 0, 3)}`];
      const [key, value] = [
        rng() < 0.5 ? name : `j${(Number(gone[1]) + 1) % 4}`,
        `${step}`.padEnd(rng() < 0.05 ? 9000 : randomInt(rng, 1, 1200)),
      ];
      const { [gone]: _gone, ...after } = { ...rows, [key]: value };
      const losesPower = rng() < 0.1;
      const sync = io.counters.writes;
      const written = kv.write([put(key, value), { kind: 'delete', key: keyOf(gone) }], 'synced');
      if (!losesPower) {
        await written;
        rows = after;
        assert.equal([`${Buffer.from(kv.get(keyOf(key)) ?? [])}`, kv.get(keyOf(gone))], [value, undefined]);
        continue;
      }
      written.catch(() => {});
      for (let turn = 0; turn < 50 && io.counters.writes === sync; turn += 1) await null;
      io.crash(rng);
      disk.crash(rng);
      kv = await open();
      const found = await rowsOf(kv);
      if (found[key] === value) rows = after;
      assert.equal(found, rows, `seed ${seed}, step ${step}`);
    }
  }
});

test('the records of an earlier generation are not replayed', async () => {
  const { open } = await writeThree();
  const kv = await open();
  await kv.write([put('b', 'newer')], 'synced');
  await kv.close();
  assert.equal(await rowsOf(await open()), { a: 'a', b: 'newer', c: 'c' });
});

test('a damaged last record is a torn write, and any other is damage', async () => {
  const [torn, damaged] = [await writeThree(), await writeThree()];
  torn.io.flipBit(path, 1024 + 21);
  damaged.io.flipBit(path, 512 + 21);
  assert.equal(await rowsOf(await torn.open()), { a: 'a', b: 'b' });
  assert.is(await damaged.open().catch(({ code }) => code), 'state-damaged');
});

test('a missing file and a lost checkpoint are damage', async () => {
  const [missing, behind] = [await writeThree(), await writeThree()];
  await missing.io.removeFile(path);
  const kv = await behind.open();
  await kv.write([put('d', 'd')], 'synced');
  const last = behind.io.peek(path);
  const older = await writeThree();
  await older.io.replaceFile(path, last);
  for (const { open } of [missing, older]) assert.is(await open().catch(({ code }) => code), 'state-damaged');
});

test('until it is enabled, a store has no file and no row that an earlier release would not know', async () => {
  const { disk, io } = machine();
  const kv = await prewrittenOpen(disk.open, io, { ...use, isEnabled: () => false })('/log');
  await kv.write([put('a', 'a')], 'synced');
  await kv.close();
  assert.equal([io.paths(), await rowsOf(await disk.open('/log'))], [[], { a: 'a' }]);
});

test('a salvage reads the batches that are only in the file', () =>
  withTempFolder(async (folder) => {
    const kv = await prewrittenOpen(openLevelKv, nodeFileIo(), use)(folder);
    for (let step = 0; step < 40; step += 1) await kv.write([put(`k${step % 2}`, `${step}`)], 'synced');
    await kv.close();
    const salvaged = await salvageKv(folder, nodeFileIo());
    assert.equal([await rowsOf(salvaged.kv), salvaged.lastBatch], [{ k0: '38', k1: '39' }, [keyOf('k1')]]);
  }));

test('erasing removes deleted values from every file, once older pins are released', () =>
  withTempFolder(async (folder) => {
    const level = await openLevelKv(folder);
    const kv = await prewrittenOpen(async () => level, nodeFileIo(), use)(folder);
    const [secret, kept] = [randomBytes(1000), randomBytes(1000)];
    const isStored = (bytes: Buffer) =>
      readdirSync(folder).some((name) => readFileSync(`${folder}/${name}`).includes(bytes));
    await kv.write(
      [
        { kind: 'put', key: keyOf('m1'), value: secret },
        { kind: 'put', key: keyOf('m2'), value: kept },
      ],
      'synced',
    );
    await rowsOf(kv);
    const pin = level.pin();
    await kv.write([{ kind: 'delete', key: keyOf('m1') }], 'synced');
    await kv.flush();
    const erased = kv.erase?.({ from: keyOf('m'), to: keyOf('n') });
    await kv.flush();
    assert.ok(isStored(secret));
    await pin.release();
    await erased;
    assert.equal([isStored(secret), isStored(kept)], [false, true]);
    await kv.close();
  }));

test.run();
