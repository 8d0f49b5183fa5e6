// The HTTP server of a role: sockets, time limits and a graceful end around a Hono app.
// It knows no route. It must never override global Request and Response: clients in the same process use them.

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { getRequestListener } from '@hono/node-server';
import type { Clock } from '../base/clock.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits, second } from '../base/limits.ts';
import { callsProtocol } from '../protocol/call-frame.ts';
import { routes } from '../protocol/routes.ts';
import { FramedConnection, type FramedRequest, type FramedConnectionDeps } from './calls/framed-connection.ts';
import { evictIdleConnections } from './idle-connections.ts';
import { rejectUnparsable, type ConnectionHistory } from './http-unparsable.ts';
import { confirmUpgrade, TunnelMessage, UpgradableMessage } from './http-upgrades.ts';
import { type ServerTls, serveTlsAndHttp } from './tls/shared-port.ts';
import { maybeServeLocally } from './calls/local-calls.ts';

/** What a handler finds in `c.env` when the request came over a socket. */
export interface SocketBindings {
  readonly incoming: IncomingMessage;
  readonly outgoing: ServerResponse;
  readonly takesFrames?: true;
}

/** What a handler finds there when the request came as a frame. */
export interface FrameBindings {
  readonly framed: FramedRequest;
}

export interface HttpServerOptions {
  readonly host: string;
  /** 0 takes any free port; `url` tells which. */
  readonly port: number;
  /** A Hono app. */
  readonly app: { fetch(request: Request, env: SocketBindings | FrameBindings): Response | Promise<Response> };
  /** Bodies may take any time to arrive as long as something moves; otherwise `limits.bodyTimeoutMs`. */
  readonly bodies?: 'endless';
  /** Takes over the socket of a request for a stream between nodes. Whatever else a request offers by `Upgrade`, it is answered like any other. Such a server also takes calls in frames. */
  readonly onUpgrade?: (request: IncomingMessage, socket: Socket, head: Buffer) => void;
  /** Takes over the socket of a WebSocket request for a tunnel. For servers without `onUpgrade`. */
  readonly onTunnel?: HttpServerOptions['onUpgrade'];
  /** Sees each request before the app, and answers whether it has taken it. */
  readonly first?: (incoming: IncomingMessage, outgoing: ServerResponse) => boolean;
  /** `limits.connectionsMax` when absent. */
  readonly connectionsMax?: number;
  /** With it the port speaks TLS as well. */
  readonly tls?: ServerTls | undefined;
}

export interface HttpServer {
  readonly host: string;
  readonly port: number;
  /** Base URL of the address listened on. */
  readonly url: string;
  /** Takes no new connections, ends idle and upgraded ones at once, and active ones when they are answered or `drainMsMax` is over. */
  close(): Promise<void>;
}

const serverOptions = {
  connectionsCheckingInterval: 5 * second,
  headersTimeout: limits.headersTimeoutMs,
  requestTimeout: limits.bodyTimeoutMs,
  keepAliveTimeout: limits.serverKeepAliveMs,
  maxHeaderSize: limits.headersBytesMax,
  // Node's default of 16 KiB pauses a socket several times for each 64 KiB that libuv reads.
  highWaterMark: limits.socketBufferBytes,
  keepAlive: true,
  noDelay: true,
} as const;

const listening = new Map<Server, Traffic>();

