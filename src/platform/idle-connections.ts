// Keeps capacity for new connections. A client can hold any number of keep-alive connections without using them, so a
// server that is nearly full evicts the connection that has been idle longest.

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { limits } from '../base/limits.ts';

/** Returns a function with which an upgraded connection reports whether it is idle. */
export function evictIdleConnections(server: Server): (socket: Socket, isIdle: boolean) => void {
  /** Connections whose last response has been sent, longest idle first. With TLS these are the outer sockets. */
  const idle = new Set<Socket>();
  const latest = new WeakMap<Socket, ServerResponse>();
  let open = 0;
  server.on('connection', (socket: Socket) => {
    open += 1;
    socket.once('close', () => {
      open -= 1;
    });
    const [oldest] = open > server.maxConnections - limits.connectionsHeadroom ? idle : [];
    if (oldest !== undefined && idle.delete(oldest)) oldest.destroy();
  });
  server.on('request', ({ socket }: IncomingMessage, outgoing: ServerResponse) => {
    if (!latest.has(socket)) socket.once('close', () => idle.delete(socket));
    idle.delete(socket);
    latest.set(socket, outgoing);
    outgoing.on('finish', () => latest.get(socket) === outgoing && !socket.destroyed && idle.add(socket));
  });
  // A stream between nodes has taken over the connection.
  if (server.listenerCount('upgrade') > 0)
    server.prependListener('upgrade', ({ socket }: IncomingMessage) => idle.delete(socket));
  return (socket, isIdle) => void (isIdle && !socket.destroyed ? idle.add(socket) : idle.delete(socket));
}
