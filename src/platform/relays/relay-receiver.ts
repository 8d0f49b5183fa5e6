// The receiving side of a relay connection. This seeder dials it, because only an outgoing socket can read into
// supplied buffers. Each chunk is received into a pooled buffer, from which it is hashed and written to disk. A protocol
// error closes the connection, and the coordinator falls back to HTTP. A chunk is acknowledged only once it is stored.

import { connect, type Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { DecodeError } from '../../base/codec.ts';
import { messageOf } from '../../base/errors.ts';
import { KiB, limits } from '../../base/limits.ts';
import { headerNames } from '../../protocol/headers.ts';
import {
  decodeRelayHead,
  encodeRelayResponse,
  type RelayResponse,
  type RelayHead,
  relayHeadLength,
  relayProtocol,
} from '../../protocol/relay-frame.ts';
import { routes } from '../../protocol/routes.ts';
import type { BufferPool, BorrowedBuffer } from './buffer-pool.ts';
import type { HttpNode } from '../http-connection.ts';

export interface RelayReceiverOptions {
  readonly node: HttpNode;
  /** The token from the coordinator's invitation. */
  readonly token: string;
  /** This seeder's ticket, for a connection without TLS in a closed cluster. */
  readonly ticket?: string | undefined;
  /** An authenticated connection to the coordinator. Without it, the receiver connects without TLS. */
  readonly tlsSocket?: Socket;
}

export interface RelayReceiverDeps {
  readonly clock: Clock;
  readonly buffers: BufferPool;
  /**
   * Stores the chunk durably, or returns an error response; never rejects. The body is valid only until this settles.
   */
  readonly store: (head: RelayHead, body: Uint8Array) => Promise<Omit<RelayResponse, 'request'>>;
  /** Called once. `reason` describes the protocol error, if there was one. */
  readonly onClose: (reason: string | undefined) => void;
}

type State =
  | { readonly kind: 'greeting'; at: number }
  | { readonly kind: 'head'; at: number }
  | { readonly kind: 'waiting'; readonly head: RelayHead }
  | {
      readonly kind: 'body';
      readonly head: RelayHead;
      readonly lease: BorrowedBuffer;
      readonly startedMs: number;
      at: number;
    };

const greetingEnd = '\r\n\r\n';

export class RelayReceiver {
  readonly #deps: RelayReceiverDeps;
  readonly #borrower: string;
  readonly #socket: Socket;
  /** Receives the greeting, frame heads, and the first bytes of a body that had to wait for a buffer. */
  readonly #scratch = Buffer.allocUnsafeSlow(4 * KiB);
  readonly #inFlight = new Set<Promise<void>>();
  #state: State = { kind: 'greeting', at: 0 };
  #stopWaiting: () => void = () => undefined;
  #stopWatching: () => void = () => undefined;
  #reason: string | undefined;

  constructor({ node, token, ticket, tlsSocket }: RelayReceiverOptions, deps: RelayReceiverDeps) {
    this.#deps = deps;
    this.#borrower = node.url;
    this.#socket =
      tlsSocket?.on('data', (bytes) => this.#copy(bytes)) ??
      connect({
        host: node.host,
        port: node.port,
        onread: { buffer: () => this.#nextBuffer(), callback: (length, into) => this.#consume(length, into) },
      });
    this.#socket.setNoDelay(true).setKeepAlive(true, limits.keepAliveProbeMs);
    const host = node.host.includes(':') ? `[${node.host}]` : node.host;
    const lines = [
      `GET ${routes.relays.pattern} HTTP/1.1`,
      `host: ${host}:${node.port}`,
      'connection: Upgrade',
      `upgrade: ${relayProtocol}`,
      `${headerNames.relays}: ${token}`,
      `${headerNames.midstates}: accepted`,
      ...(ticket === undefined ? [] : [`${headerNames.ticket}: ${ticket}`]),
    ];
    this.#socket.write(`${lines.join('\r\n')}${greetingEnd}`);
    this.#socket.on('error', () => this.#socket.destroy());
    this.#socket.on('end', () => this.#socket.destroy());
    this.#socket.on('close', () => this.#handleClose());
    this.#socket.setTimeout(limits.relayIdleMsMax, () => {
      if (this.#inFlight.size === 0) this.#socket.destroy();
    });
  }

  /** Stops reading, responds to the frames that were received completely, and closes the connection. */
  async close(): Promise<void> {
    this.#stopWaiting();
    this.#socket.pause();
    await Promise.all(this.#inFlight);
    if (this.#state.kind === 'greeting') this.#socket.destroy();
    else this.#socket.destroySoon();
  }

  /**
   * The buffer for the next read. Node requests it right after each read, even when reading pauses, so a pooled buffer
   * may become available before the bytes arrive.
   */
  #nextBuffer(): Uint8Array {
    const state = this.#state;
    switch (state.kind) {
      case 'greeting':
        return this.#scratch.subarray(state.at);
      case 'head':
        return this.#scratch.subarray(state.at, relayHeadLength(this.#scratch.subarray(0, state.at)));
      case 'waiting':
        return this.#scratch.subarray(0, Math.min(this.#scratch.length, state.head.bodyBytes));
      case 'body':
        return state.lease.bytes.subarray(state.at, state.head.bodyBytes);
    }
  }

  /** A TLS socket cannot use `onread`: after a pause, it still delivers the records that it has already received. */
  #copy(bytes: Buffer): void {
    for (let at = 0; at < bytes.length && !this.#socket.destroyed; ) {
      const into = this.#nextBuffer();
      const length = bytes.copy(into, 0, at);
      at += length;
      if (this.#consume(length, into)) continue;
      this.#socket.pause().unshift(bytes.subarray(at));
      return;
    }
  }

  /** Returning false pauses reading. */
  #consume(length: number, into: Uint8Array): boolean {
    const state = this.#state;
    switch (state.kind) {
      case 'greeting':
        return this.#consumeGreeting(state, length);
      case 'head':
        return this.#consumeHead(state, length);
      case 'waiting':
        return false;
      case 'body':
        return this.#consumeBody(state, length, into);
    }
  }

  #consumeGreeting(state: Extract<State, { kind: 'greeting' }>, length: number): boolean {
    state.at += length;
    const text = this.#scratch.toString('latin1', 0, state.at);
    const end = text.indexOf(greetingEnd);
    if (end < 0) return state.at < this.#scratch.length || this.#refuse('the upgrade response is too long');
    // No frame may arrive before this seeder has reported that it is ready.
    if (!text.startsWith('HTTP/1.1 101 ') || end + greetingEnd.length !== text.length) return this.#refuse(undefined);
    this.#state = { kind: 'head', at: 0 };
    this.#socket.write(encodeRelayResponse({ request: 0, status: 200, body: new Uint8Array(0) }));
    return true;
  }

  #consumeHead(state: Extract<State, { kind: 'head' }>, length: number): boolean {
    state.at += length;
    const bytes = this.#scratch.subarray(0, state.at);
    if (state.at < relayHeadLength(bytes)) return true;
    let head: RelayHead;
    try {
      head = decodeRelayHead(bytes);
    } catch (error) {
      if (error instanceof DecodeError) return this.#refuse(messageOf(error));
      throw error;
    }
    this.#state = { kind: 'waiting', head };
    let reading: 'continues' | 'pauses' = 'continues';
    this.#stopWaiting = this.#deps.buffers.acquire(this.#borrower, (lease) => {
      this.#state = { kind: 'body', head, lease, startedMs: this.#deps.clock.monotonicMs(), at: 0 };
      this.#watch(0);
      if (reading === 'pauses') this.#socket.resume();
    });
    reading = this.#isWaiting() ? 'pauses' : 'continues';
    return reading === 'continues';
  }

  #isWaiting(): boolean {
    return this.#state.kind === 'waiting';
  }

  #consumeBody(state: Extract<State, { kind: 'body' }>, length: number, into: Uint8Array): boolean {
    const { head, lease } = state;
    if (into.buffer === this.#scratch.buffer) lease.bytes.set(into.subarray(0, length), state.at);
    state.at += length;
    if (state.at < head.bodyBytes) {
      const isSlow = this.#deps.clock.monotonicMs() - state.startedMs > limits.relayBufferMsMax;
      if (isSlow && lease.isPooled) lease.moveOut(state.at, head.bodyBytes);
      return true;
    }
    this.#stopWatching();
    this.#state = { kind: 'head', at: 0 };
    const storing = this.#store(head, lease).finally(() => this.#inFlight.delete(storing));
    this.#inFlight.add(storing);
    return true;
  }

  async #store(head: RelayHead, lease: BorrowedBuffer): Promise<void> {
    const response = await this.#deps.store(head, lease.bytes.subarray(0, head.bodyBytes));
    lease.release();
    if (!this.#socket.destroyed) this.#socket.write(encodeRelayResponse({ request: head.request, ...response }));
  }

  /** Closes the connection if a body stalls. */
  #watch(seenAt: number): void {
    this.#stopWatching = this.#deps.clock.schedule(limits.relayStillMsMax, () => {
      if (this.#state.kind !== 'body') return;
      if (this.#state.at === seenAt) this.#refuse('the sender stalled in the middle of a frame');
      else this.#watch(this.#state.at);
    });
  }

  #refuse(reason: string | undefined): false {
    this.#reason = reason;
    this.#socket.destroy();
    return false;
  }

  /** The buffer can be released only now, when the kernel no longer writes into it. */
  #handleClose(): void {
    this.#stopWaiting();
    this.#stopWatching();
    if (this.#state.kind === 'body') this.#state.lease.release();
    this.#state = { kind: 'head', at: 0 };
    this.#deps.onClose(this.#reason);
  }
}
