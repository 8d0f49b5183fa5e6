// A command that waits for an unavailable cluster prints a diagnosis once, while it is waiting.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { TrackerContact } from '../../src/client/wire/tracker-contact.ts';
import { encodeJson } from '../../src/protocol/json-body.ts';
import { toProblemAnswer } from '../../src/protocol/problem.ts';
import type { Message, Send } from '../../src/protocol/send.ts';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import { OutageReporter, type MonitoredCommand } from '../../src/shell/cluster/outage-reporter.ts';
import { toFailure } from '../../src/shell/failure.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';

const trackers = ['http://t1', 'http://t2', 'http://t3'];
const never = new AbortController().signal;
const ls: Message = { to: 'http://t3', method: 'GET', path: '/v1/list?path=/', headers: {}, body: [] };

async function statusWith(up: readonly string[]): Promise<ClusterStatus> {
  const { leader, ...status } = await new MemoryRemoteFiles().status(never);
  const trackerStatuses = status.trackers.map((each) =>
    up.includes(each.name) ? each : { ...each, role: 'unreachable' as const },
  );
  return { ...status, ...(up.length >= 2 && leader !== undefined ? { leader } : {}), trackers: trackerStatuses };
}

/**
 * A fake cluster in which only t3 responds: with its status, or otherwise with `no-leader`. If `up` is empty, no
 * tracker responds.
 */
async function setUp(up: readonly string[]) {
  const clock = new ManualClock();
  const status = await statusWith(up);
  const contact = new TrackerContact(clock);
  const send: Send = async ({ to, path }) => {
    if (to !== 'http://t3' || up.length === 0)
      throw new OffshoreError('unreachable', { node: to, reason: 'ECONNREFUSED' });
    return path === '/v1/status'
      ? { status: 200, headers: {}, body: [encodeJson(status)] }
      : toProblemAnswer(new OffshoreError('no-leader'));
  };
  const monitoredSend = contact.wrap(trackers, send);
  const messages: string[] = [];
  const command = (overrides: Partial<MonitoredCommand> = {}): MonitoredCommand => ({
    reports: 'nothing',
    signal: never,
    warn: async (text) => void messages.push(text),
    ...overrides,
  });
  /** Simulates a command that requests a listing in vain and exits after `ms`. */
  const waitAndExit = async (ms: number, exit = 5): Promise<number> => {
    await monitoredSend(ls, never).catch(() => undefined);
    await new Promise<void>((resolve) => void clock.schedule(ms, resolve));
    return exit;
  };
  return { clock, messages, command, waitAndExit, reporter: new OutageReporter(contact, clock) };
}

test('a waiting command reports once, within seconds, which trackers are up, which are down and how many are needed', async () => {
  const { clock, messages, command, waitAndExit, reporter } = await setUp(['tracker-3']);
  const running = reporter.monitor(command(), () => waitAndExit(30_000));
  await clock.advance(1500);
  assert.equal(messages, []);
  await clock.advance(1500);
  const text =
    'the cluster is not available: 2 of 3 trackers must be up, but only tracker-3 is responding: start tracker-1, tracker-2. No data is lost. If tracker-1 and tracker-2 will never return, stop tracker-3, and start it once with --recover. Waiting for the cluster until --timeout; press Ctrl-C to stop';
  assert.equal(messages, [text]);
  await clock.advance(30_000);
  assert.is(await running, 5);
  assert.equal(messages, [text]);
  assert.is(clock.pending, 0);
});

test('a command that fails early reports the problem on exit, once per pipeline', async () => {
  const { clock, messages, command, waitAndExit, reporter } = await setUp([]);
  const run = async (): Promise<void> => {
    const both = [1, 2].map(() => reporter.monitor(command(), () => waitAndExit(100)));
    await clock.advance(200);
    await Promise.all(both);
  };
  await run();
  assert.is(messages.length, 1);
  assert.match(
    messages[0] ?? '',
    /^no tracker is responding\. http:\/\/t1, http:\/\/t2, http:\/\/t3: ECONNREFUSED\. .* Start the node/,
  );
  await run();
  assert.is(messages.length, 2);
});

test('no diagnosis is printed for a healthy cluster, or for a command that reports the status itself', async () => {
  const healthy = await setUp(['tracker-1', 'tracker-2', 'tracker-3']);
  const slow = healthy.reporter.monitor(healthy.command(), () => healthy.waitAndExit(10_000));
  await healthy.clock.advance(10_000);
  await slow;
  const unavailable = await setUp(['tracker-3']);
  const status = unavailable.reporter.monitor(unavailable.command({ reports: 'cluster-status' }), () =>
    unavailable.waitAndExit(10_000),
  );
  await unavailable.clock.advance(10_000);
  await status;
  assert.equal([healthy.messages, unavailable.messages], [[], []]);
});

test('the too-few-copies message names the seeders that are up and the number that a file needs', () => {
  const failure = toFailure(
    new OffshoreError('too-few-copies', { needed: 2, reached: 0, seeders: [], node: 'seeder-3' }),
  );
  assert.is(failure.text, 'Not stored: only seeder-3 is up, and each file needs two seeders');
  assert.is(failure.exit, 5);
  assert.is(toFailure(new OffshoreError('too-few-copies', {})).text, 'Too few seeders to store the data safely');
});

test.run();
