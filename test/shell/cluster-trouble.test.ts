// Commands that wait for a cluster in trouble: what is wrong is said while they wait, once, and not to scripts that read JSON.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { TrackerContact } from '../../src/client/wire/tracker-contact.ts';
import { encodeJson } from '../../src/protocol/json-body.ts';
import { toProblemAnswer } from '../../src/protocol/problem.ts';
import type { Message, Send } from '../../src/protocol/send.ts';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import { ClusterTrouble, type TroubledCommand } from '../../src/shell/cluster/cluster-trouble.ts';
import { toFailure } from '../../src/shell/failure.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';

const trackers = ['http://t1', 'http://t2', 'http://t3'];
const never = new AbortController().signal;
const ls: Message = { to: 'http://t3', method: 'GET', path: '/v1/list?path=/', headers: {}, body: [] };

async function statusWith(up: readonly string[]): Promise<ClusterStatus> {
  const { leader, ...status } = await new MemoryRemoteFiles().status(never);
  const seen = status.trackers.map((each) =>
    up.includes(each.name) ? each : { ...each, role: 'unreachable' as const },
  );
  return { ...status, ...(up.length >= 2 && leader !== undefined ? { leader } : {}), trackers: seen };
}

/** A cluster of which only t3 answers, by its status or by refusing; or nobody. */
async function desk(up: readonly string[]) {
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
  const watched = contact.through(trackers, send);
  const said: string[] = [];
  const command = (change: Partial<TroubledCommand> = {}): TroubledCommand => ({
    tells: 'nothing',
    signal: never,
    say: async (text) => void said.push(text),
    ...change,
  });
  /** Waits for a listing that never comes. */
  const waits = async (ms: number, exit = 5): Promise<number> => {
    await watched(ls, never).catch(() => undefined);
    await new Promise<void>((resolve) => void clock.schedule(ms, resolve));
    return exit;
  };
  return { clock, said, command, waits, trouble: new ClusterTrouble(contact, clock) };
}

test('a command that waits says within seconds which trackers answer, which do not, and how many are needed; once', async () => {
  const { clock, said, command, waits, trouble } = await desk(['tracker-3']);
  const running = trouble.during(command(), () => waits(30_000));
  await clock.advance(1500);
  assert.equal(said, []);
  await clock.advance(1500);
  const text =
    'the cluster is not available: 2 of 3 trackers must be up, and only tracker-3 answers: start tracker-1, tracker-2. No data is lost. Waiting for the cluster until --timeout; press Ctrl-C to stop';
  assert.equal(said, [text]);
  await clock.advance(30_000);
  assert.is(await running, 5);
  assert.equal(said, [text]);
  assert.is(clock.pending, 0);
});

test('one that gives up sooner says it then; commands of one pipe share the message, and the next command has its own', async () => {
  const { clock, said, command, waits, trouble } = await desk([]);
  const run = async (): Promise<void> => {
    const both = [1, 2].map(() => trouble.during(command(), () => waits(100)));
    await clock.advance(200);
    await Promise.all(both);
  };
  await run();
  assert.is(said.length, 1);
  assert.match(
    said[0] ?? '',
    /^no tracker answers\. http:\/\/t1, http:\/\/t2, http:\/\/t3: ECONNREFUSED\. .* Start the node/,
  );
  await run();
  assert.is(said.length, 2);
});

test('a cluster that works, and a command that tells it itself, need no message', async () => {
  const well = await desk(['tracker-1', 'tracker-2', 'tracker-3']);
  const slow = well.trouble.during(well.command(), () => well.waits(10_000));
  await well.clock.advance(10_000);
  await slow;
  const away = await desk(['tracker-3']);
  const status = away.trouble.during(away.command({ tells: 'how the cluster is' }), () => away.waits(10_000));
  await away.clock.advance(10_000);
  await status;
  assert.equal([well.said, away.said], [[], []]);
});

test('too few copies are told by the seeders that are up, and the number that a file needs', () => {
  const failure = toFailure(
    new OffshoreError('too-few-copies', { needed: 2, reached: 0, seeders: [], node: 'seeder-3' }),
  );
  assert.is(failure.text, 'Not stored: only seeder-3 is up, and each file needs two seeders');
  assert.is(failure.exit, 5);
  assert.is(toFailure(new OffshoreError('too-few-copies', {})).text, 'Too few seeders to store safely');
});

test.run();
