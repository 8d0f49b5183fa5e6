// The client side of TLS. The caller must authenticate the peer before it writes to the connection.

import type { Socket, TcpNetConnectOpts } from 'node:net';
import { type ConnectionOptions, connect, type SecureContext } from 'node:tls';
import { alpnProtocol, serverName } from '../../security/certificate.ts';
import type { PeerCertificate } from '../../security/peers.ts';
import { peerOf } from './settings.ts';

export interface DialResult {
  readonly socket: Socket;
  /** Resolves after the handshake; stays pending if the socket closes first. */
  readonly peer: Promise<PeerCertificate | undefined>;
}

export type Dial = (options: TcpNetConnectOpts) => DialResult;

export function tlsDial(context: () => SecureContext): Dial {
  return (options) => {
    const { socket, peer } = startTls(options, context());
    // Under Wine, a socket that has keep-alive before it is connected fails.
    socket.setNoDelay(true).once('connect', () => socket.setKeepAlive(true, options.keepAliveInitialDelay));
    return { socket, peer };
  };
}

/** Begins the handshake with a node, at an address or on a stream. */
export function startTls(options: ConnectionOptions, secureContext: SecureContext): DialResult {
  const socket = connect({
    ...options,
    secureContext,
    servername: serverName,
    ALPNProtocols: [alpnProtocol, 'http/1.1'],
    rejectUnauthorized: false,
  });
  return { socket, peer: new Promise((resolve) => socket.once('secureConnect', () => resolve(peerOf(socket)))) };
}
