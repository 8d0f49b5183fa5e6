// The seeder's end of connections for page frames, which carry a mount's random reads (docs/decisions/0177). The gate
// authorizes every request, so an expired ticket closes the connection. So does a malformed or pipelined request.

import type { Socket } from 'node:net';
import type { Hono } from 'hono';
import { emptyBytes } from '../../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import type { Metrics } from '../../../observe/metrics.ts';
import { encodePages, pagesProtocol, pagesRequestBytes, parsePagesRequest } from '../../../protocol/page-frame.ts';
import { routes } from '../../../protocol/routes.ts';
import { mount } from '../../http/exchange.ts';
import { admit, type Gate, type Knock } from '../../http/gate.ts';
import type { Station } from '../station.ts';

export interface PagesDeps {
  readonly station: () => Pick<Station, 'store' | 'isOpen' | 'pace'>;
  readonly gate: Gate;
  readonly metrics: Metrics;
  readonly log: Logger;
}

const noBytes: Buffer = Buffer.alloc(0);

/** For requests that do not upgrade. */
export function mountPagesApi(app: Hono): void {
  mount(app, 'readPages', async () => {
    throw new OffshoreError('bad-request', { field: 'upgrade', problem: `must be ${pagesProtocol}` });
  });
}

/** Takes over a socket whose upgrade the gate has admitted. */
export function servePages(socket: Socket, knock: Knock, deps: PagesDeps): void {
  let received = noBytes;
  const destroy = (): void => void socket.destroy();
  socket.setTimeout(limits.serverKeepAliveMs, destroy).on('end', destroy);
  socket.on('data', (part: Buffer) => {
    received = received.length === 0 ? part : Buffer.concat([received, part]);
    if (received.length < pagesRequestBytes) return;
    if (socket.writableLength > limits.socketBufferBytes) destroy();
    else respond(received).catch(fail);
  });
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${pagesProtocol}\r\n\r\n`);

  function fail(error: unknown): void {
    destroy();
    if (!isOffshoreError(error))
      deps.log.error('request.failed', { method: 'GET', path: routes.readPages.pattern, ...errorFields(error) });
  }

  async function respond(frame: Buffer): Promise<void> {
    const request = parsePagesRequest(frame);
    if (request === undefined) return destroy();
    await admit(deps.gate, 'readPages', knock);
    const station = deps.station();
    const key = { classCode: request.classCode, chunk: request.chunk, shard: 0 };
    const read = (): Promise<Uint8Array | undefined> => station.store.readPages(key, request);
    const pages = (station.isOpen() ? await station.pace.serve(read) : undefined) ?? emptyBytes;
    received = noBytes;
    socket.write(encodePages(pages));
    deps.metrics.count('offshore_requests_total', { route: 'readPages', status: pages.length === 0 ? 404 : 200 });
    deps.metrics.count('offshore_body_bytes_total', { direction: 'out' }, pages.length);
  }
}
