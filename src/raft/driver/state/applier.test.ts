// Committed entries reach the state machine in order, each once, in bounded groups; between groups it stands still.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import type { LogIndex, Term } from '../../../base/ids.ts';
import { memoryKv } from '../../../../test/doubles/storage/kv-memory.ts';
import { AppendListMachine } from '../../../../test/support/append-list-machine.ts';
import { ManualClock, settle } from '../../../../test/support/manual-clock.ts';
import { makeMessage } from '../../core/message.ts';
import { localApplyThread, type Message } from '../../core/types.ts';
import { Applier } from './applier.ts';

function makeApplier(mayDelay = false) {
  const clock = new ManualClock();
  const machine = AppendListMachine.open(memoryKv());
  const [groups, delivered, failures]: [number[], number[], unknown[]] = [[], [], []];
  const applier = new Applier<number, 'note'>({
    clock, mayDelay: () => mayDelay, machine: () => machine,
    prepare: (entry) => ({ entry: { index: entry.index as LogIndex, term: entry.term as Term, data: entry.data }, note: 'note' }),
    applied: (group) => groups.push(group.length),
    deliver: (messages) => delivered.push(...messages.map((message) => message.index)),
    failed: (error) => failures.push(error),
  });
  return { applier, clock, machine, groups, delivered, failures };
}

function apply(from: number, to: number): Message {
  const entries = Array.from({ length: to - from + 1 }, (_, at) => ({ index: from + at, term: 1, type: 'normal' as const, data: new Uint8Array([7]) }));
  return makeMessage('MsgStorageApply', { to: localApplyThread, entries, responses: [makeMessage('MsgStorageApplyResp', { index: to })] });
}

test('entries are applied in order and then answered', async () => {
  const { applier, machine, delivered } = makeApplier();
  applier.enqueue(apply(1, 3));
  applier.enqueue(apply(4, 5));
  await applier.whenIdle();
  assert.equal([machine.progress().index, delivered], [5, [3, 5]]);
});

test('a group is bounded, and an answer waits for the last entry of its message', async () => {
  const { applier, groups, delivered } = makeApplier();
  applier.enqueue(apply(1, limits.applyGroupEntriesMax + 10));
  await applier.whenIdle();
  assert.equal([groups, delivered], [[limits.applyGroupEntriesMax, 10], [limits.applyGroupEntriesMax + 10]]);
});

test('a follower gathers entries for a while, and applies them at once when they are needed', async () => {
  const { applier, clock, groups } = makeApplier(true);
  applier.enqueue(apply(1, 1));
  await clock.advance(1);
  applier.enqueue(apply(2, 2));
  applier.enqueue(apply(3, 4));
  await clock.advance(limits.followerApplyMs - 2);
  assert.equal(groups, [1]);
  await clock.advance(1);
  applier.enqueue(apply(5, 6));
  await settle();
  assert.equal(groups, [1, 3]);
  applier.catchUp();
  await settle();
  applier.close();
  assert.equal([groups, clock.pending], [[1, 3, 2], 0]);
});

test('the state is flushed soon after a group, and a flush that fails ends the process (G7)', async () => {
  const { applier, clock, machine, failures } = makeApplier();
  const error = new Error('the disk failed');
  machine.flush = () => Promise.reject(error);
  applier.enqueue(apply(1, 1));
  await applier.whenIdle();
  assert.equal(failures, []);
  await clock.advance(limits.stateFlushMs);
  assert.equal(failures, [error]);
});

test('a task runs between two groups, before any further one', async () => {
  const { applier, machine } = makeApplier();
  let open: () => void = () => undefined;
  machine.gate = new Promise((resolve) => { open = resolve; });
  applier.enqueue(apply(1, 2));
  await settle();
  applier.enqueue(apply(3, 4));
  const seen = applier.exclusively(async () => machine.progress().index);
  open();
  assert.is(await seen, 2);
  await applier.whenIdle();
  assert.is(machine.progress().index, 4);
});

test('entries that an installed state covers are not applied again', async () => {
  const { applier, machine, delivered } = makeApplier();
  applier.enqueue(apply(1, 4));
  await applier.whenIdle();
  applier.enqueue(apply(2, 6));
  await applier.whenIdle();
  assert.equal([machine.progress().index, delivered], [6, [4, 6]]);
});

test('a state machine that throws ends everything', async () => {
  const { applier, machine, delivered, failures } = makeApplier();
  machine.gate = Promise.reject(new Error('EIO'));
  applier.enqueue(apply(1, 1));
  applier.enqueue(apply(2, 2));
  await applier.whenIdle();
  assert.equal([delivered, failures.length], [[], 1]);
});

test('a task is told when applying failed, before it came or while it waited, so that stopping never hangs on it', async () => {
  const { applier, machine } = makeApplier();
  const failure = new Error('EIO');
  machine.gate = Promise.reject(failure);
  applier.enqueue(apply(1, 1));
  const told = (task: Promise<unknown>): Promise<unknown> => task.catch((error: unknown) => error);
  assert.is(await told(applier.exclusively(async () => undefined)), failure);
  assert.is(await told(applier.exclusively(async () => undefined)), failure);
});

test.run();
