// Trees out of sight: built node by node, put in place at once, or forgotten.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino } from '../../src/base/ids.ts';
import type { Operation } from '../../src/model/operation.ts';
import { detachedTable, inodeTable } from '../../src/storage/meta/core/records/records-names.ts';
import { forget } from './forget.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { chunkedFile, chunkNamed, entriesOf, StateWorld } from './state-world.ts';
import { treeOf } from './tree-lines.ts';

async function copyOf(world: StateWorld, path: string, into?: { readonly directory: Ino; readonly name: string }): Promise<Operation> {
  const { ino, version } = await world.machine.queries.stat(path, 'never');
  return { kind: 'copy-node', source: { ino, version }, times: 'kept', ...(into === undefined ? {} : { into }) };
}

/** A copy of /d with /d/f in it, which nobody sees. */
async function build(world: StateWorld): Promise<Ino> {
  await world.mkdir('/d');
  await world.must(chunkedFile('/d/f', entriesOf('a'), world.index));
  const top = (await world.must(await copyOf(world, '/d'))).ino as Ino;
  await world.must(await copyOf(world, '/d/f', { directory: top, name: 'f' }));
  return top;
}

test('a tree is seen when it is attached, not before, and shares the bytes', async () => {
  const world = await StateWorld.ready(1);
  const top = await build(world);
  assert.equal((await treeOf(world.machine.queries)).length, 2);
  assert.equal(audit(await StateRows.of(world.machine)), []);
  await world.must({ kind: 'attach', ino: top, path: '/copy', replace: 'never' });
  await world.must({ kind: 'remove', path: '/d', what: 'tree' });
  assert.equal((await treeOf(world.machine.queries)).map((line) => line.split(' ')[0]), ['/copy', '/copy/f']);
  await world.command({ kind: 'collect-now', what: 'history' });
  await forget(world);
  assert.equal(await world.machine.queries.condemnable(10, 'skipped'), [], 'the copy needs the chunk');
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('a detached tree can have hard links, but only to its own files', async () => {
  const world = await StateWorld.ready(1);
  const top = await build(world);
  const { ino, version } = await world.must(await copyOf(world, '/d/f', { directory: top, name: 'g' }));
  const link = { ...await copyOf(world, '/d/f', { directory: top, name: 'h' }), link: true } as Operation;
  assert.is(await world.must(link).then(() => 'linked', () => 'refused'), 'refused');
  await world.must({ ...link, source: { ino, version } } as Operation);
  assert.equal(audit(await StateRows.of(world.machine)), []);
  await world.command({ kind: 'collect-now', what: 'history' });
  await forget(world);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('a tree that nobody attaches goes as a removed one does, step by step', async () => {
  const world = await StateWorld.ready(1);
  await build(world);
  await world.must({ kind: 'remove', path: '/d', what: 'tree' });
  await world.command({ kind: 'collect-now', what: 'history' });
  for (;;) {
    const { changes, age } = await world.machine.queries.prunable(100);
    const trees = await world.machine.queries.reapable(1);
    if (changes.length + trees.length === 0) break;
    await world.entry([{ kind: 'prune', changes, age }, { kind: 'reap', trees }]);
    assert.equal(audit(await StateRows.of(world.machine)), []);
  }
  const rows = await StateRows.of(world.machine);
  assert.equal([rows.all(detachedTable).size, rows.all(inodeTable).size], [0, 1]);
  assert.equal((await world.machine.queries.condemnable(10, 'skipped')).map(({ chunk }) => chunk), [chunkNamed('a')]);
});

test('only what is out of sight is built on or attached, and only by versions that exist', async () => {
  const world = await StateWorld.ready(1);
  const top = await build(world);
  const { ino } = await world.machine.queries.stat('/d', 'never');
  assert.is(await world.code(await copyOf(world, '/d/f', { directory: ino, name: 'g' })), 'not-found', 'a directory that people see');
  assert.is(await world.code(await copyOf(world, '/d/f', { directory: top, name: 'f' })), 'exists');
  assert.is(await world.code(await copyOf(world, '/d/f', { directory: top, name: 'a/b' })), 'invalid-name');
  assert.is(await world.code({ kind: 'copy-node', source: { ino, version: 1 as never }, times: 'now' }), 'changed');
  assert.is(await world.code({ kind: 'attach', ino, path: '/e', replace: 'allowed' }), 'not-found');
  assert.is(await world.code({ kind: 'attach', ino: top, path: '/d', replace: 'never' }), 'exists');
  assert.is(await world.code({ kind: 'attach', ino: top, path: '/no/d', replace: 'never' }), 'not-found');
  assert.is(await world.code({ kind: 'attach', ino: 1 as Ino, path: '/e', replace: 'allowed' }), 'not-found');
});

test.run();
