// Transactions (`together`): lists of operations that succeed or fail atomically.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import {
  type GroupedOperation,
  isGrouped,
  type Operation,
  type OperationId,
  singlesOf,
} from '../../src/model/operation.ts';
import { checkBatch } from '../../src/storage/meta/core/check.ts';
import { NamespaceModel } from '../contract/namespace-model.ts';
import { runs, sequence } from '../support/properties.ts';
import { operation, toSend } from './client-operations.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { inlineFile, StateWorld } from './state-world.ts';
import { treeOf } from './tree-lines.ts';

const together = (...operations: readonly GroupedOperation[]): Operation => ({ kind: 'together', operations });
const remove = (path: string): GroupedOperation => ({ kind: 'remove', path, what: 'tree' });
const otherOperationId = '0a'.repeat(16) as OperationId;

const hashOf = async (world: StateWorld): Promise<string> => (await world.machine.queries.stateHash()).ranges.join();

/** Builds a replica by applying the same log. */
async function copyOf(world: StateWorld): Promise<StateWorld> {
  const copy = await StateWorld.bare();
  await copy.machine.apply(world.log);
  copy.log.push(...world.log);
  copy.wallMs = world.wallMs;
  return copy;
}

test('a random transaction either matches its operations run one by one or changes nothing, and undo reverts it', async () => {
  let [committed, rejected] = [0, 0];
  const grouped = operation.filter((each): each is GroupedOperation => isGrouped(each) && each.kind !== 'set-quota');
  await fc.assert(
    fc.asyncProperty(sequence(operation, 6), sequence(grouped, 2), async (before, list) => {
      const world = await StateWorld.ready(1);
      const now = { model: new NamespaceModel(), stamp: 5 as LogIndex };
      for (const path of ['/d/e', '/e']) await world.mkdir(path);
      for (const path of ['/f', '/g', '/d/f', '/e/g']) await world.put(path, path);
      await world.run(
        before
          .map((each) => toSend(each, 'none', now))
          .filter((each) => singlesOf([each]).every(({ kind }) => kind !== 'set-quota')),
      );
      const operations = list.map((each) => toSend(each, 'none', now)).filter(isGrouped);
      const [oneByOne, untouched] = [await copyOf(world), await copyOf(world)];
      const tree = await treeOf(world.machine.queries);

      const [outcome] = await world.run([together(...operations)]);

      const outcomes = await oneByOne.run(operations);
      const firstRejected = outcomes.findIndex(({ ok }) => !ok);
      if (outcome?.ok === false) {
        rejected += 1;
        assert.is(outcome.details['refused'], firstRejected, JSON.stringify(operations));
        assert.is(outcome.code, (outcomes[firstRejected] as typeof outcome).code);
        // A no-op entry, so that both states are at the same index.
        await untouched.run([{ kind: 'rename', from: '/', to: '/', replace: 'never' }]);
        assert.is(await hashOf(world), await hashOf(untouched));
        return;
      }
      committed += 1;
      assert.is(firstRejected, -1);
      assert.equal(outcome, outcomes.at(-1));
      assert.is(await hashOf(world), await hashOf(oneByOne));
      const { changes } = await world.machine.queries.changes((world.index - 1) as LogIndex, 100);
      if (changes.length === 0) return;
      const undoSteps = changes
        .map(
          ({ index, position }): GroupedOperation => ({
            kind: 'take-back',
            change: { index, position },
            conflicts: 'refuse',
          }),
        )
        .reverse();
      assert.equal(
        await world.run([together(...undoSteps)], undefined, otherOperationId).then(([each]) => each?.ok || each),
        true,
      );
      const withoutVersions = (lines: readonly string[]): readonly string[] =>
        lines.map((line) => line.replace(/^(\S+ \S+) \d+/, '$1'));
      assert.equal(withoutVersions(await treeOf(world.machine.queries)), withoutVersions(tree));
      assert.equal(audit(await StateRows.of(world.machine)), []);
    }),
    runs(50),
  );
  assert.ok(committed > 2 && rejected > 2, `${committed} committed, ${rejected} rejected`);
});

test('quotas are checked at the end of a transaction, so a later step can free space for an earlier step', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/d');
  await world.mkdir('/old');
  await world.put('/d/part', 'x'.repeat(60));
  await world.must({ kind: 'set-quota', path: '/d', quota: { bytes: 100 } });
  const publish = inlineFile('/d/whole', 'y'.repeat(60));
  const moveOut: GroupedOperation = { kind: 'rename', from: '/d/part', to: '/old/part', replace: 'never' };
  assert.is(await world.code(publish), 'quota-exceeded');
  assert.is(await world.code(together(publish, moveOut)), 'ok');
  const rejected = await world.do(together(inlineFile('/d/a', 'z'.repeat(20)), inlineFile('/d/b', 'z'.repeat(21))));
  assert.equal(rejected.ok || [rejected.code, rejected.details['refused']], ['quota-exceeded', undefined]);
  assert.is(await world.code({ kind: 'remove', path: '/d/a', what: 'file' }), 'not-found');
});

test('a transaction may set a quota below the usage that it has just added, but cannot add more afterwards', async () => {
  const world = await StateWorld.ready(1);
  for (const path of ['/d', '/e', '/g']) await world.mkdir(path);
  const move = (from: string, to: string): GroupedOperation => ({ kind: 'rename', from, to, replace: 'never' });
  const quota: GroupedOperation = { kind: 'set-quota', path: '/e', quota: { inodes: 0 } };
  assert.is(await world.code(together(move('/d', '/e/d'), quota, move('/g', '/e/g'))), 'quota-exceeded');
  assert.is(await world.code(together(move('/d', '/e/d'), quota)), 'ok');
});

