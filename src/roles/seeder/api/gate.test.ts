// What a seeder answers while it does not know yet what its chunks are worth.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { fromProblemAnswer } from '../../../protocol/problem.ts';
import type { Answer } from '../../../protocol/send.ts';
import { bodyOf, cluster, layoutOf, never, plainHasher, SeederWorld, toStore } from '../../../../test/support/seeder-world.ts';
import { createApi } from '../../http/api.ts';
import { Pace } from '../pace.ts';
import { Upkeep } from '../upkeep.ts';
import { mountChunkApi } from './chunks.ts';
import { mountChunkGate } from './gate.ts';

const body = bodyOf('held since yesterday');

interface Desk {
  open: boolean;
  readonly served: number[];
  ask(headers?: Record<string, string>): Promise<Answer>;
}

async function desk(): Promise<Desk> {
  const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2] }));
  const seeder = world.seeder(1);
  const { id, store } = seeder;
  await store.put([toStore(body, 3)]);
  const pace = new Pace({ clock: world.clock, upkeep: new Upkeep() });
  const served: number[] = [];
  const state: Desk = {
    open: false, served,
    ask: (headers = {}) => world.network.send({ to: 'http://s1', method: 'GET', path: `/v1/chunks/copies%3D3/${body.chunk}`, headers, body: [] }, never),
  };
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => cluster, onBug: (error) => { throw error; } });
  const counting = { serve: async <T>(work: () => Promise<T>): Promise<T> => (served.push(1), pace.serve(work)) } as Pace;
  mountChunkGate(app, { station: () => ({ isOpen: () => state.open, pace: counting }), log: silentLog });
  mountChunkApi(app, { station: () => seeder, hasher: plainHasher, self: () => id });
  world.network.connect('http://s1', app);
  return state;
}

test('a seeder offers nothing before its chunks were checked against the trackers', async () => {
  const seeder = await desk();

  assert.is(fromProblemAnswer(await seeder.ask(), 's1').code, 'starting');
  seeder.open = true;
  assert.is((await seeder.ask()).status, 200);
});

test('background work rests longer for requests of clients, not for those of other seeders at the same work', async () => {
  const seeder = await desk();
  seeder.open = true;

  await seeder.ask({ [headerNames.purpose]: 'upkeep' });
  assert.is(seeder.served.length, 0);
  await seeder.ask();
  assert.is(seeder.served.length, 1);
});

test.run();
