// Unauthenticated connections. They get at most half of a server's connections, so that they cannot keep users out. Beyond
// that, a new one evicts the oldest connection of the address that has the most.

import type { Socket } from 'node:net';
import { limits } from '../../base/limits.ts';

export class UnauthenticatedConnections {
  /** By address and port, oldest first. A TLS socket has the same address and port as its underlying socket. */
  readonly #byAddress = new Map<string, Map<number, Socket>>();
  #count = 0;

  add(socket: Socket): void {
    const { remoteAddress: address = '', remotePort: port = 0 } = socket;
    if (this.#count >= limits.unauthenticatedConnectionsMax) this.#evictOne();
    this.#remove(address, port);
    this.#byAddress.set(address, (this.#byAddress.get(address) ?? new Map<number, Socket>()).set(port, socket));
    this.#count += 1;
    socket.once('close', () => {
      if (this.#byAddress.get(address)?.get(port) === socket) this.#remove(address, port);
    });
  }

  markAuthenticated({ remoteAddress = '', remotePort = 0 }: Socket): void {
    if (this.#count > 0) this.#remove(remoteAddress, remotePort);
  }

  #evictOne(): void {
    const [address, sockets] = [...this.#byAddress].reduce((most, each) => (each[1].size > most[1].size ? each : most));
    const [port = 0] = sockets.keys();
    this.#remove(address, port)?.destroy();
  }

  #remove(address: string, port: number): Socket | undefined {
    const sockets = this.#byAddress.get(address);
    const socket = sockets?.get(port);
    if (sockets === undefined || socket === undefined) return undefined;
    sockets.delete(port);
    if (sockets.size === 0) this.#byAddress.delete(address);
    this.#count -= 1;
    return socket;
  }
}