/** Resolves when it listens. Throws `bad-option` when the address is taken or not ours. */
export async function startHttpServer(options: HttpServerOptions, deps: { readonly clock: Clock }): Promise<HttpServer> {
  const traffic = new Traffic();
  const offer = options.onUpgrade === undefined ? {} : { takesFrames: true };
  const listener = getRequestListener((request, env) => options.app.fetch(request, Object.assign(env as SocketBindings, offer)), { overrideGlobalObjects: false });
  const server = createServer({
    ...serverOptions, ...(options.bodies === 'endless' ? { requestTimeout: 0 } : {}), ...(options.onUpgrade === undefined ? {} : { IncomingMessage: UpgradableMessage }),
    ...(options.onTunnel === undefined ? {} : { IncomingMessage: TunnelMessage }),
  });
  traffic.watch(server);
  server.on('request', (incoming, outgoing) => void (options.first?.(incoming, outgoing) === true || listener(incoming, outgoing)));
  server.on('checkContinue', (incoming, outgoing: ServerResponse) => {
    waiting.add(outgoing);
    server.emit('request', incoming, outgoing);
  });
  server.maxConnections = options.connectionsMax ?? limits.connectionsMax;
  server.setTimeout(limits.socketIdleMsMax);
  server.on('clientError', (error, stream) => rejectUnparsable(error, stream as Socket, traffic.on(stream as Socket)));
  const serveFrames = (socket: Socket): CallServer => {
    const calls: FramedConnectionDeps = { handle: (framed) => void handleFrame(options.app, framed), onIdle: (isIdle) => noteIdle(socket, isIdle) };
    const local = maybeServeLocally(socket, calls);
    if (local === undefined) confirmUpgrade(socket, callsProtocol);
    return local ?? new FramedConnection(socket, calls);
  };
  const onUpgrade = options.onUpgrade ?? options.onTunnel;
  if (onUpgrade !== undefined) handUpgrades(server, traffic, { onUpgrade, serveFrames });
  const endEarly = options.tls === undefined ? undefined : serveTlsAndHttp(server, options.tls, deps);
  const noteIdle = evictIdleConnections(server);
  // Any user may hold connections for page frames, and a reader does without one that is evicted.
  if (options.onUpgrade !== undefined) server.on('upgrade', ({ url, socket }: IncomingMessage) => {
    if (url === routes.readPages.pattern) noteIdle(socket.once('close', () => noteIdle(socket, false)), true);
  });
  await listen(server, options);
  listening.set(server, traffic);
  const address = server.address() as AddressInfo;
  const host = address.family === 'IPv6' ? `[${address.address}]` : address.address;
  return {
    host: options.host,
    port: address.port,
    url: `http://${host}:${address.port}`,
    close: () => {
      endEarly?.();
      listening.delete(server);
      return closeServer(server, traffic, deps.clock);
    },
  };
}

/** Answers to requests whose peer asked whether to send the body (`Expect: 100-continue`) and was not told yet. */
const waiting = new WeakSet<ServerResponse>();

/** For who is about to read a request's body: a peer that waits is told to send it. One that hears the final answer first keeps its gigabytes. */
export function askForBody(outgoing: ServerResponse): void {
  if (waiting.delete(outgoing) && !outgoing.headersSent && !outgoing.destroyed) outgoing.writeContinue();
}

/** Applies `socketIdleMsMax` only while the server waits for the peer to send or receive, not while the peer waits for the server. */
export function timeOutOnlySilentPeer(outgoing: ServerResponse, isReadingBody: () => boolean): void {
  outgoing.on('timeout', (socket: Socket) => {
    if (isReadingBody() || socket.writableLength > 0) socket.destroy();
    else socket.setTimeout(socket.timeout ?? 0);
  });
}

type CallServer = Pick<FramedConnection, 'close'>;

/** What must end before the server is closed. */
class Traffic {
  /** By connection: one Set of all responses would keep every one of them alive until a full garbage collection. */
  readonly #connections = new Map<Socket, { last: IncomingMessage; active: ServerResponse[] }>();
  readonly upgraded = new Set<Socket>();
  readonly framed = new Map<Socket, CallServer>();
  #closing = false;

  on(socket: Socket): ConnectionHistory {
    const { last, active = [] } = this.#connections.get(socket) ?? {};
    return { last, pending: active.filter((each) => !each.writableFinished) };
  }

