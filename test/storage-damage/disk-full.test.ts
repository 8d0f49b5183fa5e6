// L1 of src/storage/kv/DESIGN.md on a tmpfs that really fills up: after a put that failed for lack of space LevelDB acknowledges further synced
// puts and loses them. The writer is a child process (this file again), so that it can die without closing anything.

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { Level } from 'level';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { KiB, MiB } from '../../src/base/limits.ts';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import { nodeFileIo } from '../../src/platform/node-file-io.ts';
import { openGuardedKv } from '../../src/storage/kv/kv-guarded.ts';
import { openLevelKv } from '../../src/storage/kv/kv-level.ts';
import { withTmpfs } from '../support/tmpfs.ts';

type Writer = 'guarded' | 'plain';

/** What the child says: how many puts were acknowledged before the first failure, then how many of 200 after space was freed. */
interface Report {
  readonly acknowledged: number;
  readonly later: number;
}

const valueBytes = 2000;
const laterPuts = 200;
const childMark = 'disk-full-writer';

if (process.argv[2] === childMark) {
  await runWriter(process.argv[3] as Writer, process.argv[4] as string);
} else {
  test('LevelDB alone acknowledges synced puts after a full disk and loses them', () =>
    onSmallDisk(async (folder) => {
      const { later } = await fillFreeAndKill('plain', folder);
      assert.is(later, laterPuts, 'all of them were acknowledged');
      const database = new Level<Uint8Array, Uint8Array>(`${folder}/state`, { keyEncoding: 'view', valueEncoding: 'view' });
      const found = (await database.getMany(laterKeys())).filter((value) => value !== undefined).length;
      await database.close();
      assert.ok(found < laterPuts, `${found} of ${laterPuts} are there`);
    }));

  test('our store refuses every put after a full disk, and keeps every one it acknowledged', () =>
    onSmallDisk(async (folder) => {
      const { acknowledged, later } = await fillFreeAndKill('guarded', folder);
      assert.is(later, 0, 'none was acknowledged');
      assert.ok(acknowledged > 100);
      const kv = await openGuardedKv(openLevelKv, `${folder}/state`);
      for (let n = 0; n < acknowledged; n += 1) assert.is(kv.get(keyOf(n))?.length, valueBytes);
      await kv.write([{ kind: 'put', key: keyOf(0), value: Uint8Array.of(1) }], 'synced');
      await kv.close();
    }));

  test('a flush that could not write its table poisons the store (LevelDB reports it as done)', () =>
    onSmallDisk(async (folder) => {
      const kv = await openGuardedKv(openLevelKv, `${folder}/state`);
      for (let n = 0; n < 700; n += 1) await kv.write([{ kind: 'put', key: keyOf(n), value: randomValue(n) }], 'synced');
      const { freeBytes } = await nodeFileIo().space(folder);
      await writeFile(`${folder}/ballast`, new Uint8Array(freeBytes - 256 * KiB));
      assert.ok(isOffshoreError(await kv.flush().catch((error: unknown) => error), 'store-closed'));
      await rm(`${folder}/ballast`);
      assert.ok(isOffshoreError(await kv.write([], 'synced').catch((error: unknown) => error), 'store-closed'));
      await kv.close();
      const again = await openGuardedKv(openLevelKv, `${folder}/state`);
      for (let n = 0; n < 700; n += 1) assert.equal(again.get(keyOf(n)), randomValue(n));
      await again.close();
    }));

  test.run();
}

function onSmallDisk(use: (folder: string) => Promise<void>): Promise<void> {
  return withTmpfs(4 * MiB, use);
}

async function fillFreeAndKill(writer: Writer, folder: string): Promise<Report> {
  await writeFile(`${folder}/ballast`, new Uint8Array(2 * MiB));
  const child = fork(mustExist(process.argv[1], 'this file'), [childMark, writer, `${folder}/state`]);
  try {
    const acknowledged = await nextNumber(child);
    await rm(`${folder}/ballast`);
    child.send('freed');
    return { acknowledged, later: await nextNumber(child) };
  } finally {
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
}

async function nextNumber(child: ChildProcess): Promise<number> {
  const [message] = (await Promise.race([once(child, 'message'), once(child, 'exit')])) as readonly unknown[];
  assert.type(message, 'number');
  return message as number;
}

async function runWriter(writer: Writer, folder: string): Promise<void> {
  const put = await (writer === 'guarded' ? guardedPut(folder) : plainPut(folder));
  let acknowledged = 0;
  while (await put(keyOf(acknowledged))) acknowledged += 1;
  process.send?.(acknowledged);
  await once(process, 'message');
  let later = 0;
  for (const key of laterKeys()) if (await put(key)) later += 1;
  process.send?.(later);
}

/** True when acknowledged. */
type Put = (key: Uint8Array) => Promise<boolean>;

async function guardedPut(folder: string): Promise<Put> {
  const kv = await openGuardedKv(openLevelKv, folder);
  return async (key) => {
    try {
      await kv.write([{ kind: 'put', key, value: valueOf(key) }], 'synced');
      return true;
    } catch (error) {
      assert.ok(isOffshoreError(error, 'store-closed'), String(error));
      return false;
    }
  };
}

async function plainPut(folder: string): Promise<Put> {
  const database = new Level<Uint8Array, Uint8Array>(folder, { keyEncoding: 'view', valueEncoding: 'view' });
  await database.open();
  return (key) => database.batch([{ type: 'put', key, value: valueOf(key) }], { sync: true }).then(() => true, () => false);
}

function laterKeys(): Uint8Array[] {
  return Array.from({ length: laterPuts }, (_, n) => keyOf(10_000 + n));
}

function keyOf(n: number): Uint8Array {
  return Uint8Array.of(1, n >> 8, n & 255);
}

function valueOf(key: Uint8Array): Uint8Array {
  return new Uint8Array(valueBytes).fill(key[2] as number);
}

/** Does not compress: the table is as large as its rows. */
function randomValue(n: number): Uint8Array {
  const rng = seededRng(n);
  return new Uint8Array(valueBytes).map(() => randomInt(rng, 0, 255));
}
