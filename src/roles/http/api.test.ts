import { once } from 'node:events';
import { get } from 'node:http';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { silentLog } from '../../observe/log.ts';
import { noMetrics } from '../../observe/metrics.ts';
import { startHttpServer } from '../../platform/http-server.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { createApi } from './api.ts';
import { mount } from './exchange.ts';

test('an unexpected error is logged, but a peer that hangs up while it waits is not', async () => {
  const failedPaths: unknown[] = [];
  let onFinished = () => {};
  const finished = new Promise<void>((resolve) => {
    onFinished = resolve;
  });
  const app = createApi({
    log: { ...silentLog, error: (_event, fields) => failedPaths.push(Reflect.get(fields ?? {}, 'path')) },
    clock: nodeClock,
    metrics: { ...noMetrics, observe: () => onFinished() },
    cluster: () => undefined,
    onBug: () => assert.unreachable(),
  });
  mount(app, 'readyz', () => Promise.reject(new TypeError('unexpected')));
  mount(app, 'healthz', async (_c, signal) => {
    waiting.destroy();
    await once(signal, 'abort');
    throw signal.reason;
  });
  const server = await startHttpServer({ host: '127.0.0.1', port: 0, app }, { clock: nodeClock });
  const waiting = get(`${server.url}/healthz`).on('error', () => {});
  await finished;
  await (await fetch(`${server.url}/readyz`)).text();
  await server.close();
  assert.equal(failedPaths, ['/readyz']);
});

test.run();
