// Serves a mount's random reads on connections for page frames (docs/decisions/0177). The gate
// authorizes every request, so an expired ticket closes the connection.

import type { Socket } from 'node:net';
import type { Hono } from 'hono';
import { emptyBytes } from '../../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import type { Metrics } from '../../../observe/metrics.ts';
import { servePageFrames } from '../../../platform/calls/page-connection.ts';
import { pagesProtocol } from '../../../protocol/page-frame.ts';
import { routes } from '../../../protocol/routes.ts';
import { mount } from '../../http/exchange.ts';
import { authorizeRoute, type Gate, type Credentials } from '../../http/gate.ts';
import type { Station } from '../station.ts';

export interface PagesDeps {
  readonly station: () => Pick<Station, 'store' | 'isOpen' | 'pace'>;
  readonly gate: Gate;
  readonly metrics: Metrics;
  readonly log: Logger;
}

/** For requests that do not upgrade. */
export function mountPagesApi(app: Hono): void {
  mount(app, 'readPages', async () => {
    throw new OffshoreError('bad-request', { field: 'upgrade', problem: `must be ${pagesProtocol}` });
  });
}

/** Takes over a socket whose upgrade the gate has admitted. */
export function servePages(socket: Socket, credentials: Credentials, deps: PagesDeps): void {
  const { gate, metrics, log } = deps;
  servePageFrames(socket, {
    read: async (request) => {
      await authorizeRoute(gate, 'readPages', credentials);
      const station = deps.station();
      if (!station.isOpen()) return emptyBytes;
      const key = { classCode: request.classCode, chunk: request.chunk, shard: 0 };
      return (await station.pace.serve(() => station.store.readPages(key, request))) ?? emptyBytes;
    },
    onSent: ({ length }) => {
      metrics.count('offshore_requests_total', { route: 'readPages', status: length === 0 ? 404 : 200 });
      metrics.count('offshore_body_bytes_total', { direction: 'out' }, length);
    },
    onError: (error) => {
      if (isOffshoreError(error)) return;
      log.error('request.failed', { method: 'GET', path: routes.readPages.pattern, ...errorFields(error) });
    },
  });
}
