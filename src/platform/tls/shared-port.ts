// One port for TLS and HTTP: a connection whose first byte is 22 is TLS. Addresses therefore stay the same, and a
// running cluster can be closed. The HTTP server remains the listener, so that its timeouts and its connection limit
// apply to both.

import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { createServer, type Server as TlsServer, type TlsOptions, type TLSSocket } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { alpnProtocol } from '../../security/certificate.ts';
import type { PeerCertificate } from '../../security/peers.ts';
import { peerOf } from './settings.ts';
import { UnauthenticatedConnections } from './unauthenticated-connections.ts';

/** `own`: a node or a command of this program. This is not a credential: it only selects the certificate. */
export type TlsClient = 'own' | 'other';

export interface ServerTls {
  /** Returns a new object whenever the certificate has changed. */
  options(client: TlsClient): TlsOptions;
  /** Whether connections must authenticate. */
  isClosed(): boolean;
}

/** What a server knows of one connection. */
export interface ConnectionInfo {
  readonly protocol: 'tls' | 'http';
  readonly certificate: PeerCertificate | undefined;
  readonly address: string;
  /** Marks the connection as authenticated, so that unauthenticated connections can no longer evict it. */
  prove(): void;
}

export const handshakeRecord = 22;
const connections = new WeakMap<Socket, ConnectionInfo>();

export function connectionOf(socket: Socket | undefined): ConnectionInfo {
  return (
    (socket && connections.get(socket)) ?? {
      protocol: 'http',
      certificate: undefined,
      address: socket?.remoteAddress ?? '',
      prove: () => undefined,
    }
  );
}

/** Returns a function that closes the connections that have not started HTTP yet. */
export function serveTlsAndHttp(server: Server, tls: ServerTls, deps: { readonly clock: Clock }): () => void {
  const serveHttp = server.listeners('connection') as unknown as readonly ((this: Server, socket: Socket) => void)[];
  const unauthenticated = new UnauthenticatedConnections();
  /** Connections that have not started HTTP yet, by address and port. */
  const handshaking = new Map<string, Socket>();
  const serve = (socket: Socket, protocol: ConnectionInfo['protocol'], certificate?: PeerCertificate): void => {
    handshaking.delete(endpointOf(socket));
    connections.set(socket, {
      protocol,
      certificate,
      address: socket.remoteAddress ?? '',
      prove: () => unauthenticated.markAuthenticated(socket),
    });
    for (const listener of serveHttp) listener.call(server, socket);
  };
  const servers = new WeakMap<TlsOptions, TlsServer>();
  const tlsServer = (hello: Buffer): TlsServer => {
    const options = tls.options(hello.includes(alpnProtocol) ? 'own' : 'other');
    let secureServer = servers.get(options);
    if (secureServer === undefined) {
      secureServer = createServer({
        ...options,
        rejectUnauthorized: false,
        handshakeTimeout: limits.handshakeMsMax,
        highWaterMark: limits.socketBufferBytes,
      });
      secureServer.on('secureConnection', (socket: TLSSocket) => serve(socket, 'tls', peerOf(socket)));
      // The first bytes permanently fix the connection's input buffer at 1 KiB, which makes every other read that short.
      // With this listener, Node.js starts at 16 KiB.
      secureServer.on('resumeSession', (_id, done) => done(null, null));
      secureServer.on('tlsClientError', (_error, socket) => socket.destroy());
      servers.set(options, secureServer);
    }
    return secureServer;
  };
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const endpoint = endpointOf(socket);
    handshaking.set(endpoint, socket);
    if (tls.isClosed()) unauthenticated.add(socket);
    // A fixed deadline for the handshake, so that a slow sender cannot extend it.
    const cancel = deps.clock.schedule(
      limits.handshakeMsMax,
      () => handshaking.get(endpoint) === socket && socket.destroy(),
    );
    const destroy = (): void => void socket.destroy();
    socket
      .on('error', destroy)
      .once('end', destroy)
      .once('close', () => {
        cancel();
        if (handshaking.get(endpoint) === socket) handshaking.delete(endpoint);
      });
    socket.once('data', (first: Buffer) => {
      socket.off('end', destroy).pause().unshift(first);
      if (first[0] === handshakeRecord) return void tlsServer(first).emit('connection', socket);
      serve(socket, 'http');
      socket.resume();
    });
  });
  return () => {
    for (const socket of handshaking.values()) socket.destroy();
  };
}

function endpointOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