test('a restored tree may exceed its quota, but the same transaction cannot add to it', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/d');
  await world.put('/d/f', 'x'.repeat(60));
  await world.must({ kind: 'set-quota', path: '/d', quota: { bytes: 50 } });
  await world.must(remove('/d') as Operation);
  const undoRemoval: GroupedOperation = {
    kind: 'take-back',
    change: { index: world.index, position: 0 },
    conflicts: 'refuse',
  };
  assert.is(await world.code(together(undoRemoval, inlineFile('/d/g', 'y'))), 'quota-exceeded');
  assert.is(
    await world.code(together(undoRemoval, { kind: 'rename', from: '/d/f', to: '/f', replace: 'never' })),
    'ok',
  );
});

test('a tree that was removed entry by entry can be restored in full, even if it exceeds its quota', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/d');
  for (const path of ['/d/a', '/d/b']) await world.put(path, 'x'.repeat(30));
  await world.must({ kind: 'set-quota', path: '/d', quota: { bytes: 50 } });
  const changes: { index: LogIndex; position: number }[] = [];
  for (const path of ['/d/a', '/d/b', '/d']) {
    await world.must(remove(path) as Operation);
    changes.unshift({ index: world.index, position: 0 });
  }
  const undoSteps = changes.map((change): GroupedOperation => ({ kind: 'take-back', change, conflicts: 'refuse' }));
  assert.is(await world.code(together(...undoSteps)), 'ok');
});

test('a retried transaction returns the same outcomes and is applied only once', async () => {
  const world = await StateWorld.ready(1);
  const session = { id: await world.session(), firstSequence: 1, firstUnacked: 1 };
  const list = [
    together(inlineFile('/a', 'a'), { kind: 'rename', from: '/a', to: '/b', replace: 'never' }),
    together(inlineFile('/c', 'c'), remove('/missing')),
  ];
  const outcomes = await world.run(list, session);
  assert.equal(
    outcomes.map((each) => each.ok || [each.code, each.details['refused']]),
    [true, ['not-found', 1]],
  );
  const treeBefore = await treeOf(world.machine.queries);
  assert.equal(await world.run(list, session), outcomes);
  assert.equal(await treeOf(world.machine.queries), treeBefore);
});

test('undo plans and reverts all steps of a transaction together', async () => {
  const world = await StateWorld.ready(1);
  await world.put('/a', 'old');
  await world.run(
    [together({ kind: 'rename', from: '/a', to: '/kept', replace: 'never' }, inlineFile('/a', 'new'))],
    undefined,
    otherOperationId,
  );
  const plan = await world.machine.queries.planUndo({ kind: 'operation', operation: otherOperationId }, 'ann');
  assert.equal([plan.total, plan.conflicting, plan.changes.map(({ what }) => what)], [2, 0, ['publish', 'rename']]);
  const { changes } = await world.machine.queries.log({ operation: otherOperationId, limit: 10, each: 'change' });
  const undoSteps = changes.map(
    ({ index, position }): GroupedOperation => ({
      kind: 'take-back',
      change: { index, position },
      conflicts: 'refuse',
    }),
  );
  await world.must(together(...undoSteps));
  assert.is((await world.machine.queries.stat('/a', 'never')).bytes, 3);
  assert.is(await world.code({ kind: 'remove', path: '/kept', what: 'file' }), 'not-found');
});

test('a transaction is rejected if it is empty, too large, nested or contains an unsupported operation', () => {
  const batch = (operations: readonly Operation[]) => ({
    kind: 'batch' as const,
    operation: otherOperationId,
    user: 'ann',
    operations,
  });
  const removals = (count: number): GroupedOperation[] => Array.from({ length: count }, (_, at) => remove(`/${at}`));
  checkBatch(batch([together(...removals(limits.togetherOperationsMax))]));
  const upload = { kind: 'open-upload', upload: 'ab'.repeat(16) } as unknown as GroupedOperation;
  for (const list of [
    [],
    removals(limits.togetherOperationsMax + 1),
    [upload],
    [together(remove('/a')) as unknown as GroupedOperation],
  ]) {
    assert.throws(
      () => checkBatch(batch([together(...list)])),
      (error: { readonly code: string }) => error.code === 'bad-request',
    );
  }
  const fullTransactions = Array.from({ length: 5 }, () => together(...removals(limits.togetherOperationsMax)));
  assert.throws(
    () => checkBatch(batch(fullTransactions)),
    (error: { readonly code: string }) => error.code === 'body-too-large',
  );
});

test('transactions and other level 2 features are rejected at level 1', async () => {
  const world = await StateWorld.ready(1, 1);
  await world.put('/f', 'f');
  const file = inlineFile('/g', 'g');
  const level2Operations: readonly Operation[] = [
    together(file),
    { ...file, extended: [{ name: 'user.a', value: 'AAAA' }] },
    { ...file, follow: 'none' },
    { kind: 'set-attributes', path: '/f', change: {}, follow: 'none' },
  ];
  for (const each of level2Operations) assert.is(await world.code(each), 'version-unsupported');
  await world.command({ kind: 'raise-level', level: 2 });
  for (const each of level2Operations) assert.is(await world.code(each), 'ok', mustExist(each.kind, 'a kind'));
});

test.run();
