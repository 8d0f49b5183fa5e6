// Reading the layout has no side effects, except for clients of the first release, which open storage classes that way.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { formatStorageClass, fromClassCode } from '../../../model/storage-class.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { Message } from '../../../protocol/send.ts';
import { clusterId } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { mountLayoutApi } from './layout.ts';

test('a client can open a storage class, but a plain GET, which any web page can send, cannot', async () => {
  const world = await TrackerWorld.ready();
  const opened: string[] = [];
  const app = createApi({
    log: silentLog,
    clock: world.clock,
    metrics: noMetrics,
    cluster: () => clusterId,
    onBug: (error) => assert.unreachable(error.message),
  });
  mountLayoutApi(app, {
    ...world,
    rebalancer: { layOut: async (code) => void opened.push(formatStorageClass(fromClassCode(code))) },
  });
  const network = new InProcessNetwork();
  network.connect('http://t1', app);
  const request = async (message: Pick<Message, 'method' | 'path'> & Partial<Message>): Promise<number> =>
    (await network.send({ to: 'http://t1', headers: {}, body: [], ...message }, never)).status;

  const path = pathTo('layout', {}, { class: 'copies=2' });
  assert.is(await request({ method: 'GET', path }), 200);
  assert.equal(opened, []);
  assert.is(await request({ method: 'GET', path, headers: { [headerNames.protocol]: '1' } }), 200);
  assert.equal(opened, ['copies=2'], 'clients of 0.1.0 name their protocol on every request');
  assert.is(await request({ method: 'POST', path: pathTo('openClass'), body: [encodeJson({ class: 'ec=2+1' })] }), 200);
  assert.equal(opened, ['copies=2', 'ec=2+1']);
});

test.run();
