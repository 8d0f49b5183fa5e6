// States received in parts, on the real LevelDB: what an interrupted transfer left is gone on with, or not trusted.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { truncate } from 'node:fs/promises';
import { mustExist } from '../../src/base/assert.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { nodeFileIo } from '../../src/platform/node-file-io.ts';
import { checkedOpen } from '../../src/storage/kv/check-level-files.ts';
import { openLevelKv } from '../../src/storage/kv/kv-level.ts';
import type { KvEntry } from '../../src/storage/kv/kv.ts';
import { MetaFolders } from '../../src/storage/meta/folders.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { inlineFile, sha256, StateWorld } from './state-world.ts';

const io = nodeFileIo();
const foldersIn = (parent: string): MetaFolders => new MetaFolders({ parent, group: 1, cacheBytes: 1 << 20 }, { open: checkedOpen(openLevelKv, io), io, sha256, clock: nodeClock });

async function worldWithRows(): Promise<{ readonly world: StateWorld; readonly rows: readonly KvEntry[] }> {
  const world = await StateWorld.ready();
  for (let at = 0; at < 40; at += 1) await world.run([inlineFile(`/file-${at}`, `${at}`)]);
  const pin = await world.machine.pin();
  return { world, rows: await pin.page(undefined, 1 << 24) };
}

test('after a restart a transfer goes on behind the last row, and the state is as whole as in one go', () => withTempFolder(async (parent) => {
  const { world, rows } = await worldWithRows();
  const first = await foldersIn(parent).stage('state-1-9', 's-1');
  await first.put(rows.slice(0, 30));
  await first.put(rows.slice(30, 50));
  await first.leave();
  const folders = foldersIn(parent);
  const second = await folders.stage('state-1-9', 's-1');
  assert.equal([second.part.entries, second.part.last], [50, rows[49]?.key]);
  await second.put(rows.slice(50));
  await second.seal(world.machine.progress());
  const copy = await folders.open('state-1-9');
  assert.equal((await copy.queries.stateHash()).ranges, (await world.machine.queries.stateHash()).ranges);
  const pin = await copy.pin();
  assert.equal(await pin.page(undefined, 1 << 24), rows, 'nothing of the transfer itself is left');
  await pin.release();
  await copy.close();
}));

test('a state that was whole before the process died needs no row again', () => withTempFolder(async (parent) => {
  const { world, rows } = await worldWithRows();
  const first = await foldersIn(parent).stage('state-1-9', 's-1');
  await first.put(rows);
  await first.seal(world.machine.progress());
  const second = await foldersIn(parent).stage('state-1-9', 's-1');
  assert.is(second.part.entries, rows.length);
  await second.seal(world.machine.progress());
}));

test('rows of another pinned state are not gone on with', () => withTempFolder(async (parent) => {
  const { rows } = await worldWithRows();
  const first = await foldersIn(parent).stage('state-1-9', 's-1');
  await first.put(rows.slice(0, 30));
  await first.leave();
  const second = await foldersIn(parent).stage('state-1-9', 's-2');
  assert.equal(second.part.entries, 0);
  await second.discard();
  assert.equal(await io.list(parent), []);
}));

test('rows that a power loss damaged are received anew', () => withTempFolder(async (parent) => {
  const { rows } = await worldWithRows();
  const first = await foldersIn(parent).stage('state-1-9', 's-1');
  await first.put(rows.slice(0, 30));
  await first.leave();
  const folder = `${parent}/state-1-9`;
  const current = mustExist((await io.list(folder)).find((name) => name === 'CURRENT'), 'LevelDB names its manifest');
  await truncate(`${folder}/${current}`, 0);
  const second = await foldersIn(parent).stage('state-1-9', 's-1');
  assert.is(second.part.entries, 0);
  await second.discard();
}));

test.run();
