import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { seededRng } from '../base/rng.ts';
import { encodeJson } from '../protocol/json-body.ts';
import { empty } from '../protocol/schema/values.ts';
import type { Send } from '../protocol/send.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import { TrackerClient } from './tracker-client.ts';

const { signal } = new AbortController();

test('a client reads from a follower until it takes a lease, and then from the leader', async () => {
  const [follower, leader] = ['http://follower', 'http://leader'];
  const readers: string[] = [];
  const send: Send = async ({ to, method }) => {
    if (method === 'GET') readers.push(to);
    if (method === 'GET' || to === leader) return { status: 200, headers: {}, body: [encodeJson({})] };
    const error = { code: 'not-leader', message: 'Not the leader', details: { leader } };
    return { status: 421, headers: {}, body: [encodeJson({ error })] };
  };
  const deps = { identity: new ClusterIdentity(), send, clock: new ManualClock(), rng: seededRng(1) };
  const client = new TrackerClient({ trackers: [follower], timeoutMs: 1000 }, deps);
  const read = () => client.read('node', { path: '/' }, empty, signal);
  await read();
  await client.mutate('batch', {}, empty, signal);
  await read();
  client.holdAs('5ea5'.repeat(8));
  await read();
  assert.equal(readers, [follower, follower, leader]);
});

test('a timeout above the default is spent waiting, also for trackers that are not running yet', async () => {
  const waitedSeconds = async (timeoutMs: number): Promise<number> => {
    const clock = new ManualClock();
    const send: Send = () => Promise.reject(new OffshoreError('unreachable', { reason: 'ECONNREFUSED' }));
    const deps = { identity: new ClusterIdentity(), send, clock, rng: seededRng(1) };
    const outcome = new TrackerClient({ trackers: ['http://t1'], timeoutMs }, deps)
      .read('node', { path: '/' }, empty, signal)
      .catch((error: unknown) => [isOffshoreError(error, 'no-tracker'), clock.monotonicMs()]);
    await clock.advance(0);
    await clock.advance(timeoutMs);
    const [isNamed, waitedMs] = (await outcome) as [boolean, number];
    assert.ok(isNamed);
    return Math.floor(waitedMs / 1000);
  };
  assert.equal([await waitedSeconds(30_000), await waitedSeconds(300_000)], [4, 299]);
});

test.run();
