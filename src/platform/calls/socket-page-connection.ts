// The client side of a connection for page frames. A program blocks on each request, so this runs as little code as
// possible: one timer serves all requests. Any failure closes the connection.

import type { Socket } from 'node:net';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import {
  encodePagesRequest,
  type PageConnection,
  pagesHeadBytes,
  type PagesRequest,
  parsePages,
} from '../../protocol/page-frame.ts';

interface PendingRead {
  readonly bytes: number;
  dueMs: number;
  readonly resolve: (pages: Uint8Array | undefined) => void;
  readonly reject: (error: OffshoreError) => void;
}

export class SocketPageConnection implements PageConnection {
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #buffer = Buffer.allocUnsafeSlow(pagesHeadBytes + limits.blockBytes);
  #filled = 0;
  #pending: PendingRead | undefined;
  /** The timer also keeps the process alive during a request, which the socket does not. */
  #cancelTimer: CancelTimer | undefined;

  constructor(socket: Socket, clock: Clock) {
    this.#socket = socket;
    this.#clock = clock;
    socket.on('close', () => this.#fail('unreachable'));
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** The buffer for the next read. */
  get room(): Uint8Array {
    return this.#filled === 0 ? this.#buffer : this.#buffer.subarray(this.#filled);
  }

  read(request: PagesRequest): Promise<Uint8Array | undefined> {
    return new Promise((resolve, reject) => {
      const dueMs = this.#clock.monotonicMs() + limits.pageReadTimeoutMs;
      this.#pending = { bytes: request.end - request.start, dueMs, resolve, reject };
      this.#cancelTimer ??= this.#clock.schedule(limits.pageReadTimeoutMs, () => this.#checkDeadline());
      this.#socket.write(encodePagesRequest(request));
    });
  }

  /** Processes `length` bytes that were read into `room`. */
  take(length: number): void {
    const pending = this.#pending;
    this.#filled += length;
    const pages = pending === undefined ? 'wrong' : parsePages(this.#buffer, this.#filled);
    if (pages === 'incomplete') {
      if (pending !== undefined) pending.dueMs += (length * second) / limits.pageBytesPerSecondMin;
      return;
    }
    this.#filled = 0;
    if (pages === 'wrong' || (pages.length > 0 && pages.length !== pending?.bytes)) {
      this.#fail('bad-answer');
      return;
    }
    this.#pending = undefined;
    pending?.resolve(pages.length === 0 ? undefined : pages);
  }

  #checkDeadline(): void {
    this.#cancelTimer = undefined;
    if (this.#pending === undefined) return;
    const remainingMs = this.#pending.dueMs - this.#clock.monotonicMs();
    if (remainingMs <= 0) this.#fail('timeout');
    else this.#cancelTimer = this.#clock.schedule(remainingMs, () => this.#checkDeadline());
  }

  #fail(code: 'unreachable' | 'timeout' | 'bad-answer'): void {
    this.#socket.destroy();
    this.#cancelTimer?.();
    this.#pending?.reject(new OffshoreError(code));
    this.#pending = undefined;
  }
}
