// A node's health probes and its readiness metric.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Health, healthy, unhealthy } from '../../observe/health.ts';
import { silentLog } from '../../observe/log.ts';
import { LogMemory } from '../../observe/log-memory.ts';
import { openMetrics } from '../../observe/metrics.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { createApi } from './api.ts';
import { mountNodeRoutes } from './node-routes.ts';

test('a full disk fails the readiness probe but not the liveness probe, because a restart would not help', async () => {
  let disk: Health = healthy;
  const metrics = await openMetrics();
  const deps = { log: silentLog, clock: nodeClock, metrics };
  const app = createApi({ ...deps, cluster: () => undefined, onBug: () => undefined });
  mountNodeRoutes(app, {
    ...deps,
    name: 'tracker-1',
    role: 'tracker',
    program: { version: '0', revision: 'x', runtime: 'x' },
    logs: new LogMemory(),
    live: [{ name: 'raft', check: () => disk }],
    ready: [{ name: 'leader', check: () => healthy }],
  });
  const statuses = async (): Promise<readonly number[]> =>
    Promise.all(['/healthz', '/readyz'].map(async (path) => (await app.request(path)).status));
  const readyMetric = async (): Promise<string | undefined> =>
    /^offshore_ready.*$/m.exec(await (await app.request('/metrics')).text())?.[0];

  assert.equal([await statuses(), await readyMetric()], [[200, 200], 'offshore_ready{role="tracker"} 1']);
  disk = unhealthy('no space for appends');
  assert.equal([await statuses(), await readyMetric()], [[200, 503], 'offshore_ready{role="tracker"} 0']);
  assert.match(await (await app.request('/readyz')).text(), /no space for appends/);
});

test.run();
