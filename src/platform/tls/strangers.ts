// Connections that have proved nothing yet. They get few of a server's places, and a new one pushes out the oldest, so that strangers cannot keep users out.

import type { Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';

interface Stranger {
  readonly socket: Socket;
  readonly sinceMs: number;
}

export class Strangers {
  readonly #clock: Clock;
  /** By address and port, oldest first. A TLS socket has the same two as the socket below it. */
  readonly #byAddress = new Map<string, Map<number, Stranger>>();
  #count = 0;

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
  }

  add(socket: Socket): void {
    const { remoteAddress: address = '', remotePort: port = 0 } = socket;
    const nowMs = this.#clock.monotonicMs();
    // A client opens many connections at once, and each needs a moment to prove itself.
    for (const [other, { sinceMs }] of this.#byAddress.get(address) ?? []) {
      if (
        (this.#byAddress.get(address)?.size ?? 0) < limits.strangersPerAddressMax ||
        nowMs - sinceMs < limits.strangerGraceMs
      )
        break;
      this.#take(address, other)?.socket.destroy();
    }
    if (this.#count >= limits.unprovenConnectionsMax) this.#pushOutOne();
    this.#take(address, port);
    this.#byAddress.set(
      address,
      (this.#byAddress.get(address) ?? new Map<number, Stranger>()).set(port, { socket, sinceMs: nowMs }),
    );
    this.#count += 1;
    socket.once('close', () => {
      if (this.#byAddress.get(address)?.get(port)?.socket === socket) this.#take(address, port);
    });
  }

  prove({ remoteAddress = '', remotePort = 0 }: Socket): void {
    if (this.#count > 0) this.#take(remoteAddress, remotePort);
  }

  /** Of the address that has most. */
  #pushOutOne(): void {
    const [address, all] = [...this.#byAddress].reduce((most, each) => (each[1].size > most[1].size ? each : most));
    const [port = 0] = all.keys();
    this.#take(address, port)?.socket.destroy();
  }

  #take(address: string, port: number): Stranger | undefined {
    const all = this.#byAddress.get(address);
    const stranger = all?.get(port);
    if (all === undefined || stranger === undefined) return undefined;
    all.delete(port);
    if (all.size === 0) this.#byAddress.delete(address);
    this.#count -= 1;
    return stranger;
  }
}
