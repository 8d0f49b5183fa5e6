// The applier under random timing: every committed entry reaches the state once and in order, answers follow, tasks see a state that
// stands still, and whoever waits hears something, also when applying fails.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterAge, LogIndex, Term } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { makeMessage } from '../../src/raft/core/message.ts';
import { localApplyThread, type Entry } from '../../src/raft/core/types.ts';
import { Applier } from '../../src/raft/driver/state/applier.ts';
import type { CommittedEntry, StateMachine } from '../../src/storage/state-machine.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { runs, sequence } from '../support/properties.ts';

const diskFailure = new Error('EIO');

/** Only counts. `jump` stands for a state that was received and covers what is still to come. */
class CountingMachine implements StateMachine<number> {
  readonly #scheduler: fc.Scheduler;
  readonly #failsAt: number;
  #at = 0;
  groups = 0;
  busy = 0;

  constructor(scheduler: fc.Scheduler, failsAt: number) {
    this.#scheduler = scheduler;
    this.#failsAt = failsAt;
  }

  progress() {
    return { index: this.#at as LogIndex, term: 1 as Term, confState: new Uint8Array(0) };
  }

  clusterAge(): ClusterAge {
    return 0 as ClusterAge;
  }

  async flush(): Promise<void> {}

  storedIndex(): LogIndex {
    return this.progress().index;
  }

  async apply(group: readonly CommittedEntry[]): Promise<readonly number[]> {
    this.groups += 1;
    this.busy += 1;
    await this.#scheduler.schedule(Promise.resolve(), 'applied');
    if (this.groups === this.#failsAt) throw diskFailure;
    for (const { index } of group) {
      assert.is(index, this.#at + 1, 'each once, in order');
      this.#at = index;
    }
    this.busy -= 1;
    return group.map(({ index }) => index);
  }

  jump(ahead: number): void {
    this.#at += ahead;
  }

  pin(): never {
    throw new Error('not pinned here');
  }

  async close(): Promise<void> {}
}

type Step =
  | { readonly kind: 'entries'; readonly count: number; readonly bytes: number }
  /** A task between groups; `ahead` entries are covered by a received state after it. */
  | { readonly kind: 'task'; readonly ahead: number };

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('entries' as const), count: fc.oneof({ weight: 5, arbitrary: fc.nat(4) }, fc.constantFrom(limits.applyGroupEntriesMax, 2500)), bytes: fc.constantFrom(0, 1, limits.applyGroupBytesMax / 2) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('task' as const), ahead: fc.constantFrom(0, 0, 3) }) },
);
const failsAt = fc.oneof({ weight: 2, arbitrary: fc.constant(Infinity) }, fc.integer({ min: 1, max: 5 }));

test('entries are applied once and in order, answers and tasks come between, and every wait ends', async () => {
  /** Shared: what is in an entry does not matter here. */
  const data = new Map([0, 1, limits.applyGroupBytesMax / 2].map((bytes) => [bytes, new Uint8Array(bytes)]));
  await fc.assert(fc.asyncProperty(fc.scheduler(), sequence(step, 15), failsAt, async (scheduler, steps, failing) => {
    const machine = new CountingMachine(scheduler, failing);
    const prepared: number[] = [];
    const delivered: number[] = [];
    const failures: unknown[] = [];
    const ended = { tasks: 0, quiet: 0 };
    const applier = new Applier<number, string>({
      clock: new ManualClock(), machine: () => machine,
      prepare: (entry) => {
        prepared.push(entry.index);
        return { entry: { index: entry.index as LogIndex, term: entry.term as Term, data: entry.data }, note: `${entry.index}` };
      },
      mayDelay: () => false,
      applied: (group, results) => {
        assert.equal(group.map(({ note }) => note), results.map(String), 'results belong to their entries');
        assert.ok(group.length <= limits.applyGroupEntriesMax);
      },
      deliver: (messages) => {
        for (const { index } of messages) {
          assert.ok(machine.progress().index >= index, 'answered when it is applied');
          delivered.push(index);
        }
      },
      failed: (error) => failures.push(error),
    });
    let last = 0;
    const expected: number[] = [];
    scheduler.scheduleSequence(steps.map((each) => ({
      label: each.kind,
      builder: async () => {
        if (each.kind === 'entries') {
          const entries = Array.from({ length: each.count }, (_, at): Entry => ({ index: last + 1 + at, term: 1, type: 'normal', data: data.get(each.bytes) ?? new Uint8Array(0) }));
          last += each.count;
          expected.push(last);
          applier.enqueue(makeMessage('MsgStorageApply', { to: localApplyThread, entries, responses: [makeMessage('MsgStorageApplyResp', { index: last })] }));
        } else {
          const task = async (): Promise<void> => {
            assert.is(machine.busy, 0, 'the state stands still');
            await scheduler.schedule(Promise.resolve(), 'task');
            assert.is(machine.busy, 0, 'all the while');
            machine.jump(Math.min(each.ahead, last - machine.progress().index));
          };
          void applier.exclusively(task).then(() => undefined, (error: unknown) => assert.is(error, diskFailure)).then(() => { ended.tasks += 1; });
        }
        void applier.whenIdle().then(() => { ended.quiet += 1; });
      },
    })));
    await scheduler.waitIdle();
    for (const failure of failures) if (failure !== diskFailure) throw failure;
    assert.equal(ended, { tasks: steps.filter(({ kind }) => kind === 'task').length, quiet: steps.length }, 'every wait ends');
    assert.is(failures.length, machine.groups >= failing ? 1 : 0);
    assert.equal(delivered, expected.slice(0, delivered.length));
    assert.equal(prepared, [...new Set(prepared)].sort((left, right) => left - right), 'nothing is prepared twice');
    if (failures.length === 0) assert.equal([delivered.length, machine.progress().index], [expected.length, last]);
  }), runs(300));
});

test.run();
