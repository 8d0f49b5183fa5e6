import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB, minute, second } from '../../src/base/limits/measures.ts';
import { nodeFileIo } from '../../src/platform/node-file-io.ts';
import { emptyClusterConfig, encodeClusterConfig } from '../../src/raft/driver/members/cluster-config.ts';
import { NameCopies, type NameCopiesDeps, nameCopyIntervalMs } from '../../src/roles/tracker/recovery/name-copies.ts';
import { accessFact } from '../../src/storage/meta/core/access/records.ts';
import { MetaMachine } from '../../src/storage/meta/machine.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';

test('a disk that had to spin up does not postpone the next copy of a small namespace', () => {
  assert.is(nameCopyIntervalMs(35_000, 12 * second), 10 * second);
  assert.is(nameCopyIntervalMs(6 * MiB, 12 * second), minute);
});

test('a large namespace is copied every 15 minutes, unless that takes over 1 % of the time', () => {
  assert.is(nameCopyIntervalMs(500 * MiB, 5 * second), 15 * minute);
  assert.is(nameCopyIntervalMs(500 * MiB, 12 * second), 20 * minute);
});

test('the last copy counts while the next one is written, until that fails', async () => {
  const [folder, clock, stop] = [await makeTempFolder(), new ManualClock(), new AbortController()];
  const progress = { index: 1, term: 1, confState: encodeClusterConfig(emptyClusterConfig) };
  const rows = { get: (fact: unknown) => (fact === accessFact ? { authority: { number: 1 } } : undefined) };
  const machine = Object.setPrototypeOf({ rows, progress: () => progress, clusterAge: () => 0 }, MetaMachine.prototype);
  const pin = { progress, page: async () => [], release: async () => undefined };
  const raft = {
    machine: () => machine,
    status: () => ({ voters: [1] }),
    holdState: async () => ({ pin, cluster: 'c', founding: new Uint8Array(1) }),
  };
  const events: string[] = [];
  const record = (event: string) => void events.push(event);
  const deps = { raft, clock, files: nodeFileIo(), log: { info: record, warn: record } };
  const copies = new NameCopies([folder], deps as unknown as NameCopiesDeps);
  const running = copies.run(stop.signal);
  const runUntil = async (isDone: () => unknown) => {
    while (!isDone()) await Promise.all([clock.advance(second), new Promise((resolve) => setTimeout(resolve, 1))]);
  };
  await runUntil(() => events.includes('names.copied'));

  let fail: ((error: Error) => void) | undefined;
  raft.holdState = () => new Promise((_resolve, reject) => (fail = reject));
  progress.index += 1;
  await runUntil(() => fail);
  const countWhileWriting = copies.count;
  fail?.(new Error('I/O error'));
  await runUntil(() => events.includes('duty.failed'));
  stop.abort();
  await running;
  await removeTempFolder(folder);
  assert.equal([countWhileWriting, copies.count], [1, 0]);
});

test.run();
