// One connection to a node, one message after the other. What comes is read by the kernel into the places that `AnswerReader` names, without a
// parser in between (docs/decisions/0003). A busy connection switches to frames where the node offers them. Any failure ends it: nobody knows what the peer has got.

import { connect, type Socket } from 'node:net';
import type { Progress } from '../async/progress.ts';
import { totalBytes } from '../base/bytes.ts';
import type { Clock } from '../base/clock.ts';
import { messageOf, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { headerNames } from '../protocol/headers.ts';
import type { Answer, Headers, Message } from '../protocol/send.ts';
import { callsProtocol, encodeRequest } from '../protocol/call-frame.ts';
import { pagesProtocol } from '../protocol/page-frame.ts';
import { receiptHeader } from '../protocol/receipts.ts';
import { routes } from '../protocol/routes.ts';
import { FrameResponseReader } from './calls/frame-response.ts';
import { SocketPageConnection } from './calls/socket-page-connection.ts';
import { writeParts, writeSliced } from './calls/write-parts.ts';
import { AnswerReader, type WholeAnswer } from './http-answer.ts';
import type { PeerCertificate } from '../security/peers.ts';
import type { Dial } from './tls/dial.ts';

export interface HttpNode {
  /** As the messages name it. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

/** For connections over TLS. */
export interface Secured {
  readonly dial: Dial;
  /** Asked before each message is written. Answers the headers that this peer may get, or throws. */
  readonly admit: (peer: PeerCertificate | undefined, message: Message) => Headers | Promise<Headers>;
}

export interface ConnectionDeps {
  readonly clock: Clock;
  readonly secured?: Secured | undefined;
}

/** Called once for a message: with its answer, or else with the error. */
export type Settle = (answer: Answer | undefined, error?: unknown) => void;

export class HttpConnection {
  readonly #node: HttpNode;
  readonly #clock: Clock;
  readonly #socket: Socket;
  readonly #http = new AnswerReader();
  /** Set once the connection carries frames. */
  #frames: FrameResponseReader | undefined;
  /** Set once the connection carries page frames, and no more messages. */
  #line: SocketPageConnection | undefined;
  #wantsLine = false;
  /** Responses that offered frames; negative once the node has refused the switch. */
  #offers = 0;
  /** It waits for the switch to frames. */
  #next: Message | undefined;
  #admit: ((message: Message) => Headers | Promise<Headers>) | undefined;
  #pending: Settle | undefined;
  /** Of the pending message. */
  #progress: Progress | undefined;
  /** Long messages that the kernel has not taken yet. */
  #unsent = 0;
  /** The pending message was written. Before that, bytes of the peer are no answer to it: the peer is not judged yet. */
  #isAsked = false;

  /** `onClose` is called once, whoever closed it. */
  constructor(node: HttpNode, { clock, secured, onClose }: ConnectionDeps & { readonly onClose: () => void }) {
    this.#node = node;
    this.#clock = clock;
    const options = {
      host: node.host, port: node.port, noDelay: true, keepAlive: true, keepAliveInitialDelay: limits.keepAliveProbeMs,
      onread: { buffer: () => (this.#line ?? this.#frames ?? this.#http).room, callback: (length: number) => this.#take(length) },
    };
    const dialled = secured?.dial(options);
    this.#socket = dialled?.socket ?? connect(options);
    this.#admit = secured && (async (first) => {
      const peer = await dialled?.peer;
      this.#noteHandshakeStep();
      this.#admit = (message) => secured.admit(peer, message);
      return this.#admit(first);
    });
    const cancel = clock.schedule(limits.connectTimeoutMs, () => this.#fail('unreachable', `no connection within ${limits.connectTimeoutMs} ms`));
    this.#socket.once('connect', () => {
      cancel();
      this.#noteHandshakeStep();
    });
    this.#socket.on('error', (error) => this.#fail('unreachable', reasonOf(error), error));
    this.#socket.on('end', () => this.#end());
    this.#socket.on('close', () => {
      cancel();
      this.#fail('unreachable', 'connection closed before the response was complete');
      onClose();
    });
    // How long an answer may take is for the message to say.
    this.#socket.setTimeout(limits.clientKeepAliveMs, () => { if (this.#pending === undefined) this.#socket.destroy(); });
  }

  /** It takes another message. */
  get isUsable(): boolean {
    return !this.#socket.destroyed && this.#pending === undefined && this.#unsent === 0 && this.#line === undefined;
  }

  /** Fails with `unreachable`, `bad-answer`, and `bad-request` for what HTTP cannot carry. */
  exchange(message: Message, progress: Progress, settle: Settle): void {
    this.#pending = settle;
    this.#progress = progress;
    this.#wantsLine = asksForLine(message);
    this.#socket.ref();
    const send = (credential: Headers | undefined): void => {
      const headers = totalBytes(message.body) < limits.receiptBodyBytesMin ? credential : { ...credential, [receiptHeader]: '1' };
      this.#send(headers === undefined ? message : { to: message.to, method: message.method, path: message.path, headers: { ...message.headers, ...headers }, body: message.body });
    };
    try {
      const headers = this.#admit?.(message);
      if (headers instanceof Promise) headers.then(send).catch((error: unknown) => this.#abort(error));
      else send(headers);
    } catch (error) {
      this.#abort(error);
    }
  }

  #send(message: Message): void {
    if (this.#socket.destroyed) return;
    if (this.#frames === undefined && this.#offers >= limits.framesAfterRequests) {
      this.#next = message;
      return this.#sendByHttp({ to: message.to, method: 'GET', path: routes.calls.pattern, headers: { connection: 'Upgrade', upgrade: callsProtocol }, body: [] });
    }
    if (this.#frames === undefined) return this.#sendByHttp(message);
    if (message.path.length > limits.headersBytesMax - limits.frameHeadersBytesMax) return this.#fail('bad-request', 'the path is too long');
    this.#write(encodeRequest(message));
  }

  #sendByHttp(message: Message): void {
    const head = headOf(message, this.#node);
    if (head === undefined) return this.#fail('bad-request', 'invalid character in the path or a header');
    this.#http.expect(message.method);
    this.#write([head, ...message.body.filter((part) => part.length > 0)]);
  }

  close(): void {
    this.#socket.destroy();
  }

  #write(parts: readonly Uint8Array[]): void {
    this.#isAsked = true;
    // TLS reports a write only at the end of the turn, and a quick response can come before that.
    if (totalBytes(parts) <= limits.socketBufferBytes) return writeParts(this.#socket, parts);
    this.#unsent += 1;
    writeSliced(this.#socket, parts, () => { this.#unsent -= 1; });
  }

  #take(length: number): boolean {
    if (this.#line !== undefined) {
      this.#line.take(length);
      return true;
    }
    const reader = this.#frames ?? this.#http;
    // Bytes that nobody asked for end it as well.
    const progress = !this.#isAsked ? { kind: 'wrong', reason: 'unsolicited response' } as const : reader.take(length);
    if (progress.kind === 'wrong') this.#fail('bad-answer', progress.reason);
    else if (progress.kind === 'answer') this.#answer(progress);
    else this.#progress?.add(progress.receipt?.bytes ?? length, this.#clock.monotonicMs(), progress.receipt?.leg);
    return true;
  }

  /** A quick step is not progress: the kernel of a node that hangs still accepts connections. */
  #noteHandshakeStep(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - (this.#progress?.lastMs ?? nowMs) >= limits.slowHandshakeStepMs) this.#progress?.add(0, nowMs);
  }

  #answer({ answer, connection }: WholeAnswer): void {
    const [pending, next] = [this.#pending, this.#next];
    this.#isAsked = false;
    if (next !== undefined) {
      this.#next = undefined;
      this.#noteHandshakeStep();
      if (answer.status === 101) this.#frames = new FrameResponseReader(this.#http.buffer);
      else this.#offers = Number.NEGATIVE_INFINITY;
      return connection === 'ends' ? this.#fail('unreachable', 'connection closed during the protocol upgrade') : this.#send(next);
    }
    if (answer.headers[headerNames.frames] === callsProtocol) this.#offers += 1;
    this.#pending = undefined;
    // An answer that came before the whole message had left refuses it: the rest would be taken for the next one.
    if (connection === 'ends' || this.#unsent > 0) this.#socket.destroy();
    // What is kept for later must not keep the process.
    else this.#socket.unref();
    if (this.#wantsLine && answer.status === 101) this.#line = new SocketPageConnection(this.#socket, this.#clock);
    pending?.(this.#line === undefined ? answer : { ...answer, line: this.#line });
  }

  #end(): void {
    const progress = this.#isAsked && this.#frames === undefined ? this.#http.end() : undefined;
    if (progress?.kind === 'answer') this.#answer(progress);
    this.#socket.destroy();
  }

  #fail(code: 'unreachable' | 'bad-answer' | 'bad-request', reason: string, cause?: unknown): void {
    this.#abort(new OffshoreError(code, { node: this.#node.url, reason }, { cause }));
  }

  #abort(error: unknown): void {
    const pending = this.#pending;
    this.#pending = undefined;
    this.#isAsked = false;
    this.#socket.destroy();
    pending?.(undefined, error);
  }
}

/** Such a message needs a new connection, which still speaks HTTP. */
export function asksForLine({ headers }: Message): boolean {
  return headers['upgrade'] === pagesProtocol;
}

/** Undefined when something in it would end a line, or a word of the first one, too early. */
function headOf({ method, path, headers, body }: Message, { host, port }: HttpNode): Uint8Array | undefined {
  const hasBody = body.length > 0 || method === 'PUT' || method === 'POST';
  const lines = Object.entries({ host: `${host.includes(':') ? `[${host}]` : host}:${port}`, ...headers, ...(hasBody ? { [headerNames.contentLength]: String(totalBytes(body)) } : {}) });
  const isSafe = /^[\x21-\xff]+$/.test(path) && lines.every(([name, value]) => /^[\w-]+$/.test(name) && /^[\t\x20-\x7e\x80-\xff]*$/.test(value));
  return isSafe ? Buffer.from(`${method} ${path} HTTP/1.1\r\n${lines.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`, 'latin1') : undefined;
}

/** `ECONNREFUSED` says more than a message that repeats address and port. */
function reasonOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : messageOf(error);
}
