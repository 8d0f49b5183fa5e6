// One request of the HTTP pipeline on a Node socket. It bypasses Hono, because signatures need the target and the headers
// exactly as they were sent.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { Canceller } from '../../async/canceller.ts';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { emptyBytes, totalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { HttpTransport } from '../../http/pipeline.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { HttpPeer } from '../../http/service.ts';
import { askForBody, timeOutOnlySilentPeer } from '../../platform/http-server.ts';
import { countSocketBuffer } from '../../platform/memory/garbage.ts';
import { connectionOf } from '../../platform/tls/shared-port.ts';

export class SocketTransport implements HttpTransport {
  readonly method: string;
  readonly target: string;
  readonly headers = new Map<string, string>();
  readonly peer: HttpPeer;
  readonly body: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
  status = 0;
  bytesIn = 0;
  bytesOut = 0;
  readonly #outgoing: ServerResponse;
  #isReading = false;
  #isClosed = false;
  #wake: (() => void) | undefined;

  constructor(incoming: IncomingMessage, outgoing: ServerResponse) {
    const { rawHeaders, socket, httpVersion } = incoming;
    const { address, protocol, prove } = connectionOf(socket);
    this.method = incoming.method ?? '';
    this.target = incoming.url ?? '';
    this.peer = { address, protocol, prove, httpVersion, localPort: socket.localPort ?? 0 };
    this.#outgoing = outgoing;
    this.body = this.#read(incoming);
    for (let at = 0; at < rawHeaders.length; at += 2) {
      const name = rawHeaders[at]?.toLowerCase() ?? '';
      const value = rawHeaders[at + 1] ?? '';
      const earlier = this.headers.get(name);
      this.headers.set(name, earlier === undefined ? value : `${earlier},${value}`);
    }
    const disconnect = new Canceller();
    this.signal = disconnect.signal;
    outgoing.on('close', () => {
      this.#isClosed = true;
      if (!outgoing.writableFinished) disconnect.abort(disconnectedError());
      this.#wake?.();
    });
    timeOutOnlySilentPeer(outgoing, () => this.#isReading);
  }

  async send({ status, headers = {}, body = '' }: HttpReply): Promise<void> {
    const outgoing = this.#outgoing;
    if (outgoing.headersSent) return void outgoing.destroy();
    this.status = status;
    if (outgoing.destroyed) return;
    const head: string[] = [];
    for (const name in headers) {
      const value = headers[name];
      if (value !== undefined) head.push(name === 'etag' ? 'ETag' : name, value);
    }
    if (typeof body === 'string') {
      const bytes = body === '' ? emptyBytes : Buffer.from(body);
      if (status !== 204 && status !== 304 && headers['content-length'] === undefined)
        head.push('content-length', String(bytes.length));
      this.bytesOut = this.method === 'HEAD' ? 0 : bytes.length;
      outgoing.writeHead(status, head).end(body === '' ? undefined : bytes);
    } else {
      await this.#stream(head, this.method === 'HEAD' ? [] : body, Number(headers['content-length']));
    }
    // The request keeps its slot until a slow client has received the last byte.
    while (!this.#isClosed && !outgoing.writableFinished) await this.#drainOrClose();
  }

  /** The headers are sent with the first piece, so that an earlier error can still become an error response. */
  async #stream(head: string[], body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>, length: number): Promise<void> {
    const outgoing = this.#outgoing;
    for await (const part of body) {
      if (this.#isClosed) throw disconnectedError();
      this.bytesOut += part.length;
      const onSent = (): void => chunkBuffers.sent(part);
      if (!outgoing.headersSent) {
        outgoing.writeHead(this.status, head);
        if (part.length === length) return void outgoing.end(part, onSent);
        outgoing.on('drain', () => this.#wake?.());
      }
      if (!outgoing.write(part, onSent)) await this.#drainOrClose();
    }
    if (!outgoing.headersSent) outgoing.writeHead(this.status, head);
    outgoing.end();
  }

  /** Resolves when the socket has drained or the response has closed. */
  #drainOrClose(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  async *#read(incoming: IncomingMessage): AsyncGenerator<Uint8Array, void, undefined> {
    askForBody(this.#outgoing);
    // A small body has already arrived with the headers. From Node.js 26 on, each `read()` returns only one piece of it.
    if (incoming.complete && incoming.readableLength > 0) {
      const arrived: Uint8Array[] = [];
      for (let part = incoming.read(); part !== null; part = incoming.read()) arrived.push(part);
      this.bytesIn += totalBytes(arrived);
      return yield* arrived;
    }
    try {
      this.#isReading = true;
      for await (const part of incoming.iterator({ destroyOnReturn: false }) as AsyncIterable<Uint8Array>) {
        this.#isReading = false;
        this.bytesIn += part.length;
        countSocketBuffer(part);
        yield part;
        this.#isReading = true;
      }
    } catch (cause) {
      throw disconnectedError(cause);
    } finally {
      this.#isReading = false;
    }
  }
}

function disconnectedError(cause?: unknown): OffshoreError {
  return new OffshoreError('aborted', { reason: 'the peer closed the connection' }, { cause });
}
