// RENAME_EXCHANGE of rename(2): two names are swapped atomically.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../src/model/operation.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { StateWorld } from './state-world.ts';

const exchange = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'exchange' });

async function worldWith(...files: readonly string[]): Promise<StateWorld> {
  const world = await StateWorld.ready();
  for (const file of files) {
    const directory = file.slice(0, file.lastIndexOf('/'));
    if (directory !== '') await world.mkdir(directory);
    await world.put(file, `text of ${file}`);
  }
  return world;
}

async function inoOf(world: StateWorld, path: string): Promise<number> {
  return (await world.machine.queries.stat(path, 'never')).ino;
}

test('exchanging a file and a directory swaps their names and updates the totals of their parents', async () => {
  const world = await worldWith('/a/file', '/b/deep/inner');
  const [file, deep] = [await inoOf(world, '/a/file'), await inoOf(world, '/b/deep')];

  await world.must(exchange('/a/file', '/b/deep'));

  assert.equal([await inoOf(world, '/a/file'), await inoOf(world, '/b/deep')], [deep, file]);
  assert.is((await world.machine.queries.stat('/a/file/inner', 'never')).bytes, 'text of /b/deep/inner'.length);
  assert.is((await world.machine.queries.stat('/b', 'never')).treeInodes, 1);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('both paths must exist, and neither may contain the other', async () => {
  const world = await worldWith('/a/b/c', '/f');
  assert.is(await world.code(exchange('/f', '/missing')), 'not-found');
  assert.is(await world.code(exchange('/missing', '/f')), 'not-found');
  assert.is(await world.code(exchange('/a', '/a/b')), 'into-itself');
  assert.is(await world.code(exchange('/a/b', '/a')), 'into-itself');
  assert.is(await world.code(exchange('/f', '/')), 'busy');
  assert.is(await world.code(exchange('/f', '/f')), 'ok');
});

test('an exchange is recorded as one change, and undo reverses it', async () => {
  const world = await worldWith('/a', '/d/b');
  await world.must({ kind: 'link', from: '/a', to: '/other', replace: 'never' });
  const before = [await inoOf(world, '/a'), await inoOf(world, '/d/b')];
  const { index } = await world.must(exchange('/a', '/d/b'));
  const { changes } = await world.machine.queries.changes((index - 1) as never, 10);
  assert.equal(
    changes.map(({ what, exchanged, paths }) => [what, exchanged, paths]),
    [['rename', true, ['/a', '/d/b']]],
  );

  await world.must({ kind: 'take-back', change: { index, position: 0 }, conflicts: 'refuse' });

  assert.equal([await inoOf(world, '/a'), await inoOf(world, '/d/b')], before);
  assert.is(await inoOf(world, '/other'), before[0]);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('an exchange is rejected at level 1, because older trackers could not apply it', async () => {
  const world = await StateWorld.ready(4, 1);
  await world.put('/a', 'a');
  await world.put('/b', 'b');
  assert.is(await world.code(exchange('/a', '/b')), 'version-unsupported');
  await world.command({ kind: 'raise-level', level: 2 });
  assert.is(await world.code(exchange('/a', '/b')), 'ok');
});

test.run();
