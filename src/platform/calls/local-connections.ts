// Sends messages to a node of this process over one local connection, and by the ordinary way if there can be none.

import { limits } from '../../base/limits.ts';
import type { Headers } from '../../protocol/send.ts';
import { asksForLine, type ConnectionDeps, type HttpNode } from '../http-connection.ts';
import { type Exchange, HttpConnections } from '../http-connections.ts';
import { connectLocally, type LocalConnection } from './local-calls.ts';

export class LocalConnections {
  readonly #node: HttpNode;
  readonly #deps: ConnectionDeps;
  readonly #ordinary: HttpConnections;
  /** The messages that are not settled, with the function that cancels each once it is sent. */
  readonly #pending = new Map<Exchange, (() => void) | undefined>();
  #connection: LocalConnection | undefined;
  #connecting: Promise<void> | undefined;
  #retryMs = 0;

  constructor(node: HttpNode, deps: ConnectionDeps) {
    this.#node = node;
    this.#deps = deps;
    this.#ordinary = new HttpConnections(node, deps);
  }

  start(exchange: Exchange): void {
    this.#pending.set(exchange, undefined);
    if (asksForLine(exchange.message)) this.#sendOrdinarily(exchange);
    else if (this.#connection?.server.isOpen || this.#deps.clock.monotonicMs() < this.#retryMs) this.#send(exchange);
    else {
      this.#connecting ??= this.#connect();
      void this.#connecting.then(() => this.#send(exchange));
    }
  }

  giveUp(exchange: Exchange): void {
    this.#pending.get(exchange)?.();
    if (!this.#pending.delete(exchange)) this.#ordinary.giveUp(exchange);
  }

  close(): void {
    this.#connection?.socket.destroy();
    void this.#connecting?.then(() => this.close());
    this.#ordinary.close();
  }

  async #connect(): Promise<void> {
    this.#connection = await connectLocally(this.#node, this.#deps.secured);
    this.#connecting = undefined;
    if (this.#connection === undefined) this.#retryMs = this.#deps.clock.monotonicMs() + limits.sharedRetryMs;
  }

  #sendOrdinarily(exchange: Exchange): void {
    if (this.#pending.delete(exchange)) this.#ordinary.start(exchange);
  }

  #send(exchange: Exchange): void {
    const [connection, { message }] = [this.#connection, exchange];
    const settle: Exchange['settle'] = (answer, error) => {
      if (this.#pending.delete(exchange)) exchange.settle(answer, error);
    };
    const call = (credential: Headers | undefined): void => {
      if (!connection?.server.isOpen) this.#sendOrdinarily(exchange);
      if (connection === undefined || !this.#pending.has(exchange)) return;
      const cancel = connection.server.call(
        { ...message, headers: { ...message.headers, ...credential } },
        settle,
        exchange.progress,
      );
      if (this.#pending.has(exchange)) this.#pending.set(exchange, cancel);
    };
    // The server may have a new certificate by the next handshake.
    const refuse = (error: unknown): void => {
      connection?.server.close();
      settle(undefined, error);
    };
    try {
      const credential = connection && this.#deps.secured?.admit(connection.peer, message);
      if (credential instanceof Promise) credential.then(call, refuse);
      else call(credential);
    } catch (error) {
      refuse(error);
    }
  }
}
