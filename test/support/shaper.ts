// A slow or distant link in user space: TCP proxies whose connections share one rate, one queue and one delay in each
// direction. It loses no packets, and the kernel's buffers in front of it hide megabytes from a sender.

import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export interface LinkShape {
  /** In each direction. */
  readonly bitsPerSecond: number;
  readonly roundTripMs: number;
  /** How long bytes wait behind others while the link is full; 50 by default. */
  readonly queueMs?: number;
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** One direction of one connection. `null` is the end of its bytes. */
interface Flow {
  readonly source: Socket;
  readonly target: Socket;
  readonly waiting: (Buffer | null)[];
  readonly openMs: number;
}

const tickMs = 2;
const waitingPartsMax = 8;
const unreadBytesMax = 1024 * 1024;

export class Shaper implements AsyncDisposable {
  /** May be replaced at any time. */
  shape: LinkShape;
  readonly #up = new Lane();
  readonly #down = new Lane();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #timer = setInterval(() => {
    this.#up.advance(this.shape);
    this.#down.advance(this.shape);
  }, tickMs);

  constructor(shape: LinkShape) {
    this.shape = shape;
  }

  /** The bytes that have entered the link; `up` is towards the targets. */
  get bytes(): { readonly up: number; readonly down: number } {
    return { up: this.#up.bytes, down: this.#down.bytes };
  }

  /** Forwards connections to `target` over the link. Returns the port that it listens on. */
  async forward(target: Endpoint, listen: Endpoint = { host: '127.0.0.1', port: 0 }): Promise<number> {
    const options = { noDelay: true, allowHalfOpen: true };
    const server = createServer(options, (near) => {
      const far = connect({ ...target, ...options });
      for (const socket of [near, far]) this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
      // TCP's handshake takes one round trip.
      const openMs = performance.now() + this.shape.roundTripMs;
      this.#up.add({ source: near, target: far, waiting: [], openMs });
      this.#down.add({ source: far, target: near, waiting: [], openMs });
    });
    this.#servers.push(server);
    await new Promise<void>((resolve, reject) => server.once('error', reject).listen(listen, resolve));
    return (server.address() as AddressInfo).port;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(this.#servers.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

class Lane {
  bytes = 0;
  /** Flows with waiting bytes, in the order of their turns. */
  readonly #ready = new Set<Flow>();
  readonly #inFlight: { readonly dueMs: number; readonly target: Socket; readonly part: Buffer | null }[] = [];
  /** When the queue will be empty. */
  #freeMs = 0;

  add(flow: Flow): void {
    const take = (part: Buffer | null): void => {
      if (flow.waiting.push(part) >= waitingPartsMax) flow.source.pause();
      this.#ready.add(flow);
    };
    const end = (): void => take(null);
    flow.source.on('data', take).on('end', end).on('error', end);
  }

  advance({ bitsPerSecond, roundTripMs, queueMs = 50 }: LinkShape): void {
    const nowMs = performance.now();
    const bytesPerMs = bitsPerSecond / 8000;
    const segmentBytes = Math.max(1460, Math.floor(bytesPerMs * tickMs));
    this.#freeMs = Math.max(this.#freeMs, nowMs);
    // A flow that is added again during the iteration gets another turn.
    for (const flow of this.#ready) {
      if (this.#freeMs - nowMs > queueMs) break;
      if (nowMs < flow.openMs || (flow.target.writable && flow.target.writableLength > unreadBytesMax)) continue;
      const part = nextSegment(flow, segmentBytes);
      this.#ready.delete(flow);
      if (flow.waiting.length > 0) this.#ready.add(flow);
      this.bytes += part?.length ?? 0;
      this.#freeMs += (part?.length ?? 0) / bytesPerMs;
      this.#inFlight.push({ dueMs: this.#freeMs + roundTripMs / 2, target: flow.target, part });
    }
    for (let next = this.#inFlight[0]; next !== undefined && next.dueMs <= nowMs; next = this.#inFlight[0]) {
      this.#inFlight.shift();
      if (next.part === null) next.target.end();
      else if (next.target.writable) next.target.write(next.part);
    }
  }
}

function nextSegment({ source, target, waiting }: Flow, bytes: number): Buffer | null {
  // As after a reset, nothing more is sent to a peer that is gone.
  if (target.destroyed) {
    source.destroy();
    waiting.length = 0;
  }
  const part = waiting.shift() ?? null;
  if (part !== null && part.length > bytes) waiting.unshift(part.subarray(bytes));
  if (waiting.length < waitingPartsMax) source.resume();
  return part?.subarray(0, bytes) ?? null;
}
