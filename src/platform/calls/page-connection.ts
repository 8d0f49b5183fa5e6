// The server side of a connection for page frames. It is closed on a malformed or pipelined request, and when the peer
// is idle or does not read its responses.

import type { Socket } from 'node:net';
import { limits } from '../../base/limits.ts';
import {
  encodePages,
  pagesProtocol,
  type PagesRequest,
  pagesRequestBytes,
  parsePagesRequest,
} from '../../protocol/page-frame.ts';
import { confirmUpgrade } from '../http-upgrades.ts';

export interface PageConnectionDeps {
  /** Returns no bytes if the pages cannot be served. A rejection closes the connection. */
  readonly read: (request: PagesRequest) => Promise<Uint8Array>;
  readonly onSent: (pages: Uint8Array) => void;
  readonly onError: (error: unknown) => void;
}

const noBytes: Buffer = Buffer.alloc(0);

/** Takes over a socket that has requested the upgrade. */
export function servePageFrames(socket: Socket, { read, onSent, onError }: PageConnectionDeps): void {
  let received = noBytes;
  const destroy = (): void => void socket.destroy();
  const respond = (pages: Uint8Array): void => {
    received = noBytes;
    socket.write(encodePages(pages));
    onSent(pages);
  };
  const fail = (error: unknown): void => {
    destroy();
    onError(error);
  };
  socket.setTimeout(limits.serverKeepAliveMs, destroy).on('end', destroy);
  socket.on('data', (part: Buffer) => {
    received = received.length === 0 ? part : Buffer.concat([received, part]);
    if (received.length < pagesRequestBytes) return;
    const request = parsePagesRequest(received);
    if (request === undefined || socket.writableLength > limits.socketBufferBytes) destroy();
    else read(request).then(respond, fail);
  });
  confirmUpgrade(socket, pagesProtocol);
}
