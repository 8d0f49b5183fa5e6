// Connects the HTTP pipeline to the server of a gateway or an S3 role.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { limits } from '../../base/limits.ts';
import { type HttpPipelineDeps, HttpPipeline } from '../../http/pipeline.ts';
import type { HttpService } from '../../http/service.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import { RefusalLog } from './refusal-log.ts';
import { SocketTransport } from './socket-transport.ts';

export interface PipelineListenerDeps extends Omit<HttpPipelineDeps, 'refusals'> {
  readonly log: Logger;
  readonly onBug: (error: Error) => void;
}

/** Undefined for a request to the node itself, such as `/readyz`. */
export type Router = (incoming: IncomingMessage) => HttpService | undefined;

export const pipelineServerOptions = { bodies: 'endless', connectionsMax: limits.httpConnectionsMax } as const;

/** The listener returns whether it handles the request. */
export function pipelineListener(
  route: Router,
  deps: PipelineListenerDeps,
): (incoming: IncomingMessage, outgoing: ServerResponse) => boolean {
  const pipeline = new HttpPipeline({ ...deps, refusals: new RefusalLog(deps) });
  const pipelined = new WeakMap<Socket, number>();
  const serve = (service: HttpService, incoming: IncomingMessage, outgoing: ServerResponse): void =>
    void pipeline.serve(new SocketTransport(incoming, outgoing), service).then(
      // The rest of a refused body must not be read as the next request.
      () => incoming.resume(),
      (error: unknown) => {
        outgoing.destroy();
        deps.log.error('bug', errorFields(error));
        deps.onBug(error instanceof Error ? error : new Error(String(error)));
      },
    );
  // A pipelined request starts when its response has the socket. Before that it would not notice a disconnect.
  const serveQueued = (service: HttpService, incoming: IncomingMessage, outgoing: ServerResponse): void => {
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
    if (service !== undefined) (outgoing.socket === null ? serveQueued : serve)(service, incoming, outgoing);
    return service !== undefined;
  };
}
