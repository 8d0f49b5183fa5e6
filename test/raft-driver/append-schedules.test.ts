// The append thread under random timing: whatever arrives while a write is in flight, answers leave in order and only when the log keeps
// what they promise; a failed write is the end of it; whoever waits for quiet gets it.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import { makeMessage } from '../../src/raft/core/message.ts';
import { localAppendThread, type Message } from '../../src/raft/core/types.ts';
import { AppendThread } from '../../src/raft/driver/log/append-thread.ts';
import { MemoryLogStore } from '../doubles/raft/log-store-memory.ts';
import type { LogChange } from '../../src/raft/driver/log/log-store.ts';
import { changed, createdLog, lastOf, type LogModel, logStep, type LogStep, toChange } from '../contract/log-model.ts';
import { creation } from '../contract/log-store.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { runs, sequence } from '../support/properties.ts';

/** A message of the core, the log once it is written, and how far the log is settled: neither this message nor a later one replaces that part. */
interface Append {
  readonly message: Message;
  readonly log: LogModel;
  readonly settled: number;
}

function toAppends(steps: readonly LogStep[]): readonly Append[] {
  const confState = { voters: [1], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
  const appends: { message: Message; log: LogModel; settled: number }[] = [];
  let log = createdLog;
  for (const { compact: _later, ...step } of steps) {
    const { install, entries = [], hardState } = toChange(step, log);
    log = changed(log, { ...(install === undefined ? {} : { install }), entries, ...(hardState === undefined ? {} : { hardState }) });
    const snapshot = install && { meta: { ...install.at, confState }, data: new Uint8Array(0) };
    const responses = [makeMessage('MsgAppResp', { to: 2, index: appends.length })];
    appends.push({ message: makeMessage('MsgStorageAppend', { to: localAppendThread, entries, snapshot, responses, ...hardState }), log, settled: Infinity });
    const first = entries[0]?.index ?? Infinity;
    for (const each of appends) each.settled = Math.min(each.settled, first - 1);
  }
  return appends;
}

const diskFailure = new Error('EIO');

/** Writes begin, become durable and are heard of when the scheduler says so. */
class ScheduledStore extends MemoryLogStore {
  readonly #scheduler: fc.Scheduler;
  readonly #failsAt: number;
  writes = 0;

  constructor(scheduler: fc.Scheduler, failsAt: number) {
    super();
    this.#scheduler = scheduler;
    this.#failsAt = failsAt;
  }

  override async write(change: LogChange): Promise<void> {
    if (change.create !== undefined) return super.write(change);
    this.writes += 1;
    if (this.writes === this.#failsAt) this.failNext(diskFailure);
    await this.#scheduler.schedule(Promise.resolve(), 'written');
    await super.write(change);
    await this.#scheduler.schedule(Promise.resolve(), 'heard of');
  }
}

const failsAt = fc.oneof({ weight: 3, arbitrary: fc.constant(Infinity) }, fc.integer({ min: 1, max: 8 }));

test('answers leave in order, each when the log keeps what it promises; after a failure none does', async () => {
  await fc.assert(fc.asyncProperty(fc.scheduler(), sequence(logStep, 20), failsAt, async (scheduler, steps, failing) => {
    const appends = toAppends(steps);
    const store = new ScheduledStore(scheduler, failing);
    await store.write(creation);
    const delivered: number[] = [];
    const failures: unknown[] = [];
    let [waited, quiet] = [0, 0];
    const thread = new AppendThread({
      store, clock: new ManualClock(), preflight: () => undefined, wrote: () => undefined,
      install: (at, write) => scheduler.schedule(Promise.resolve(), 'between two groups').then(() => write({ folder: `state-${at.index}`, at })),
      deliver: (messages) => {
        for (const { index } of messages) {
          assert.is(index, delivered.length);
          delivered.push(index);
          const { message, log } = mustExist(appends[index], 'it answers an append');
          const last = message.entries.at(-1) ?? message.snapshot?.meta;
          if (last !== undefined && last.index >= store.boundary().index) assert.is(store.term(last.index as LogIndex), last.term, 'the entry it acknowledges is there');
          assert.ok(store.hardState().term >= log.hardState.term, 'and so are its term and vote');
        }
        const { log } = mustExist(appends[delivered.length - 1], 'it answered an append');
        assert.equal([store.last(), store.hardState().term, store.hardState().vote], [lastOf(log), log.hardState.term, log.hardState.vote]);
      },
      failed: (error) => failures.push(error),
    });
    scheduler.scheduleSequence(appends.map(({ message }, at) => ({
      label: `append ${at}`,
      builder: async () => {
        thread.enqueue(message);
        // Only what is applied is ever compacted: it is durable, and nothing that is still to be written replaces it.
        const settled = appends[delivered.length]?.settled ?? 0;
        if (steps[at]?.compact !== undefined) thread.compact(Math.min(store.last().index, settled) as LogIndex);
        waited += 1;
        void thread.whenIdle().then(() => {
          quiet += 1;
          assert.ok(failures.length > 0 || thread.headAgeMs() === undefined, 'quiet means that nothing waits');
        });
      },
    })));
    await scheduler.waitIdle();
    assert.is(quiet, waited, 'every wait ends');
    for (const failure of failures) if (failure !== diskFailure) throw failure;
    assert.is(failures.length, store.writes >= failing ? 1 : 0);
    assert.ok(store.writes <= failing, 'nothing is written after a failure');
    if (failures.length === 0) assert.is(delivered.length, appends.length);
  }), runs(300));
});

test.run();
