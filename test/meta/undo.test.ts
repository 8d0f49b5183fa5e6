// Whatever was done can be taken back, and that too: compared with the trees that there were.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation, OperationId, Outcome } from '../../src/model/operation.ts';
import { NamespaceModel } from '../contract/namespace-model.ts';
import { runs, sequence } from '../support/properties.ts';
import { operation, toSend } from './client-operations.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { chunkedFile, entriesOf, inlineFile, StateWorld } from './state-world.ts';
import { treeOf } from './tree-lines.ts';

const idOf = (number: number): OperationId => number.toString(16).padStart(32, '0') as OperationId;

/** Without the versions: what comes back is a new one of an old node. */
async function shape(world: StateWorld): Promise<readonly string[]> {
  return (await treeOf(world.machine.queries)).map((line) => line.split(' ').filter((_, column) => column !== 2).join(' '));
}

/** Takes all changes of an operation back, newest first, as another one. */
async function undo(world: StateWorld, which: OperationId, as: OperationId, conflicts: 'refuse' | 'overrule' = 'refuse'): Promise<readonly Outcome[]> {
  const { changes } = await world.machine.queries.changes(0 as never, 1000);
  const operations = changes.filter((change) => change.operation === which).reverse().map(({ index, position }): Operation => ({ kind: 'take-back', change: { index, position }, conflicts }));
  return operations.length === 0 ? [] : world.run(operations, undefined, as);
}

const refusals = (outcomes: readonly Outcome[]): readonly unknown[] => outcomes.filter((outcome) => !outcome.ok);

test('operations taken back one after the other leave every tree that was before them; taken back once more, every tree after', async () => {
  // A quota that became too small refuses what comes back, too.
  const unlimited = operation.filter((each) => !JSON.stringify(each).includes('"set-quota"'));
  await fc.assert(fc.asyncProperty(sequence(sequence(unlimited, 4), 10), async (batches) => {
    const world = await StateWorld.ready(1);
    const model = new NamespaceModel();
    const trees = [await shape(world)];
    for (const [number, wanted] of batches.entries()) {
      const stamp = world.index;
      const sent = wanted.map((each) => {
        const made = toSend(each, 'none', { model, stamp });
        model.perform(made, stamp + 1);
        return made;
      });
      await world.run(sent, undefined, idOf(number));
      trees.push(await shape(world));
    }
    for (let number = batches.length - 1; number >= 0; number -= 1) {
      assert.equal(refusals(await undo(world, idOf(number), idOf(1000 + number))), [], `undo of ${number}`);
      assert.equal(await shape(world), trees[number], `before ${number}`);
    }
    for (let number = 0; number < batches.length; number += 1) {
      assert.equal(refusals(await undo(world, idOf(1000 + number), idOf(2000 + number))), [], `undo of the undo of ${number}`);
      assert.equal(await shape(world), trees[number + 1], `after ${number}`);
    }
    assert.equal(audit(await StateRows.of(world.machine)), []);
  }), runs(25));
});

test('any operation may be taken back at any time: what is in the way is refused, or overruled, and the state stays sound', async () => {
  const step = fc.oneof({ weight: 3, arbitrary: sequence(operation, 3) }, { weight: 2, arbitrary: fc.record({ back: fc.nat(8), conflicts: fc.constantFrom('refuse' as const, 'overrule' as const) }) });
  await fc.assert(fc.asyncProperty(sequence(step, 25), async (steps) => {
    const world = await StateWorld.ready(1);
    const model = new NamespaceModel();
    for (const [number, each] of steps.entries()) {
      if ('back' in each) {
        const before = await shape(world);
        const outcomes = await undo(world, idOf(number - 1 - each.back), idOf(number), each.conflicts);
        if (outcomes.every((outcome) => !outcome.ok)) assert.equal(await shape(world), before);
      } else {
        await world.run(each.map((wanted) => toSend(wanted, 'none', { model, stamp: world.index })), undefined, idOf(number));
      }
    }
    assert.equal(audit(await StateRows.of(world.machine)), []);
    await treeOf(world.machine.queries);
  }), runs(25));
});

const make: Operation = { kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' };
const move = (from: string, to: string): Operation => ({ kind: 'rename', from, to, replace: 'allowed' });
const removeTree = (path: string): Operation => ({ kind: 'remove', path, what: 'tree' });

/** What one did, what another did then, and why the first cannot be taken back. */
const conflicts: readonly (readonly [first: Operation, then: Operation, reason: string])[] = [
  [make, inlineFile('/d/f', 'x'), 'the directory is no longer empty'],
  [make, move('/d', '/e'), 'nothing'],
  [inlineFile('/a', 'mine'), inlineFile('/a', 'theirs'), 'it was changed since'],
  [inlineFile('/new', 'mine'), inlineFile('/new', 'theirs'), 'it was changed since'],
  [inlineFile('/b/f', 'mine'), removeTree('/b'), 'it was removed since'],
  [move('/a', '/c'), move('/c', '/x'), 'it was moved since'],
  [move('/a', '/c'), removeTree('/c'), 'it was removed again since'],
  [removeTree('/a'), inlineFile('/a', 'theirs'), 'its name is now in use'],
  [removeTree('/b/f'), removeTree('/b'), 'its directory no longer exists'],
];

test('what somebody did since is in the way, and said to be', async () => {
  for (const [first, then, reason] of conflicts) {
    const world = await StateWorld.ready(1);
    await world.mkdir('/b');
    for (const path of ['/a', '/b/f']) await world.put(path, 'old');
    await world.run([first], undefined, idOf(1));
    await world.run([then], undefined, idOf(2));
    const before = await shape(world);
    const [outcome] = await undo(world, idOf(1), idOf(3));
    assert.is(outcome?.ok === false ? outcome.details['reason'] : 'nothing', reason, JSON.stringify([first, then]));
    if (reason !== 'nothing') assert.equal(await shape(world), before);
  }
});

test('a removed tree comes back as it was, in one operation, and can be removed again', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/d/e');
  await world.run(Array.from({ length: 300 }, (_, i) => inlineFile(`/d/e/${i}`, 'x')));
  await world.must(chunkedFile('/d/f', entriesOf('a', 'b'), world.index));
  const before = await treeOf(world.machine.queries);
  await world.run([{ kind: 'remove', path: '/d', what: 'tree' }], undefined, idOf(1));
  assert.equal(refusals(await undo(world, idOf(1), idOf(2))), []);
  assert.equal(await treeOf(world.machine.queries), before, 'versions included');
  assert.is((await undo(world, idOf(2), idOf(3))).length, 1);
  assert.equal(await treeOf(world.machine.queries), []);
  assert.equal(audit(await StateRows.of(world.machine)), []);
});

test('a directory that held more than its quota comes back with all that was in it', async () => {
  const world = await StateWorld.ready(1);
  await world.run([{ ...inlineFile('/d/f', 'more than that'), parents: 'make' }, { kind: 'set-quota', path: '/d', quota: { bytes: 3 } }], undefined, idOf(1));
  const before = await shape(world);
  assert.equal(refusals(await undo(world, idOf(1), idOf(2))), []);
  assert.equal(refusals(await undo(world, idOf(2), idOf(3))), []);
  assert.equal(await shape(world), before);
});

test.run();
