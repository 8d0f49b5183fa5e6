// A client's end of a tunnel: its TLS connection to a node runs inside a WebSocket to a gateway. The gateway's
// certificate is not verified. It sees only ciphertext, and the caller authenticates the node as on any connection.

import { randomBytes } from 'node:crypto';
import { connect, isIP, type OnReadOpts, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { type ConnectionOptions, connect as connectTls, createSecureContext, type SecureContext } from 'node:tls';
import { totalBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { limits as generalLimits } from '../../base/limits.ts';
import { tunnelLimits as limits } from '../../base/limits/tunnels.ts';
import type { Answer } from '../../protocol/send.ts';
import { refusalHeader, type TunnelRefusal, tunnelPath, tunnelRefusals } from '../../protocol/tunnel.ts';
import { writeParts } from '../calls/write-parts.ts';
import { errnoCodeOf } from '../errno-code.ts';
import { AnswerReader } from '../http-answer.ts';
import { type Dial, startTls } from '../tls/dial.ts';
import { acceptOf, frameHead, FrameReader } from './frames.ts';

export interface TunnelTarget {
  readonly gateway: string;
  /** A node's URL, or `anyTracker`. The gateway takes the first that it knows. */
  readonly to: readonly string[];
}

/** The gateway opened no tunnel. The message continues "The gateway". */
export class TunnelError extends Error {
  /** After this code, callers know that nothing was sent. */
  readonly code = 'EHOSTUNREACH';
  /** Undefined if the gateway, or whatever has its address, did not respond. */
  readonly status: number | undefined;

  constructor(message: string, status?: number) {
    super(message);
    this.status = status;
  }
}

let outerContext: SecureContext | undefined;

export function tunnelDial(
  target: () => TunnelTarget,
  { context, clock }: { readonly context: () => SecureContext; readonly clock: Clock },
): Dial {
  return ({ onread }) => {
    const tunnel = new Tunnel(target(), clock);
    const { socket, peer } = startTls({ socket: tunnel }, context());
    // For a wrapped stream, Node.js ignores `onread` and passes on neither `connect` nor `unref`.
    tunnel.carrier.once('connect', () => socket.emit('connect'));
    socket.ref = () => tunnel.carrier.ref() && socket;
    socket.unref = () => tunnel.carrier.unref() && socket;
    if (onread !== undefined) socket.on('data', (bytes: Buffer) => readInto(onread, bytes, socket));
    socket.once('close', () => tunnel.destroy());
    return { socket, peer };
  };
}

/** Emits `open` when the gateway has accepted it. What is written before waits. */
export class Tunnel extends Duplex {
  readonly carrier: Socket;
  readonly #key = randomBytes(16).toString('base64');
  readonly #response = new AnswerReader();
  readonly #cancelDeadline: () => void;
  #frames: FrameReader | undefined;
  #buffer = Buffer.allocUnsafeSlow(limits.tunnelBufferBytes);

  constructor({ gateway, to }: TunnelTarget, clock: Clock) {
    super();
    const url = new URL(
      `${gateway}${tunnelPath}?${new URLSearchParams(to.map((each): [string, string] => ['to', each]))}`,
    );
    this.carrier = connectTo(url, { buffer: () => this.#room(), callback: (length) => this.#take(length) });
    this.carrier.on('error', (error) => this.#end(errnoCodeOf(error) ?? error.message));
    this.carrier.once('close', () => this.#end('connection closed'));
    this.carrier.write(
      `GET ${url.pathname}${url.search} HTTP/1.1\r\nHost: ${url.host}\r\nUser-Agent: offshore\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${this.#key}\r\n\r\n`,
    );
    this.#cancelDeadline = clock.schedule(generalLimits.handshakeMsMax, () => this.#end('timeout'));
  }

  /** TLS takes all bytes as they arrive. */
  override _read(): void {}

  override _writev(writes: { chunk: Buffer }[], done: () => void): void {
    const parts = writes.map(({ chunk }) => chunk);
    const write = (): void =>
      writeParts(this.carrier, [frameHead('client', totalBytes(parts)), ...parts], () => done());
    if (this.#frames === undefined) this.once('open', write);
    else write();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#cancelDeadline();
    this.carrier.destroy();
    done(error);
  }

  /** Payloads are not copied, so the buffer cannot be used again while one of them is queued. */
  #room(): Uint8Array {
    if (this.readableLength > 0) this.#buffer = Buffer.allocUnsafeSlow(limits.tunnelBufferBytes);
    return this.#frames === undefined ? this.#response.room : this.#buffer;
  }

  #take(length: number): boolean {
    if (this.#frames !== undefined) {
      if (!this.carrier.destroyed && this.#frames.take(this.#buffer.subarray(0, length)) === 'over')
        this.carrier.destroy();
      return true;
    }
    const progress = this.#response.take(length);
    if (progress.kind === 'wrong') this.#end(progress.reason);
    else if (progress.kind === 'answer') this.#open(progress.answer);
    return true;
  }

  #open(answer: Answer): void {
    if (answer.status !== 101 || answer.headers['sec-websocket-accept'] !== acceptOf(this.#key)) {
      this.destroy(new TunnelError(refusalText(answer), answer.status));
      return;
    }
    this.#cancelDeadline();
    this.#frames = new FrameReader('client', this.carrier, (payload) => this.push(payload));
    this.emit('open');
  }

  #end(reason: string): void {
    if (this.#frames === undefined) this.destroy(new TunnelError(silenceText(reason)));
    else this.push(null);
  }
}

function connectTo({ protocol, hostname, port }: URL, onread: OnReadOpts): Socket {
  const host = hostname.replace(/^\[|\]$/g, '');
  const options = { host, port: Number(port || (protocol === 'https:' ? 443 : 80)), onread };
  // An empty list of roots avoids loading those that Node.js bundles.
  outerContext ??= createSecureContext({ ca: [] });
  const tls: ConnectionOptions = {
    secureContext: outerContext,
    rejectUnauthorized: false,
    ALPNProtocols: ['http/1.1'],
  };
  const socket: Socket =
    protocol === 'https:'
      ? connectTls({ ...options, ...tls, ...(isIP(host) === 0 && { servername: host }) })
      : connect(options);
  return socket.setNoDelay(true).once('connect', () => socket.setKeepAlive(true, generalLimits.keepAliveProbeMs));
}

function readInto({ buffer, callback }: OnReadOpts, bytes: Buffer, socket: Socket): void {
  for (let at = 0; at < bytes.length && !socket.destroyed; ) {
    const room = typeof buffer === 'function' ? buffer() : buffer;
    const length = bytes.copy(room, 0, at);
    at += length;
    callback(length, room);
  }
}

export function silenceText(reason: string): string {
  return `is not responding (${reason}). Check its address, the network, and that the cluster is running`;
}

function refusalText({ status, headers }: Answer): string {
  const name = headers[refusalHeader] ?? '';
  if (Object.hasOwn(tunnelRefusals, name)) return tunnelRefusals[name as TunnelRefusal].text;
  if (status >= 500) return silenceText(`its proxy reports HTTP status ${status}`);
  return `responds with HTTP status ${status} instead of a tunnel. Check the address, that the gateway runs this version, and that no login page of a proxy or network is in the way`;
}
