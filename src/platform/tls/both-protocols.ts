// One port for TLS and HTTP: a connection whose first byte is 22 is TLS. Addresses therefore stay the same, and a
// running cluster can be closed. The HTTP server remains the listener, so that its timeouts and its connection limit
// apply to both.

import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import { createServer, type Server as TlsServer, type TlsOptions, type TLSSocket } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { ownProtocol } from '../../security/certificate.ts';
import type { PeerCertificate } from '../../security/peers.ts';
import { peerOf } from './settings.ts';
import { Strangers } from './strangers.ts';

/** `own`: a node or a command of this program. This is not a credential: it only selects the certificate. */
export type TlsClient = 'own' | 'other';

export interface ServerTls {
  /** Returns a new object whenever the certificate has changed. */
  options(client: TlsClient): TlsOptions;
  /** Whether connections must authenticate. */
  isClosed(): boolean;
}

/** What a server knows of one connection. */
export interface Connection {
  readonly protocol: 'tls' | 'http';
  readonly certificate: PeerCertificate | undefined;
  readonly address: string;
  /** Marks the connection as authenticated, so that unauthenticated connections can no longer evict it. */
  prove(): void;
}

const handshakeRecord = 22;
const connections = new WeakMap<Socket, Connection>();

export function connectionOf(socket: Socket | undefined): Connection {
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
export function serveBothProtocols(server: Server, tls: ServerTls, deps: { readonly clock: Clock }): () => void {
  const serveHttp = server.listeners('connection') as unknown as readonly ((this: Server, socket: Socket) => void)[];
  const strangers = new Strangers();
  /** Connections that have not started HTTP yet, by address and port. */
  const early = new Map<string, Socket>();
  const serve = (socket: Socket, protocol: Connection['protocol'], certificate?: PeerCertificate): void => {
    early.delete(endOf(socket));
    connections.set(socket, {
      protocol,
      certificate,
      address: socket.remoteAddress ?? '',
      prove: () => strangers.prove(socket),
    });
    for (const listener of serveHttp) listener.call(server, socket);
  };
  const servers = new WeakMap<TlsOptions, TlsServer>();
  const tlsServer = (hello: Buffer): TlsServer => {
    const options = tls.options(hello.includes(ownProtocol) ? 'own' : 'other');
    let made = servers.get(options);
    if (made === undefined) {
      made = createServer({
        ...options,
        rejectUnauthorized: false,
        handshakeTimeout: limits.handshakeMsMax,
        highWaterMark: limits.socketBufferBytes,
      });
      made.on('secureConnection', (socket: TLSSocket) => serve(socket, 'tls', peerOf(socket)));
      made.on('tlsClientError', (_error, socket) => socket.destroy());
      servers.set(options, made);
    }
    return made;
  };
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    const end = endOf(socket);
    early.set(end, socket);
    if (tls.isClosed()) strangers.add(socket);
    // A fixed deadline for the handshake, so that a slow sender cannot extend it.
    const cancel = deps.clock.schedule(limits.handshakeMsMax, () => early.get(end) === socket && socket.destroy());
    const giveUp = (): void => void socket.destroy();
    socket
      .on('error', giveUp)
      .once('end', giveUp)
      .once('close', () => {
        cancel();
        if (early.get(end) === socket) early.delete(end);
      });
    socket.once('data', (first: Buffer) => {
      socket.off('end', giveUp).pause().unshift(first);
      if (first[0] === handshakeRecord) return void tlsServer(first).emit('connection', socket);
      serve(socket, 'http');
      socket.resume();
    });
  });
  return () => {
    for (const socket of early.values()) socket.destroy();
  };
}

function endOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
