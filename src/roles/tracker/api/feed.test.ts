// The feed route is a long poll that returns on a new event, a new layout or a timeout. Seeders of the first release
// get an immediate response.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import type { FeedAnswer } from '../../../protocol/inventory-api.ts';
import { chunkedFile, clusterId, entriesOf } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { settle } from '../../../../test/support/manual-clock.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { mountFeedApi } from './feed.ts';

interface Fixture {
  readonly world: TrackerWorld;
  request(query: string): Promise<FeedAnswer>;
  /** Starts a long poll as a seeder that has the current layout. */
  wait(): Promise<{ readonly response: Promise<FeedAnswer>; readonly hasResponded: () => boolean }>;
}

async function setUp(): Promise<Fixture> {
  const world = await TrackerWorld.ready();
  const network = new InProcessNetwork();
  const onBug = (error: Error): void => {
    throw error;
  };
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug });
  mountFeedApi(app, world);
  network.connect('http://t1', app);
  const request = async (query: string): Promise<FeedAnswer> => {
    const path = `/v1/feed?seeder=1&${query}`;
    const response = await network.send({ to: 'http://t1', method: 'GET', path, headers: {}, body: [] }, never);
    return JSON.parse(decodeUtf8(concatBytes(response.body)) ?? '') as FeedAnswer;
  };
  const wait = async (): ReturnType<Fixture['wait']> => {
    let responded = false;
    const known = await world.state.machine.queries.layoutVersion();
    const response = request(`after=${world.state.index}&known=${known}`).finally(() => {
      responded = true;
    });
    await settle();
    return { response, hasResponded: () => responded };
  };
  return { world, request, wait };
}

test('a long poll returns on a chunk event, but not on an unrelated entry', async () => {
  const { world, wait } = await setUp();
  const { response, hasResponded } = await wait();
  await world.state.put('/inline', 'x');
  await world.clock.advance(5 * limits.watchCollectMs);
  assert.is(hasResponded(), false);

  await world.state.must(chunkedFile('/a', entriesOf('a'), world.state.index));
  await world.clock.advance(3 * limits.watchCollectMs);

  const { events, index } = await response;
  assert.equal([events.length, index], [1, world.state.index]);
});

test('a long poll waits for the flush of an event instead of forcing it', async () => {
  const { world, wait } = await setUp();
  const { response, hasResponded } = await wait();
  world.state.write = 'later';
  await world.state.must(chunkedFile('/a', entriesOf('a'), world.state.index));
  await world.clock.advance(3 * limits.watchCollectMs);
  assert.is(hasResponded(), false);

  await world.state.machine.flush();
  await world.clock.advance(limits.watchCollectMs);

  assert.is((await response).events.length, 1);
});

test('a long poll returns when the layout changes', async () => {
  const { world, wait } = await setUp();
  const { response } = await wait();
  await world.state.registerSeeder('s4');
  await world.clock.advance(3 * limits.watchCollectMs);
  assert.is((await response).layout, world.state.index);
});

test('an idle long poll times out with no events, so that neither side waits for a dead peer', async () => {
  const { world, wait } = await setUp();
  const { response, hasResponded } = await wait();
  await world.clock.advance(limits.watchMs - 1);
  assert.is(hasResponded(), false);
  await world.clock.advance(5 * limits.watchCollectMs);
  assert.equal((await response).events, []);
});

test('a seeder of the first release gets an immediate response', async () => {
  const { world, request } = await setUp();
  assert.equal(await request(`after=${world.state.index}`), {
    after: world.state.index,
    index: world.state.index,
    events: [],
  });
});

test.run();
