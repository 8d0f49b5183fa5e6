// The leader evaluates entries speculatively while they are replicated. This must be invisible to readers, and must not
// change the resulting state.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Term } from '../../src/base/ids.ts';
import { direntTable } from '../../src/storage/meta/core/records/records-names.ts';
import { rootIno } from '../../src/storage/meta/core/namespace/resolve.ts';
import { settle } from '../support/manual-clock.ts';
import { inlineFile, operationId, StateWorld } from './state-world.ts';

const entryOf = (world: StateWorld, path: string) =>
  world.committed([{ kind: 'batch', operation: operationId, user: 'ann', operations: [inlineFile(path, path)] }]);

const has = (world: StateWorld, name: string): boolean =>
  world.machine.rows.get(direntTable, { parent: rootIno, name }) !== undefined;

for (const [speculated, committed] of [
  [2, 2],
  [1, 3],
  [3, 1],
] as const) {
  test(`speculating on ${speculated} entries, with ${committed} committed first, changes neither results nor state`, async () => {
    const run = async (count: number) => {
      const world = await StateWorld.ready();
      const entries = ['/a', '/a/b', '/c', '/a'].map((path) => entryOf(world, path));
      world.machine.anticipate(entries.slice(0, count));
      const first = await world.machine.apply(entries.slice(0, committed), 'later');
      assert.is(has(world, 'c'), committed > 2);
      const rest = await world.machine.apply(entries.slice(committed), 'later');
      return [first, rest, world.machine.stats().entries, await world.machine.queries.stateHash()];
    };
    assert.equal(await run(speculated), await run(0));
  });
}

test('a speculative entry is invisible, and has no effect when another leader replaces it', async () => {
  const world = await StateWorld.ready();
  const [lost, other] = [entryOf(world, '/lost'), entryOf(world, '/kept')];
  world.machine.anticipate([lost]);
  await settle();
  assert.not.ok(has(world, 'lost'));
  await world.machine.apply([{ ...other, index: lost.index, term: (lost.term + 1) as Term }]);
  assert.equal([has(world, 'lost'), has(world, 'kept')], [false, true]);
});

test('cached rows reflect every applied change, whether it is written immediately or deferred', async () => {
  const world = await StateWorld.ready();
  const remove = { kind: 'remove', path: '/a', what: 'file' } as const;
  for (const write of ['now', 'later', 'later', 'now'] as const) {
    for (const operation of [inlineFile('/a', write), remove]) {
      const entry = world.committed([{ kind: 'batch', operation: operationId, user: 'ann', operations: [operation] }]);
      world.machine.anticipate([entry]);
      await settle();
      assert.is(has(world, 'a'), operation === remove);
      await world.machine.apply([entry], write);
      assert.is(has(world, 'a'), operation !== remove);
    }
  }
});

test('an undecodable entry causes an error only once it is committed', async () => {
  const world = await StateWorld.ready();
  const damaged = { ...entryOf(world, '/a'), data: Uint8Array.of(1) };
  world.machine.anticipate([damaged]);
  await settle();
  assert.is(
    await world.machine.apply([damaged]).then(
      () => 'applied',
      () => 'refused',
    ),
    'refused',
  );
});

test.run();
