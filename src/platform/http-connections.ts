// The connections of this process to one node: kept and used again, the last one first. Messages beyond the bound wait in the order in which they came.

import type { Progress } from '../async/progress.ts';
import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import type { Message } from '../protocol/send.ts';
import { asksForLine, type ConnectionDeps, HttpConnection, type HttpNode, type Settle } from './http-connection.ts';

export interface Exchange {
  readonly message: Message;
  readonly progress: Progress;
  readonly settle: Settle;
  /** Set while the message is under way. */
  connection: HttpConnection | undefined;
}

export class HttpConnections {
  readonly #node: HttpNode;
  readonly #clock: Clock;
  readonly #secured: ConnectionDeps['secured'];
  readonly #open = new Set<HttpConnection>();
  /** The last one was used last. */
  #idle: { readonly connection: HttpConnection; readonly sinceMs: number }[] = [];
  readonly #waiting = new Set<Exchange>();

  constructor(node: HttpNode, deps: ConnectionDeps) {
    this.#node = node;
    this.#secured = deps.secured;
    this.#clock = deps.clock;
  }

  start(exchange: Exchange): void {
    if (this.#waiting.size > 0 || !this.#hasRoom()) this.#waiting.add(exchange);
    else this.#send(exchange);
  }

  /** Its connection ends, because it is in the middle of a message. */
  giveUp(exchange: Exchange): void {
    this.#waiting.delete(exchange);
    exchange.connection?.close();
  }

  close(): void {
    for (const each of this.#open) each.close();
  }

  #hasRoom(): boolean {
    return this.#idle.length > 0 || this.#open.size < limits.sendSocketsPerNodeMax;
  }

  #next(): void {
    for (const exchange of this.#waiting) {
      if (!this.#hasRoom()) return;
      this.#waiting.delete(exchange);
      this.#send(exchange);
    }
  }

  #send(exchange: Exchange): void {
    try {
      const connection = asksForLine(exchange.message) ? this.#connect() : this.#take();
      exchange.connection = connection;
      connection.exchange(exchange.message, exchange.progress, (answer, error) => {
        exchange.connection = undefined;
        this.#free(connection);
        exchange.settle(answer, error);
      });
    } catch (error) {
      exchange.settle(undefined, error);
    }
  }

  #take(): HttpConnection {
    for (let idle = this.#idle.pop(); idle !== undefined; idle = this.#idle.pop()) {
      const { connection, sinceMs } = idle;
      // After a sleep of this machine the node may have closed it long ago, and that may not be heard before the message is on its way.
      if (connection.isUsable && this.#clock.monotonicMs() - sinceMs < limits.clientKeepAliveMs) return connection;
      this.#open.delete(connection);
      connection.close();
    }
    return this.#connect();
  }

  #connect(): HttpConnection {
    const connection: HttpConnection = new HttpConnection(this.#node, { clock: this.#clock, secured: this.#secured, onClose: () => this.#forget(connection) });
    this.#open.add(connection);
    return connection;
  }

  #free(connection: HttpConnection): void {
    if (connection.isUsable) this.#idle.push({ connection, sinceMs: this.#clock.monotonicMs() });
    else this.#open.delete(connection);
    if (this.#waiting.size > 0) queueMicrotask(() => this.#next());
  }

  #forget(connection: HttpConnection): void {
    this.#idle = this.#idle.filter((idle) => idle.connection !== connection);
    this.#open.delete(connection);
  }
}