  watch(server: Server): void {
    server.on('request', (incoming: IncomingMessage, outgoing: ServerResponse) => {
      const { socket } = incoming;
      const connection = this.#connections.get(socket) ?? this.#add(socket, incoming);
      connection.last = incoming;
      connection.active.push(outgoing);
      if (this.#closing) endAfterAnswer(outgoing);
      outgoing.on('close', () => {
        connection.active = connection.active.filter((each) => each !== outgoing);
        if (this.#closing) setImmediate(() => server.closeIdleConnections());
      });
    });
  }

  #add(socket: Socket, last: IncomingMessage): { last: IncomingMessage; active: ServerResponse[] } {
    const connection = { last, active: [] };
    this.#connections.set(socket.once('close', () => this.#connections.delete(socket)), connection);
    return connection;
  }

  get isClosing(): boolean {
    return this.#closing;
  }

  beginClose(): void {
    this.#closing = true;
    for (const { active } of this.#connections.values()) active.forEach(endAfterAnswer);
    for (const socket of this.upgraded) socket.destroy();
    for (const connection of this.framed.values()) connection.close();
  }
}

function endAfterAnswer(outgoing: ServerResponse): void {
  if (!outgoing.headersSent) outgoing.setHeader('connection', 'close');
}

function handUpgrades(server: Server, traffic: Traffic, { onUpgrade, serveFrames }: Required<Pick<HttpServerOptions, 'onUpgrade'>> & { readonly serveFrames: (socket: Socket) => CallServer }): void {
  server.on('upgrade', (request: IncomingMessage, stream: Duplex, head: Buffer) => {
    const socket = stream as Socket;
    if (request.url === routes.calls.pattern) {
      if (request.headers.upgrade !== callsProtocol || head.length > 0 || traffic.isClosing) return void socket.destroy();
      traffic.framed.set(socket.once('close', () => traffic.framed.delete(socket)), serveFrames(socket));
      return;
    }
    traffic.upgraded.add(socket);
    socket.once('close', () => traffic.upgraded.delete(socket));
    socket.setTimeout(0);
    onUpgrade(request, socket, head);
  });
}

/** The app reads only these fields of a request, and responds through `framed`. */
async function handleFrame(app: HttpServerOptions['app'], framed: FramedRequest): Promise<void> {
  const { method, path, headers, signal, socket } = framed;
  const get = (name: string): string | null => (Object.hasOwn(headers, name) ? headers[name] ?? null : null);
  const request = { method, url: `http://node${path}`, headers: { get }, signal } as unknown as Request;
  try {
    await app.fetch(request, { framed });
  } catch {
    socket.destroy();
  }
  if (framed.status === undefined) socket.destroy();
}

function listen(server: Server, options: HttpServerOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => {
      const reason = 'code' in cause ? String(cause.code) : cause.message;
      const listen = `${options.host}:${options.port}`;
      reject(new OffshoreError('bad-option', { option: '--listen', value: listen, reason }, { cause, message: `--listen: cannot listen on ${listen}: ${listenReasons[reason] ?? reason}` }));
    });
    server.listen({ host: options.host, port: options.port, backlog: limits.listenBacklog }, () => {
      server.removeAllListeners('error');
      resolve();
    });
  });
}

const listenReasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is already in use',
  EADDRNOTAVAIL: 'this machine has no such address',
  EACCES: 'not permitted (ports below 1024 need privileges)',
  ENOTFOUND: 'no such host',
};

/** Ends the requests in progress on every server of this process. Those from an address that is gone would never end. */
export function cutAllConnections(): void {
  for (const [server, traffic] of listening) cutConnections(server, traffic);
}

function cutConnections(server: Server, traffic: Traffic): void {
  server.closeAllConnections();
  for (const socket of traffic.framed.keys()) socket.destroy();
}

async function closeServer(server: Server, traffic: Traffic, clock: Clock): Promise<void> {
  const cancel = clock.schedule(limits.drainMsMax, () => cutConnections(server, traffic));
  await new Promise<void>((resolve) => {
    server.close(() => resolve());
    traffic.beginClose();
    server.closeIdleConnections();
  });
  cancel();
}
