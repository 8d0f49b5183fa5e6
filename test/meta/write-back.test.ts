// Write-back of the state: client batches are applied in memory and flushed later. Readers see them immediately, and
// after a crash they are replayed from the log.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { partsOf } from '../../src/base/parts.ts';
import type { Command } from '../../src/storage/meta/core/command.ts';
import { direntTable } from '../../src/storage/meta/core/records/records-names.ts';
import { rootIno } from '../../src/storage/meta/core/namespace/resolve.ts';
import { inlineFile, openMachine, operationId, StateWorld } from './state-world.ts';

const batch = (...paths: readonly string[]): Command => ({
  kind: 'batch',
  operation: operationId,
  user: 'ann',
  operations: paths.map((path) => inlineFile(path, path)),
});

const applyLater = (world: StateWorld, command: Command) => world.machine.apply([world.committed([command])], 'later');

test('an unflushed batch is visible to row reads, and a query flushes it', async () => {
  const world = await StateWorld.ready();
  const before = world.index;
  await applyLater(world, batch('/a'));
  assert.is(world.machine.storedIndex(), before);
  assert.ok(world.machine.rows.get(direntTable, { parent: rootIno, name: 'a' }));
  assert.is((await world.machine.queries.stat('/a', 'never')).bytes, 2);
  assert.is(world.machine.storedIndex(), world.index);
});

test('point reads see a batch without flushing it', async () => {
  const world = await StateWorld.ready();
  const before = world.index;
  await applyLater(world, batch('/a'));
  const stat = (path: string) => world.machine.queries.pointReads((queries) => queries.stat(path, 'never'));
  assert.is((await stat('/a')).bytes, 2);
  assert.is(await stat('/b').catch(({ code }) => code), 'not-found');
  assert.is(world.machine.storedIndex(), before);
});

test('a point read that scans is retried on a pinned view, even if it catches every error', async () => {
  const world = await StateWorld.ready();
  await applyLater(world, batch('/a'));
  const rows = await world.machine.queries.pointReads((queries) =>
    queries.pinned((view) => view.scan(direntTable, {}, 10)).catch(() => []),
  );
  assert.is(rows.length, 1);
});

test('point reads never mix the rows of two states', async () => {
  const world = await StateWorld.ready();
  await applyLater(world, batch('/other'));
  const changes = [batch('/a', '/b')];
  const seen = await world.machine.queries.pointReads((queries) =>
    queries.pinned(async (view) => {
      const has = (name: string) => view.get(direntTable, { parent: rootIno, name }) !== undefined;
      const first = has('a');
      for (const change of changes.splice(0)) await applyLater(world, change);
      return [first, has('b'), view.index];
    }),
  );
  assert.equal(seen, [true, true, world.index]);
});

test('replaying the log after a crash produces the same state', async () => {
  const world = await StateWorld.ready();
  await applyLater(world, batch('/a'));
  await world.machine.flush();
  for (const path of ['/a', '/b', '/a']) await applyLater(world, batch(path));
  world.disk.copyFolder({ from: 'state', to: 'crashed' });
  const restarted = await openMachine(world.disk, 'crashed');
  assert.is(restarted.progress().index, world.index - 3);
  await restarted.apply(world.log.slice(-3));
  assert.equal(await restarted.queries.stateHash(), await world.machine.queries.stateHash());
});

test('other commands, the row limit and closing each flush all earlier batches', async () => {
  const world = await StateWorld.ready();
  const many = Array.from({ length: limits.dirtyRowsMax / 5 }, (_, at) => `/${at}`);
  const batches = partsOf(many, limits.entryCommandsMax);
  const steps = [
    () => applyLater(world, { kind: 'register-session', user: 'ann' }),
    () =>
      world.machine.apply(
        batches.map((paths) => world.committed([batch(...paths)])),
        'later',
      ),
    () => world.machine.close(),
  ];
  for (const [at, step] of steps.entries()) {
    await applyLater(world, batch(`/before-${at}`));
    await step();
    assert.is(world.machine.storedIndex(), world.index);
  }
  const reopened = await openMachine(world.disk);
  for (const at of steps.keys()) assert.ok(await reopened.queries.stat(`/before-${at}`, 'never'));
});

test.run();
