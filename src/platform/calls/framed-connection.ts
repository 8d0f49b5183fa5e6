// The server side of a connection that carries requests as frames, one at a time. As with HTTP, a request is handled
// when its head has arrived, and its body is read only once the handler has admitted it.

import type { Socket } from 'node:net';
import { Canceller } from '../../async/canceller.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { encodeResponse, framePrefixBytes, parseRequestHead, type RequestHead } from '../../protocol/call-frame.ts';
import type { Answer } from '../../protocol/send.ts';
import { countSocketBuffer } from '../memory/garbage.ts';
import { readAvailable } from './read-available.ts';
import { maybeReadBorrowed } from './read-borrowed.ts';
import { writeSliced } from './write-parts.ts';

export interface FramedRequest extends RequestHead {
  readonly socket: Socket;
  readonly bodyBytes: number;
  /** Set for a call from this process. */
  readonly local?: { readonly isHashed: boolean };
  /** Aborts when the peer disconnects. */
  readonly signal: AbortSignal;
  /** The response status, once there is a response. */
  status: number | undefined;
  /** `into` must be `bodyBytes` long. Throws `aborted`. */
  readBody(into?: Uint8Array): Promise<Uint8Array>;
  /** Resolves when the kernel has accepted the response, or when the peer disconnects. Later calls are ignored. */
  respond(response: Answer): Promise<void>;
}

export interface FramedConnectionDeps {
  readonly handle: (request: FramedRequest) => void;
  readonly onIdle: (isIdle: boolean) => void;
}

interface ActiveRequest {
  readonly canceller: Canceller;
  /** The number of body bytes not yet read from the socket. */
  remainingBytes: number;
  body: { readonly bytes: Uint8Array; readonly done: (bytes: Uint8Array) => void } | undefined;
  fail: ((error: OffshoreError) => void) | undefined;
  response: 'none' | 'sending' | 'sent';
}

const emptyBuffer = Buffer.alloc(0);

export class FramedConnection {
  readonly #socket: Socket;
  readonly #deps: FramedConnectionDeps;
  /** Received, and not yet consumed. */
  #received: Buffer = emptyBuffer;
  #current: ActiveRequest | undefined;
  #isClosing = false;
  /** Cached, because a client's calls to one route have the same head. */
  #lastHead: { readonly text: string; readonly head: RequestHead | undefined } | undefined;

  constructor(socket: Socket, deps: FramedConnectionDeps) {
    this.#socket = socket;
    this.#deps = deps;
    socket.on('data', (part: Buffer) => {
      countSocketBuffer(part);
      this.#receive(part);
    });
    maybeReadBorrowed(socket, (part) => {
      this.#receive(part);
      if (this.#received.buffer === part.buffer) this.#received = Buffer.from(this.#received);
    });
    const destroy = (): void => void socket.destroy();
    socket.on('error', destroy).on('end', destroy);
    socket.on('close', () => {
      const error = new OffshoreError('aborted', { reason: 'connection closed by peer' });
      this.#current?.fail?.(error);
      this.#current?.canceller.abort(error);
    });
    // The timeout applies to a peer that is sending or receiving, not to a slow handler.
    socket.setTimeout(limits.serverKeepAliveMs).on('timeout', () => {
      const current = this.#current;
      if (current === undefined || current.body !== undefined || current.response !== 'none') destroy();
      else socket.setTimeout(limits.serverKeepAliveMs);
    });
    deps.onIdle(true);
  }

  /** Closes immediately when idle, and otherwise after the response. */
  close(): void {
    this.#isClosing = true;
    if (this.#current === undefined) this.#socket.destroy();
  }

  #receive(part: Buffer): void {
    this.#received = this.#received.length === 0 ? part : Buffer.concat([this.#received, part]);
    this.#advance();
  }

  #advance(): void {
    const current = this.#current;
    if (current === undefined) this.#begin();
    else this.#consumeBody(current);
  }

  /** The rest of a refused body is discarded. Its sender may have handed all of it to the kernel, and will then reuse the connection. */
  #consumeBody(current: ActiveRequest): void {
    const { body } = current;
    if (body !== undefined || current.response !== 'none') {
      const consumed = Math.min(current.remainingBytes, this.#received.length);
      if (body !== undefined) this.#received.copy(body.bytes, body.bytes.length - current.remainingBytes, 0, consumed);
      current.remainingBytes -= consumed;
      this.#received = consumed === this.#received.length ? emptyBuffer : this.#received.subarray(consumed);
      if (body !== undefined && current.remainingBytes > 0 && consumed >= limits.readAheadPartBytesMin)
        current.remainingBytes -= readAvailable(this.#socket, body.bytes.subarray(-current.remainingBytes));
      if (current.remainingBytes === 0) current.body = undefined;
      if (current.remainingBytes === 0) body?.done(body.bytes);
    }
    if (this.#received.length > limits.socketBufferBytes) this.#socket.pause();
    else if (this.#socket.isPaused()) this.#socket.resume();
    if (current.response === 'sent' && current.remainingBytes === 0) this.#finish();
  }

  #begin(): void {
    const received = this.#received;
    if (received.length < framePrefixBytes) return;
    const headEnd = framePrefixBytes + received.readUInt32BE(0);
    if (headEnd > limits.headersBytesMax) return void this.#socket.destroy();
    if (received.length < headEnd) return;
    const text = received.toString('utf8', framePrefixBytes, headEnd);
    if (this.#lastHead?.text !== text) this.#lastHead = { text, head: parseRequestHead(text) };
    const { head } = this.#lastHead;
    if (head === undefined) return void this.#socket.destroy();
    const bodyBytes = received.readUInt32BE(4);
    const canceller = new Canceller();
    const current: ActiveRequest = {
      canceller,
      remainingBytes: bodyBytes,
      body: undefined,
      fail: undefined,
      response: 'none',
    };
    this.#current = current;
    this.#received = received.subarray(headEnd);
    this.#deps.onIdle(false);
    const request: FramedRequest = {
      method: head.method,
      path: head.path,
      headers: head.headers,
      socket: this.#socket,
      bodyBytes,
      signal: canceller.signal,
      status: undefined,
      readBody: (into) => this.#readBody(current, into),
      respond: (response) => {
        request.status ??= response.status;
        return this.#respond(current, head.method === 'HEAD' ? { ...response, body: [] } : response);
      },
    };
    this.#deps.handle(request);
  }

  #readBody(current: ActiveRequest, into: Uint8Array | undefined): Promise<Uint8Array> {
    return new Promise((done, fail) => {
      if (current.canceller.signal.aborted) return fail(current.canceller.signal.reason);
      if (current.remainingBytes === 0) return done(emptyBytes);
      current.body = { bytes: into ?? Buffer.allocUnsafeSlow(current.remainingBytes), done };
      current.fail = fail;
      this.#advance();
    });
  }

  #respond(current: ActiveRequest, response: Answer): Promise<void> {
    const socket = this.#socket;
    if (current.response !== 'none' || socket.destroyed) return Promise.resolve();
    current.response = 'sending';
    current.body = undefined;
    this.#advance();
    return new Promise((resolve) => {
      writeSliced(socket, encodeResponse(response), () => {
        resolve();
        current.response = 'sent';
        if (this.#isClosing) socket.end();
        else this.#consumeBody(current);
      });
    });
  }

  #finish(): void {
    if (this.#isClosing) return void this.#socket.end();
    this.#current = undefined;
    this.#deps.onIdle(true);
    if (this.#socket.isPaused()) this.#socket.resume();
    if (!this.#socket.destroyed) this.#begin();
  }
}
