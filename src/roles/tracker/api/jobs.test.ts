// Jobs over HTTP: any tracker lists them, repeated requests make one job, and refusals are in words.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { jobAnswer, type JobsAnswer, jobsAnswer } from '../../../protocol/job-api.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { matchesSchema } from '../../../protocol/schema/matches-schema.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { clusterId } from '../../../../test/meta/state-world.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { mountJobApi } from './jobs.ts';

async function deskOf() {
  const world = await TrackerWorld.ready();
  const network = new InProcessNetwork();
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug: (error) => { throw error; } });
  mountJobApi(app, world);
  network.connect('http://t1', app);
  const ask = async (method: 'GET' | 'POST', path: string, body?: object): Promise<{ readonly status: number; readonly value: unknown }> => {
    const answer = await network.send({ to: 'http://t1', method, path, headers: {}, body: body === undefined ? [] : [encodeJson(body)] }, never);
    return { status: answer.status, value: JSON.parse(decodeUtf8(concatBytes(answer.body)) ?? '') };
  };
  const list = async (): Promise<JobsAnswer['jobs']> => {
    const { value } = await ask('GET', '/v1/jobs');
    if (!matchesSchema(value, jobsAnswer)) throw new Error(JSON.stringify(value));
    return value.jobs;
  };
  return { world, ask, list };
}

const drain = { spec: { kind: 'drain', seeder: 2 } };

test('a job that was started is listed by whoever is asked, in words', async () => {
  const { world, ask, list } = await deskOf();
  const { status, value } = await ask('POST', '/v1/jobs', drain);
  assert.is(status, 200);
  assert.ok(matchesSchema(value, jobAnswer) && value.job.about === 'drain s2');
  world.leadership = undefined;
  assert.equal((await list()).map(({ id, state }) => ({ id, state })), [{ id: 1, state: 'running' }]);
});

test('asked for twice, also at once, a job is started once; after its end it is another one', async () => {
  const { ask, list } = await deskOf();
  await Promise.all([ask('POST', '/v1/jobs', drain), ask('POST', '/v1/jobs', drain)]);
  await ask('POST', '/v1/jobs', { spec: { kind: 'drain', seeder: 3 } });
  assert.is((await list()).length, 2);
  await ask('POST', '/v1/jobs/steer', { job: 1, to: 'cancelled' });
  await ask('POST', '/v1/jobs', drain);
  assert.equal((await list()).map(({ state }) => state), ['cancelled', 'running', 'running']);
});

test('what cannot be steered says why', async () => {
  const { ask } = await deskOf();
  await ask('POST', '/v1/jobs', { spec: { kind: 'scrub' } });
  await ask('POST', '/v1/jobs/steer', { job: 1, to: 'cancelled' });
  assert.is((await ask('POST', '/v1/jobs/steer', { job: 7, to: 'paused' })).status, 404);
  const refused = await ask('POST', '/v1/jobs/steer', { job: 1, to: 'running' });
  assert.is(refused.status, 412);
  assert.match(JSON.stringify(refused.value), 'Cannot resume job 1: it has already ended (cancelled)');
  assert.is((await ask('POST', '/v1/jobs/steer', { job: 1, to: 'cancelled' })).status, 200, 'what was asked for holds already');
  assert.is((await ask('POST', '/v1/jobs', { spec: { kind: 'other' } })).status, 400);
});

test.run();
