// Receives chunks that other seeders relay in frames. It connects to a coordinator that invited it, and applies the
// same rules as for an HTTP relay: a chunk is acknowledged only after it is hashed here and durable.

import { AssertionError } from '../../../base/assert.ts';
import { concatBytes, emptyBytes } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { ChunkHasher } from '../../../erasure/chunk-hasher.ts';
import { seederById } from '../../../model/layout.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import type { Metrics } from '../../../observe/metrics.ts';
import { BufferPool, type BufferPoolOptions } from '../../../platform/relays/buffer-pool.ts';
import type { HttpNode } from '../../../platform/http-connection.ts';
import { parseNodeUrl } from '../../../platform/http-send.ts';
import { RelayReceiver, type RelayReceiverOptions } from '../../../platform/relays/relay-receiver.ts';
import { toProblemAnswer } from '../../../protocol/problem.ts';
import type { RelayResponse, RelayHead } from '../../../protocol/relay-frame.ts';
import { storeRelayed } from '../api/chunks.ts';
import type { Station } from '../station.ts';
import type { Dialer } from '../../access/dialer.ts';

export interface RelayIntakeDeps {
  /** Throws `starting` until the store is open. */
  readonly station: () => Pick<Station, 'isOpen' | 'pace' | 'store' | 'coordinator' | 'layout'>;
  readonly hasher: ChunkHasher;
  /** Present if the seeder has a key. */
  readonly dialer?: Pick<Dialer, 'isPlainTo' | 'ticketTo' | 'connectToSeeder'> | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Metrics;
}

export class RelayIntake {
  /** Resolves when a failed assertion requires the process to exit. */
  readonly failed: Promise<Error>;
  readonly #deps: RelayIntakeDeps;
  readonly #buffers: BufferPool;
  readonly #receivers = new Set<RelayReceiver>();
  readonly #stopping = new AbortController();
  #connecting = 0;
  #fail: (error: Error) => void = () => undefined;

  constructor(options: BufferPoolOptions, deps: RelayIntakeDeps) {
    this.#deps = deps;
    this.#buffers = new BufferPool(options);
    this.failed = new Promise((resolve) => {
      this.#fail = resolve;
    });
  }

  /**
   * `text` is `SEEDER:TOKEN`, as sent by a coordinator. Only that seeder's address in the layout is dialed. The
   * coordinator closes an earlier connection only when the new one is ready, so a forged invitation cannot close
   * anything.
   */
  acceptInvitation(text: string): void {
    const [, id, token] = /^(\d{1,10}):([0-9a-f]{32})$/.exec(text) ?? [];
    const layout = this.#deps.station().layout.current();
    if (token === undefined || layout === undefined || this.#stopping.signal.aborted) return;
    const from = seederById(layout, Number(id) as SeederId);
    const node = from === undefined ? undefined : parseNodeUrl(from.url);
    if (from === undefined || node === undefined) return;
    if (this.#receivers.size + this.#connecting >= limits.relayConnectionsMax) return;
    this.#connecting += 1;
    void this.#authenticate(node)
      .then(
        (access) => this.#receive(from.name, { node, token, ...access }),
        // Without a connection, the coordinator keeps relaying by ordinary requests.
        () => undefined,
      )
      .finally(() => {
        this.#connecting -= 1;
      });
  }

  async #authenticate(node: HttpNode): Promise<Pick<RelayReceiverOptions, 'ticket' | 'tlsSocket'>> {
    const { dialer } = this.#deps;
    const { signal } = this.#stopping;
    if (dialer === undefined) return {};
    return dialer.isPlainTo(node.url)
      ? { ticket: await dialer.ticketTo(node.url, signal) }
      : { tlsSocket: await dialer.connectToSeeder(node, signal) };
  }

  #receive(seeder: string, to: RelayReceiverOptions): void {
    if (this.#stopping.signal.aborted) {
      to.tlsSocket?.destroy();
      return;
    }
    const receiver: RelayReceiver = new RelayReceiver(to, {
      clock: this.#deps.clock,
      buffers: this.#buffers,
      store: (head, body) => this.#store(head, body),
      onClose: (reason) => {
        this.#receivers.delete(receiver);
        if (reason !== undefined) this.#deps.log.warn('relay.broken', { seeder, reason });
      },
    });
    this.#receivers.add(receiver);
  }

  /** Responds to the chunks that have arrived in full; coordinators relay the rest over HTTP. */
  async close(): Promise<void> {
    this.#stopping.abort(new OffshoreError('stopping'));
    await Promise.all([...this.#receivers].map((each) => each.close()));
  }

  async #store(head: RelayHead, body: Uint8Array): Promise<Omit<RelayResponse, 'request'>> {
    const { metrics } = this.#deps;
    metrics.count('offshore_body_bytes_total', { direction: 'in' }, body.length);
    const response = await this.#tryToStore(head, body);
    metrics.count('offshore_requests_total', { route: 'relays', status: response.status });
    return response;
  }

  async #tryToStore(
    { key, known, stamp, reach, blockCrcs, midstates }: RelayHead,
    body: Uint8Array,
  ): Promise<Omit<RelayResponse, 'request'>> {
    const { log } = this.#deps;
    try {
      const station = this.#deps.station();
      if (!station.isOpen()) throw new OffshoreError('starting');
      const request = { classCode: key.classCode, known, stamp, ...(reach === undefined ? {} : { reach }) };
      const relayed = [{ chunk: key.chunk, bytes: body, blockCrcs, midstates }];
      await station.pace.serve(() =>
        storeRelayed(relayed, { request, shard: key.shard }, this.#deps, this.#stopping.signal),
      );
      return { status: 201, body: emptyBytes };
    } catch (error) {
      if (isOffshoreError(error, 'chunk-corrupt')) log.warn('chunk.corrupt', error.details);
      if (isOffshoreError(error)) return errorResponse(error);
      log.error(error instanceof AssertionError ? 'bug' : 'request.failed', errorFields(error));
      if (error instanceof AssertionError) this.#fail(error);
      return errorResponse(new OffshoreError('internal'));
    }
  }
}

function errorResponse(error: OffshoreError): Omit<RelayResponse, 'request'> {
  const { status, body } = toProblemAnswer(error);
  return { status, body: concatBytes(body) };
}
