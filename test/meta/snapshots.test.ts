// What a named snapshot shows stays, whatever is forgotten around it; when it goes, so does what only it showed.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import { historyTable } from '../../src/storage/meta/core/records/records-names.ts';
import { NamespaceModel } from '../contract/namespace-model.ts';
import { runs, sequence } from '../support/properties.ts';
import { operation, toSend } from './client-operations.ts';
import { forget } from './forget.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { chunkedFile, chunkNamed, entriesOf, StateWorld } from './state-world.ts';
import { treeOf } from './tree-lines.ts';

/** Everything that may be forgotten is. */
async function forgetAll(world: StateWorld): Promise<void> {
  await world.command({ kind: 'collect-now', what: 'history' });
  await forget(world);
}

test('snapshots show their trees for as long as they are there, and nothing of them is left afterwards', async () => {
  const step = fc.record({ operations: sequence(operation, 4), then: fc.constantFrom('nothing', 'nothing', 'snapshot', 'forget') });
  await fc.assert(fc.asyncProperty(sequence(step, 14), fc.nat(1000), async (steps, order) => {
    const world = await StateWorld.ready(1);
    const model = new NamespaceModel();
    const trees = new Map<string, { readonly index: LogIndex; readonly tree: readonly string[] }>();
    const check = async (): Promise<void> => {
      for (const [name, { index, tree }] of trees) assert.equal(await treeOf(world.machine.queries, index), tree, name);
      assert.equal(audit(await StateRows.of(world.machine)), []);
    };
    for (const [number, { operations, then }] of steps.entries()) {
      const [stamp, index] = [world.index, world.index + 1];
      const sent = operations.map((wanted) => toSend(wanted, 'none', { model, stamp }));
      const outcomes = await world.run(sent);
      // The model never forgets, so it would accept a page that only forgotten history had held.
      for (const [at, made] of sent.entries()) {
        const outcome = outcomes[at];
        if (outcome?.ok !== false || outcome.code !== 'reupload') model.perform(made, index);
      }
      if (then === 'forget') await forgetAll(world);
      if (then !== 'snapshot') continue;
      await world.must({ kind: 'make-snapshot', name: `s${number}` });
      trees.set(`s${number}`, { index: world.index, tree: model.dump() });
    }
    await forgetAll(world);
    await check();
    while (trees.size > 0) {
      const name = [...trees.keys()][order % trees.size] ?? '';
      await world.must({ kind: 'drop-snapshot', name });
      trees.delete(name);
      await forget(world);
      await check();
    }
    assert.is((await StateRows.of(world.machine)).all(historyTable).size, 0);
    assert.equal(await treeOf(world.machine.queries), model.dump());
  }), runs(20));
});

test('the chunks of a removed file are free when the last snapshot that shows it is gone', async () => {
  const world = await StateWorld.ready(1);
  const free = async (): Promise<readonly string[]> => (await world.machine.queries.condemnable(100, 'skipped')).map((each) => each.chunk);
  await world.mkdir('/d');
  await world.must(chunkedFile('/d/f', entriesOf('a'), world.index));
  for (const name of ['one', 'two']) await world.must({ kind: 'make-snapshot', name });
  await world.must({ kind: 'remove', path: '/d', what: 'tree' });
  await forgetAll(world);
  assert.equal(await free(), []);
  for (const [name, chunks] of [['two', []], ['one', [chunkNamed('a')]]] as const) {
    await world.must({ kind: 'drop-snapshot', name });
    await forget(world);
    assert.equal(await free(), chunks);
  }
});

test('a snapshot can be of any moment that is still remembered, and of no other', async () => {
  const world = await StateWorld.ready(1);
  await world.put('/a', 'old');
  const then = world.index;
  await world.put('/a', 'newer');
  await world.must({ kind: 'make-snapshot', name: 'before', at: then });
  await forgetAll(world);
  assert.is((await world.machine.queries.stat('/a', 'never', then)).bytes, 3);
  assert.is(await world.code({ kind: 'make-snapshot', name: 'again', at: then }), 'ok', 'a snapshot keeps it');
  assert.is(await world.code({ kind: 'make-snapshot', name: 'early', at: then - 1 as LogIndex }), 'pruned');
  assert.is(await world.code({ kind: 'make-snapshot', name: 'late', at: 10_000 as LogIndex }), 'bad-request');
  assert.is(await world.code({ kind: 'make-snapshot', name: 'before' }), 'exists');
  for (const name of ['4711', 'now', '', 'a b', '2026-01-01']) assert.is(await world.code({ kind: 'make-snapshot', name }), 'invalid-name');
  assert.is(await world.code({ kind: 'drop-snapshot', name: 'never' }), 'not-found');
  const refused: unknown = await world.machine.queries.stat('/', 'never', (then - 1) as LogIndex).catch((error: unknown) => error);
  assert.ok(isOffshoreError(refused, 'pruned'));
});

test.run();
