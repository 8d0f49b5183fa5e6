// The sending side of a relay connection, from a coordinator to the seeder that dialled it. Frames are pipelined. Any
// failure closes the connection and fails every pending frame, because it is unknown what the seeder has received.

import type { Socket } from 'node:net';
import { onAbort, toAbortError } from '../../async/abort.ts';
import { concatBytes, emptyBytes, totalBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { headerNames, jsonType } from '../../protocol/headers.ts';
import {
  decodeRelayResponse,
  encodeRelayHead,
  type RelayResponse,
  type RelayHead,
} from '../../protocol/relay-frame.ts';
import type { Answer } from '../../protocol/send.ts';

interface Pending {
  readonly resolve: (response: Answer) => void;
  readonly reject: (error: OffshoreError) => void;
}

export interface RelaySenderOptions {
  readonly clock: Clock;
  /** False for a seeder of an earlier release. */
  readonly acceptsMidstates: boolean;
  /** The seeder is ready for frames. */
  readonly onReady: () => void;
  /** Called once. */
  readonly onClose: () => void;
}

export class RelaySender {
  /** The peer's address, for error messages. */
  readonly #to: string;
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #acceptsMidstates: boolean;
  readonly #onReady: () => void;
  readonly #pending = new Map<number, Pending>();
  /** The start of an incomplete response. */
  #partialResponse: Uint8Array = emptyBytes;
  #requests = 0;

  constructor(to: string, socket: Socket, { clock, acceptsMidstates, onReady, onClose }: RelaySenderOptions) {
    this.#acceptsMidstates = acceptsMidstates;
    this.#to = to;
    this.#socket = socket;
    this.#clock = clock;
    this.#onReady = onReady;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, limits.keepAliveProbeMs);
    socket.on('data', (bytes) => this.#receive(bytes));
    socket.on('error', () => socket.destroy());
    socket.on('end', () => socket.destroy());
    socket.on('close', () => {
      this.#fail('unreachable');
      onClose();
    });
  }

  /**
   * Throws `unreachable` if the connection closed, `timeout` if the seeder hangs, and `aborted`. An error response is
   * returned, not thrown.
   */
  async send(
    frame: Omit<RelayHead, 'request' | 'bodyBytes'>,
    body: readonly Uint8Array[],
    signal: AbortSignal,
  ): Promise<Answer> {
    if (this.#socket.destroyed) throw new OffshoreError('unreachable', { node: this.#to });
    this.#requests = (this.#requests % 0xffff_ffff) + 1;
    const request = this.#requests;
    const midstates = this.#acceptsMidstates ? frame.midstates : undefined;
    const cancel = this.#clock.schedule(limits.requestTimeoutMs, () => this.#fail('timeout'));
    let unsubscribe = (): void => undefined;
    try {
      return await new Promise<Answer>((resolve, reject) => {
        this.#pending.set(request, { resolve, reject });
        unsubscribe = onAbort(signal, () => reject(toAbortError(signal)));
        this.#socket.cork();
        this.#socket.write(encodeRelayHead({ ...frame, midstates, request, bodyBytes: totalBytes(body) }));
        for (const part of body) this.#socket.write(part);
        this.#socket.uncork();
      });
    } finally {
      cancel();
      unsubscribe();
      this.#pending.delete(request);
    }
  }

  get isEncrypted(): boolean {
    return 'encrypted' in this.#socket;
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(bytes: Uint8Array): void {
    this.#partialResponse = this.#partialResponse.length === 0 ? bytes : concatBytes([this.#partialResponse, bytes]);
    try {
      for (
        let found = decodeRelayResponse(this.#partialResponse);
        found !== undefined;
        found = decodeRelayResponse(this.#partialResponse)
      ) {
        this.#partialResponse = this.#partialResponse.subarray(found.end);
        this.#handleResponse(found.response);
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#fail('unreachable');
    }
  }

  /** A response to an aborted frame is ignored. */
  #handleResponse({ request, status, body }: RelayResponse): void {
    if (request === 0) this.#onReady();
    else
      this.#pending.get(request)?.resolve({ status, headers: { [headerNames.contentType]: jsonType }, body: [body] });
  }

  #fail(code: 'unreachable' | 'timeout'): void {
    this.#socket.destroy();
    for (const { reject } of this.#pending.values()) reject(new OffshoreError(code, { node: this.#to }));
    this.#pending.clear();
  }
}
