// How seeders make themselves known, and what the cluster learns from their heartbeats besides that they live.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { limits } from '../../../base/limits.ts';
import { noUpkeep } from '../../../model/upkeep.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { clusterId, incarnationOf } from '../../../../test/meta/state-world.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { createApi } from '../../http/api.ts';
import { mountSeederApi } from './seeders.ts';

async function deskOf() {
  const world = await TrackerWorld.ready();
  const network = new InProcessNetwork();
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug: (error) => { throw error; } });
  mountSeederApi(app, world);
  network.connect('http://t1', app);
  const post = async (path: string, body: object): Promise<string> => {
    const answer = await network.send({ to: 'http://t1', method: 'POST', path, headers: {}, body: [encodeJson(body)] }, never);
    return `${answer.status} ${decodeUtf8(concatBytes(answer.body))}`;
  };
  return {
    world,
    register: (incarnation: string, capacityBytes = 1000, url = 'http://s1') => post('/v1/seeders/register', { name: 's1', incarnation, url, zone: 'z', host: 's1', capacityBytes }),
    beat: (totalBytes: number) => post('/v1/seeders/heartbeat', {
      seeder: 1, incarnation: incarnationOf('s1'), freeBytes: 1, totalBytes, chunkBytes: 0, chunks: 0, condition: 'open', cursor: 0, upkeep: noUpkeep, inventory: [],
    }),
    capacity: async () => (await world.state.machine.queries.seeders())[0]?.capacityBytes,
  };
}

test('a heartbeat does not flush the state', async () => {
  const { world, beat } = await deskOf();
  await beat(1000);
  world.state.write = 'later';
  await world.state.put('/a', 'x');

  assert.match(await beat(1000), /^200 /);

  assert.is(world.state.machine.storedIndex(), world.state.index - 1);
});

test('a new disk stops being shown as wiped as soon as it is admitted', async () => {
  const { world, register } = await deskOf();
  await register('0b'.repeat(16));
  await world.state.command({ kind: 'remove-seeder', seeder: 1 as never, data: 'lost' });

  assert.match(await register('0b'.repeat(16)), /^200 /);

  assert.not(world.roster.isAsking('s1' as never));
});

test('an emptied seeder is told the cure as often as it asks, and that is no entry of the log', async () => {
  const { world, register } = await deskOf();
  for (let i = 0; i < 3; i += 1) assert.match(await register('0b'.repeat(16)), /^409 .*offshore seeder replace s1/);
  assert.is(world.entries.length, 0);
  assert.ok(world.roster.isAsking('s1' as never));
  assert.match(await register(incarnationOf('s1')), /^200 /);
});

test('a second machine under the name of a seeder that runs is told so, and the first one stays well', async () => {
  const { world, register, beat } = await deskOf();
  await beat(1000);
  const second = 'http://192.0.2.7:7000';

  assert.match(await register('0b'.repeat(16), 1000, second), /^409 .*s1 is already running at http:\/\/s1.*The seeder at http:\/\/192\.0\.2\.7:7000 must have a unique name/);
  assert.match(await register(incarnationOf('s1'), 1000, second), /^409 .*The disk of the seeder at http:\/\/192\.0\.2\.7:7000 is a copy/);
  assert.not(world.roster.isAsking('s1' as never));
  assert.is((await world.state.machine.queries.seeders())[0]?.url, 'http://s1');
});

test('a seeder that fell silent may come back at another address; an empty one there may take its place', async () => {
  const { world, register, beat } = await deskOf();
  await beat(1000);
  await world.clock.advance(limits.suspectMs);

  assert.match(await register('0b'.repeat(16), 1000, 'http://s9'), /^409 .*seeder replace s1, if the seeder at http:\/\/s9 replaces the one at http:\/\/s1\. Otherwise, start it with a different name/);
  assert.ok(world.roster.isAsking('s1' as never));
  assert.match(await register(incarnationOf('s1'), 1000, 'http://s9'), /^200 /);
  assert.is((await world.state.machine.queries.seeders())[0]?.url, 'http://s9');
});

test('a disk that grew or shrank changes the capacity at once, a few bytes more or less do not', async () => {
  const { world, beat, capacity } = await deskOf();
  for (const [totalBytes, expected] of [[1010, 1000], [990, 1000], [1500, 1500], [1490, 1500], [700, 700]] as const) {
    assert.match(await beat(totalBytes), /^200 /);
    assert.is(await capacity(), expected);
  }
  assert.is(world.entries.length, 2);
});

test('a restart with nearly the same disk changes nothing either', async () => {
  const { register, capacity, world } = await deskOf();
  const { version } = await world.state.machine.queries.layout();
  await register(incarnationOf('s1'), 1005);
  assert.equal([await capacity(), (await world.state.machine.queries.layout()).version], [1000, version]);
});

test.run();
