// The long poll that notifies a holder when its lease is recalled.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { LeaseHolder } from '../../../../test/meta/lease-holder.ts';
import { clusterId } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { settle } from '../../../../test/support/manual-clock.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { mountLeaseApi } from './lease.ts';

async function setUp() {
  const world = await TrackerWorld.ready();
  await world.state.mkdir('/t');
  const ann = await LeaseHolder.of(world.state, 'a');
  await ann.take('/t');
  const { ino: top } = await world.state.machine.queries.stat('/t', 'never');
  const network = new InProcessNetwork();
  const onBug = (error: Error): never => {
    throw error;
  };
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug });
  mountLeaseApi(app, world);
  network.connect('http://t1', app);
  const poll = async (holder: string): Promise<string> => {
    const headers = holder === '' ? {} : { [headerNames.holder]: holder };
    const message = { to: 'http://t1', method: 'GET', path: `/v1/lease?top=${top}`, headers, body: [] } as const;
    const response = await network.send(message, never);
    return `${response.status} ${decodeUtf8(concatBytes(response.body)) ?? ''}`;
  };
  return { world, ann, top, poll };
}

test('the holder is notified immediately when its lease is recalled or gone', async () => {
  const { world, ann, top, poll } = await setUp();
  const waiting = poll(ann.holder);
  for (let turn = 0; turn < 10; turn += 1) await settle();
  // Another client's attempt to take the lease does not end the poll.
  await (await LeaseHolder.of(world.state, 'b')).take('/t').catch(() => undefined);
  await world.proposer.one({ kind: 'recall-leases', tops: [top] }, never);
  assert.is(await waiting, '200 {"state":"recalled"}');
  assert.is(await poll(ann.holder), '200 {"state":"recalled"}');
  await ann.must({ kind: 'drop-lease', top });
  assert.is(await poll(ann.holder), '200 {"state":"gone"}');
});

test('an idle poll times out with `held`, and a client that is not the holder gets `gone`', async () => {
  const { world, ann, poll } = await setUp();
  const waiting = poll(ann.holder);
  for (let turn = 0; turn < 10; turn += 1) await settle();
  await world.clock.advance(limits.watchMs);
  assert.is(await waiting, '200 {"state":"held"}');
  assert.is(await poll('bb'.repeat(16)), '200 {"state":"gone"}');
});

test('a request without a valid holder header is rejected', async () => {
  const { poll } = await setUp();
  for (const holder of ['', 'ann', 'A'.repeat(32)]) assert.match(await poll(holder), /^400 .*offshore-holder/);
});

test.run();
