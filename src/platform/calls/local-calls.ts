// Calls between the roles of one process. The roles connect and authenticate as any others do, and the gate judges
// every request by that connection. Only the bytes stay in memory, so one connection carries any number of calls at
// once. The two sides never share a buffer: a body is copied, unless a seeder gives it away (docs/decisions/0317).

import { connect, type Socket } from 'node:net';
import { Canceller } from '../../async/canceller.ts';
import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { Progress } from '../../async/progress.ts';
import { totalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { callsProtocol } from '../../protocol/call-frame.ts';
import { routes } from '../../protocol/routes.ts';
import type { Answer, Message } from '../../protocol/send.ts';
import type { PeerCertificate } from '../../security/peers.ts';
import type { HttpNode, Secured, Settle } from '../http-connection.ts';
import type { FramedConnectionDeps, FramedRequest } from './framed-connection.ts';

/** The advertised URLs of the trackers and seeders in this process. */
export const localUrls = new Set<string>();

/** Connections that this process has opened to itself, by their two ends, until their server accepts them. */
const connecting = new Map<string, (server: LocalServer) => void>();

export interface LocalConnection {
  readonly peer: PeerCertificate | undefined;
  readonly server: LocalServer;
  readonly socket: Socket;
}

/** Undefined if the connection fails or leads to another process, as it does through a proxy. */
export function connectLocally(
  { host, port }: HttpNode,
  secured: Secured | undefined,
): Promise<LocalConnection | undefined> {
  const dialled = secured?.dial({ host, port });
  const socket = dialled?.socket ?? connect({ host, port });
  const destroy = (): void => void socket.destroy();
  return new Promise((resolve) => {
    socket.on('error', destroy).on('data', destroy).on('end', destroy).setTimeout(limits.connectTimeoutMs, destroy);
    socket.once('close', () => resolve(undefined));
    socket.once('connect', async () => {
      const ends = endsOf([socket.localAddress, socket.localPort], [socket.remoteAddress, socket.remotePort]);
      socket.once('close', () => connecting.delete(ends));
      const peer = await dialled?.peer;
      if (socket.destroyed) return;
      connecting.set(ends, (server) => resolve({ peer, server, socket: socket.setTimeout(0).unref() }));
      socket.write(
        `GET ${routes.calls.pattern} HTTP/1.1\r\nhost: node\r\nconnection: Upgrade\r\nupgrade: ${callsProtocol}\r\n\r\n`,
      );
    });
  });
}

/** Undefined unless the other end of this accepted socket is in this process. */
export function maybeServeLocally(socket: Socket, deps: FramedConnectionDeps): LocalServer | undefined {
  const accept = connecting.get(
    endsOf([socket.remoteAddress, socket.remotePort], [socket.localAddress, socket.localPort]),
  );
  const server = accept && new LocalServer(socket, deps);
  if (server !== undefined) accept?.(server);
  return server;
}

export class LocalServer {
  readonly #socket: Socket;
  readonly #deps: FramedConnectionDeps;
  /** The function that ends each call in progress. */
  readonly #calls = new Set<() => void>();
  #isClosing = false;

  constructor(socket: Socket, deps: FramedConnectionDeps) {
    this.#socket = socket;
    this.#deps = deps;
    const destroy = (): void => void socket.destroy();
    socket.setTimeout(0).on('error', destroy).on('data', destroy).on('end', destroy);
    socket.on('close', () => {
      for (const end of this.#calls) end();
    });
    deps.onIdle(true);
  }

  get isOpen(): boolean {
    return !this.#isClosing && !this.#socket.destroyed;
  }

  /** Closes immediately when idle, and otherwise after the last response. */
  close(): void {
    this.#isClosing = true;
    if (this.#calls.size === 0) this.#socket.destroy();
  }

  /** Returns a function that cancels the call. The message's body is not read after `settle` or that function. */
  call({ to, method, path, headers, body, isHashed }: Message, settle: Settle, progress?: Progress): () => void {
    const canceller = new Canceller(progress);
    const end = (answer?: Answer): void => {
      if (!this.#calls.delete(end)) return;
      if (this.#calls.size === 0) this.#deps.onIdle(true);
      if (this.#isClosing) this.close();
      const error = answer ? undefined : new OffshoreError('unreachable', { node: to, reason: 'connection closed' });
      if (error !== undefined) canceller.abort(new OffshoreError('aborted', { reason: 'connection closed by peer' }));
      settle(answer, error);
    };
    if (this.#calls.add(end).size === 1) this.#deps.onIdle(false);
    const request: FramedRequest = {
      method,
      path,
      headers,
      socket: this.#socket,
      local: { isHashed: isHashed === true },
      bodyBytes: totalBytes(body),
      signal: canceller.signal,
      status: undefined,
      readBody: async (into) => {
        if (!this.#calls.has(end)) throw new OffshoreError('aborted', { reason: 'the call has ended' });
        return copyOf(body, into);
      },
      respond: async (response) => {
        request.status ??= response.status;
        const isEmpty = method === 'HEAD' || response.body.length === 0;
        end(response.isVerified ? response : { ...response, body: isEmpty ? [] : [copyOf(response.body)] });
      },
    };
    this.#deps.handle(request);
    return end;
  }
}

function copyOf(parts: readonly Uint8Array[], into?: Uint8Array): Uint8Array {
  const length = totalBytes(parts);
  const copy = into ?? chunkBuffers.take(length) ?? Buffer.allocUnsafeSlow(length);
  let at = 0;
  for (const part of parts) {
    // `set` copies from shared and resizable buffers byte by byte.
    if (part.length > 0) Buffer.from(copy.buffer, copy.byteOffset + at, part.length).fill(part);
    at += part.length;
  }
  return copy;
}

/** A server that listens on `::` sees IPv4 addresses in their mapped form. */
function endsOf(...ends: readonly (readonly [string | undefined, number | undefined])[]): string {
  return ends.join(' ').replaceAll('::ffff:', '');
}
