import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../../base/errors.ts';
import type { ClusterId, SessionId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import type { Outcome } from '../../../model/operation.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { pathTo, type RouteName } from '../../../protocol/routes.ts';
import { mustSucceed } from '../../../rpc/send-within.ts';
import { batchAnswer, type SessionAnswer, sessionAnswer } from '../../../protocol/batch-api.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { matchesSchema, mustParse } from '../../../protocol/schema/matches-schema.ts';
import type { Answer } from '../../../protocol/send.ts';
import { StateWorld } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { createApi } from '../../http/api.ts';
import type { Proposer } from '../proposer.ts';
import { mountBatchApi } from './batch.ts';

const leader = 'http://t1';

function notAsked(): never {
  throw new Error('only requests with a key ask who leads');
}

const unasked = { leadership: notAsked, status: notAsked, isLeader: notAsked };

/** The routes over a state machine; what they propose is applied at once. */
async function routesOver(world: StateWorld) {
  const proposer: Pick<Proposer, 'one' | 'propose'> = {
    propose: async (commands) => ({ index: world.index, results: await world.entry(commands) }),
    one: async (command) => {
      const results = await world.command(command);
      if (results.kind === 'refused') throw new OffshoreError(results.code, results.details);
      return { index: world.index, results };
    },
  };
  const app = createApi({ log: silentLog, clock: new ManualClock(), metrics: noMetrics, cluster: () => 'c1' as ClusterId, onBug: (error) => { throw error; } });
  const recalls = { change: (...batch: Parameters<Proposer['one']>) => proposer.one(...batch) };
  mountBatchApi(app, { proposer, recalls, clock: new ManualClock(), raft: { ...unasked, machine: () => world.machine, useMachine: async (use) => use(world.machine) } });
  const network = new InProcessNetwork();
  network.connect(leader, app);
  const post = async (route: RouteName, body: unknown): Promise<Answer> => mustSucceed(
    await network.send({ to: leader, method: 'POST', path: pathTo(route), headers: {}, body: [encodeJson(body)] }, new AbortController().signal), leader);
  const begin = async (): Promise<SessionAnswer> => mustParse(await post('sessions', {}), sessionAnswer, leader);
  return { post, begin, register: async (): Promise<SessionId> => (await begin()).session };
}

async function sessionsOf(world: StateWorld): Promise<number> {
  return (await world.machine.queries.totals()).sessions;
}

test('a session that is closed is gone, and closing it again is no error', async () => {
  const world = await StateWorld.ready(1);
  const { post, register } = await routesOver(world);
  const session = await register();
  assert.is(await sessionsOf(world), 1);
  for (let times = 0; times < 2; times += 1) assert.ok(matchesSchema(JSON.parse(new TextDecoder().decode((await post('closeSession', { session })).body[0])), empty));
  assert.is(await sessionsOf(world), 0);
});

test('who guesses the number of a session hears no outcome of it, and uses up no number of its client', async () => {
  const { post, begin } = await routesOver(await StateWorld.ready(1));
  const { session, begin: first = 1 } = await begin();
  const make = async (path: string, firstSequence: number, firstUnacked = firstSequence): Promise<readonly Outcome[]> => {
    const operations = [{ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' }];
    return mustParse(await post('batch', { session: { id: session, firstSequence, firstUnacked }, operationId: '0'.repeat(32), operations }), batchAnswer, leader).outcomes;
  };
  const [done] = await make('/mine', first);
  assert.ok(done?.ok);
  for (const guess of [1, 2, 1000]) assert.equal((await make('/theirs', guess, 1)).map((outcome) => outcome.ok || outcome.code), ['outcome-unknown']);

  assert.equal(await make('/mine', first), [done], 'the client that asks again hears what became of it');
  assert.ok((await make('/next', first + 1, first))[0]?.ok);
  assert.is.not((await begin()).begin, first);
});

test('clients that never closed their sessions lock nobody out once these are idle', async () => {
  const world = await StateWorld.ready(1);
  const { register } = await routesOver(world);
  for (let left = limits.sessionsMax; left > 0; left -= 1000) {
    await world.entry(Array.from({ length: 1000 }, () => ({ kind: 'register-session', user: 'anyone' }) as const));
  }
  await register().then(() => assert.unreachable(), (error: unknown) => assert.ok(error instanceof OffshoreError && error.code === 'sessions-full'));
  world.age = limits.sessionIdleMsMin;
  await world.mkdir('/tick');
  assert.ok((await register()) > 0);
  assert.is(await sessionsOf(world), limits.sessionsMax - limits.sessionsEvictedAtOnce + 1);
});

test.run();
