// Checks which requests block while another client holds a lease on `/t`. The sibling directory `/u` is not leased.

import * as assert from 'uvu/assert';
import type { Hono } from 'hono';
import { silentLog } from '../../src/observe/log.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { createApi } from '../../src/roles/http/api.ts';
import { LeaseHolder } from '../meta/lease-holder.ts';
import { clusterId } from '../meta/state-world.ts';
import { InProcessNetwork } from './in-process-send.ts';
import { settle } from './manual-clock.ts';
import { never } from './seeder-world.ts';
import { TrackerWorld } from './tracker-world.ts';

/**
 * `expected` maps the path of each GET request to whether it must recall the lease. Every request must succeed once the
 * lease is released.
 */
export async function assertRecalls(
  addRoutes: (app: Hono, world: TrackerWorld) => void,
  expected: Readonly<Record<string, boolean>>,
): Promise<void> {
  const world = await TrackerWorld.ready();
  for (const path of ['/t', '/u']) await world.state.mkdir(path);
  const ann = await LeaseHolder.of(world.state, 'a');
  const { ino: top } = await world.state.machine.queries.stat('/t', 'never');
  const network = new InProcessNetwork();
  const onBug = (error: Error): never => {
    throw error;
  };
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug });
  addRoutes(app, world);
  network.connect('http://t1', app);
  for (const [path, shouldRecall] of Object.entries(expected)) {
    await ann.take('/t');
    const response = network.send({ to: 'http://t1', method: 'GET', path, headers: {}, body: [] }, never);
    for (let turn = 0; turn < 20; turn += 1) await settle();
    assert.is(world.state.machine.treeLeases()[0]?.recalled !== undefined, shouldRecall, path);
    await ann.must({ kind: 'drop-lease', top });
    world.wakeUps.recheck();
    assert.is((await response).status, 200, path);
  }
}
