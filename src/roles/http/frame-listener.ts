// Connects the HTTP pipeline to the server of a gateway or an S3 role.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { limits } from '../../base/limits.ts';
import { type FrameDeps, HttpFrame } from '../../http/frame.ts';
import type { HttpService } from '../../http/service.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import { RefusalLog } from './refusal-log.ts';
import { SocketTransport } from './socket-transport.ts';

export interface FrameListenerDeps extends Omit<FrameDeps, 'refusals'> {
  readonly log: Logger;
  readonly onBug: (error: Error) => void;
}

/** Undefined for a request to the node itself, such as `/readyz`. */
export type Router = (incoming: IncomingMessage) => HttpService | undefined;

export const frameServerOptions = { bodies: 'endless', connectionsMax: limits.httpConnectionsMax } as const;

/** The listener returns whether it handles the request. */
export function frameListener(
  route: Router,
  deps: FrameListenerDeps,
): (incoming: IncomingMessage, outgoing: ServerResponse) => boolean {
  const frame = new HttpFrame({ ...deps, refusals: new RefusalLog(deps) });
  const pipelined = new WeakMap<Socket, number>();
  const serve = (service: HttpService, incoming: IncomingMessage, outgoing: ServerResponse): void =>
    void frame.serve(new SocketTransport(incoming, outgoing), service).then(
      // The rest of a refused body must not be read as the next request.
      () => incoming.resume(),
      (error: unknown) => {
        outgoing.destroy();
        deps.log.error('bug', errorFields(error));
        deps.onBug(error instanceof Error ? error : new Error(String(error)));
      },
    );
  // A pipelined request starts when its response has the socket. Before that it would not notice a disconnect.
  const serveInTurn = (service: HttpService, incoming: IncomingMessage, outgoing: ServerResponse): void => {
    const { socket } = incoming;
    const waiting = pipelined.get(socket) ?? 0;
    if (waiting >= limits.httpPipelinedMax) return void socket.destroy();
    pipelined.set(socket, waiting + 1);
    outgoing.once('socket', () => {
      pipelined.set(socket, (pipelined.get(socket) ?? 1) - 1);
      if (!socket.destroyed) serve(service, incoming, outgoing);
    });
  };
  return (incoming, outgoing) => {
    const service = route(incoming);
    if (service !== undefined) (outgoing.socket === null ? serveInTurn : serve)(service, incoming, outgoing);
    return service !== undefined;
  };
}
