// The record of changed keys that backup rounds read, and what they conclude from it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { decodeShape, encodeShape } from '../../src/base/shape.ts';
import { newTargetSettings } from '../../src/model/backup.ts';
import type { Operation } from '../../src/model/operation.ts';
import { backupChangesShape } from '../../src/protocol/backup-api.ts';
import { RoundSource } from '../../src/roles/tracker/backup/round-source.ts';
import { localPrefix } from '../../src/storage/kv/core/batch-chain.ts';
import type { BackupChange } from '../../src/storage/meta/core/backup/records.ts';
import type { MetaPin } from '../../src/storage/meta/snapshot-stream.ts';
import { inlineFile, openMachine, StateWorld } from './state-world.ts';

const settings = newTargetSettings({ name: 'usb', url: '/usb', machine: 'pc' }, undefined);
const change = (world: StateWorld, change: BackupChange) => world.command({ kind: 'backup', change });

async function withTarget(): Promise<StateWorld> {
  const world = await StateWorld.ready();
  await change(world, { kind: 'set-target', settings });
  return world;
}

async function describe(world: StateWorld, base: LogIndex): ReturnType<RoundSource['describe']> {
  const pin = (await world.machine.pin()) as MetaPin;
  return new RoundSource(pin.reader, base).describe().finally(() => pin.release());
}

async function localRows(world: StateWorld) {
  const pin = (await world.machine.pin()) as MetaPin;
  const range = { from: localPrefix, to: Uint8Array.of(...localPrefix, 255) };
  return pin.reader.page(range, { entries: 10_000 }).finally(() => pin.release());
}

test('the record survives a restart, has its documented layout, and is no part of the state', async () => {
  const world = await withTarget();
  const base = world.index;
  await world.put('/file', 'text');
  const before = await describe(world, base);
  await world.machine.close();
  world.machine = await openMachine(world.disk);

  assert.is(before.changes?.extent, 'data');
  assert.equal(await describe(world, base), before);
  const last = (await localRows(world)).at(-1);
  assert.is(Buffer.from(last?.key ?? []).toString('hex'), '006c0000000000000007');
  assert.match(Buffer.from(last?.value ?? []).toString('hex'), /^0000000000000006[0-9a-f]{16}00..6d0001/);
  const pin = await world.machine.pin();
  assert.ok((await pin.page(undefined, 2 ** 20).finally(() => pin.release())).every(({ key }) => key[0] === 0x6d));
});

test('a page of changes sends the bytes that neighbouring keys share only once', () => {
  const keys = ['6d00', '6d0012', '6d0013', '6d0013', '6e'];
  const page = { changes: { keys, extent: 'data' }, next: 9 as LogIndex } as const;
  const bytes = encodeShape(backupChangesShape, page);

  assert.is(Buffer.from(bytes).toString('hex'), '0105 00026d00 020112 020113 0300 00016e 01 0109'.replaceAll(' ', ''));
  assert.equal(decodeShape(backupChangesShape, bytes), page);
});

test('a row that is created before the base and removed within the same batch is listed', async () => {
  const world = await withTarget();
  world.write = 'later';
  await world.put('/brief', 'text');
  const base = world.index;
  await world.must({ kind: 'remove', path: '/brief', what: 'file' });
  const dirent = `6d000106${'1'.padStart(16, '0')}${Buffer.from('brief').toString('hex')}`;
  assert.ok((await describe(world, base)).changes?.keys.includes(dirent));
});

test('the changes of a time without a target are unknown, and its record is deleted', async () => {
  const world = await withTarget();
  const base = world.index;
  await world.put('/first', 'text');
  await change(world, { kind: 'remove-target', name: 'usb' });
  await world.put('/second', 'text');
  assert.equal(await localRows(world), []);
  await change(world, { kind: 'set-target', settings });
  const { changes, next } = await describe(world, base);
  assert.equal([changes, next], [undefined, undefined]);
});

test('the record keeps to its size, and gives an older runner all changes or none', async () => {
  const world = await withTarget();
  const [base, usual] = [world.index, { ...limits }];
  Object.assign(limits, { backupChangedBytesMin: 20_000, backupChangedPageBytes: 2000 });
  try {
    for (let file = 0; file < 200; file += 1) await world.put(`/${file}`, 'text');
    const bytes = (await localRows(world)).reduce((sum, { value }) => sum + value.length - 16, 0);
    assert.ok(bytes > 15_000 && bytes < 21_000, `${bytes} bytes`);
    const recent = (world.index - 30) as LogIndex;
    const [old, paged] = [await describe(world, base), await describe(world, recent)];
    assert.equal([old.changes, old.next, paged.changes, paged.next], [undefined, undefined, undefined, recent]);
  } finally {
    Object.assign(limits, usual);
  }
});

test("a standby's receipt does not cause a point, which would cause its next cycle", async () => {
  const world = await withTarget();
  const base = world.index;
  const standby = {
    id: 'ab'.repeat(8),
    name: 'cellar',
    receiptMs: 1,
    provedMs: 1,
    pointMs: 1,
    state: 'following',
  } as const;
  await change(world, { kind: 'standby', name: 'usb', standby });
  assert.is((await describe(world, base)).changes?.extent, 'bookkeeping');
});

const rename = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'allowed' });
const remove = (path: string): Operation => ({ kind: 'remove', path, what: 'tree' });
const extents: readonly (readonly [string, Operation, string])[] = [
  ['a new file in it', inlineFile('/top/scratch/new', 'text'), 'data'],
  ['a rename within it', rename('/top/scratch/deep/file', '/top/scratch/file'), 'data'],
  ['a removal within it', remove('/top/scratch/deep'), 'data'],
  ['a rename elsewhere', rename('/other/file', '/file'), 'data'],
  ['a removal elsewhere', remove('/other'), 'data'],
  ['a move out of it', rename('/top/scratch/deep', '/other/deep'), 'skipping'],
  ['a move out of it through a link', rename('/link/file', '/other/moved'), 'skipping'],
  ['renaming it', rename('/top/scratch', '/top/kept'), 'skipping'],
  ['renaming its parent', rename('/top', '/renamed'), 'skipping'],
  ['removing its parent', remove('/top'), 'skipping'],
  ['a hard link outside it', { kind: 'link', from: '/link/file', to: '/second', replace: 'never' }, 'skipping'],
];
for (const [name, operation, extent] of extents)
  test(`with a skipped directory, ${name} ${extent === 'data' ? 'does not list' : 'lists'} all chunks again`, async () => {
    const world = await withTarget();
    for (const path of ['/top/scratch/deep', '/other']) {
      await world.mkdir(path);
      await world.put(`${path}/file`, 'text');
    }
    await world.must({ kind: 'symlink', path: '/link', target: '/top/scratch/deep' });
    await change(world, { kind: 'skip', path: '/top/scratch' });
    const base = world.index;
    await world.must(operation);
    assert.is((await describe(world, base)).changes?.extent, extent);
  });

test.run();
