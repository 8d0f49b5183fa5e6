// The connections of this process to one node: kept and used again, the last one first. Messages beyond the bound wait in the order in which they came.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import type { Answer, Message } from '../protocol/send.ts';
import { type ConnectionDeps, HttpConnection, type HttpNode } from './http-connection.ts';

interface Turn {
  readonly message: Message;
  readonly onSent: (answer: Promise<Answer>) => void;
  connection?: HttpConnection;
}

export class HttpConnections {
  readonly #node: HttpNode;
  readonly #clock: Clock;
  readonly #secured: ConnectionDeps['secured'];
  readonly #open = new Set<HttpConnection>();
  /** Since when; the last one was used last. */
  readonly #idle = new Map<HttpConnection, number>();
  readonly #waiting = new Set<Turn>();

  constructor(node: HttpNode, deps: ConnectionDeps) {
    this.#node = node;
    this.#secured = deps.secured;
    this.#clock = deps.clock;
  }

  /** `onSent` is called when the message is on its way. Returns how to give it up: its connection ends, because it is in the middle of a message. */
  exchange(message: Message, onSent: Turn['onSent']): () => void {
    const turn: Turn = { message, onSent };
    this.#waiting.add(turn);
    this.#next();
    return () => {
      this.#waiting.delete(turn);
      turn.connection?.close();
    };
  }

  close(): void {
    for (const each of this.#open) each.close();
  }

  #next(): void {
    for (const turn of this.#waiting) {
      const connection = this.#take();
      if (connection === undefined) return;
      this.#waiting.delete(turn);
      turn.connection = connection;
      const answer = connection.exchange(turn.message);
      const free = (): void => this.#free(connection);
      answer.then(free, free);
      turn.onSent(answer);
    }
  }

  #take(): HttpConnection | undefined {
    for (const [connection, sinceMs] of [...this.#idle].reverse()) {
      this.#idle.delete(connection);
      // After a sleep of this machine the node may have closed it long ago, and that may not be heard before the message is on its way.
      if (connection.isUsable && this.#clock.monotonicMs() - sinceMs < limits.clientKeepAliveMs) return connection;
      this.#open.delete(connection);
      connection.close();
    }
    if (this.#open.size >= limits.sendSocketsPerNodeMax) return undefined;
    const connection: HttpConnection = new HttpConnection(this.#node, { clock: this.#clock, secured: this.#secured, onClose: () => this.#forget(connection) });
    this.#open.add(connection);
    return connection;
  }

  #free(connection: HttpConnection): void {
    if (connection.isUsable) this.#idle.set(connection, this.#clock.monotonicMs());
    else this.#open.delete(connection);
    this.#next();
  }

  #forget(connection: HttpConnection): void {
    this.#idle.delete(connection);
    this.#open.delete(connection);
  }
}
