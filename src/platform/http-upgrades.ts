// Which requests with `Upgrade` leave HTTP: those for streams between trackers, for relays between seeders, and for calls and pages in frames. A client may offer any protocol, as Java's does with each first
// request, and a server that does not want it answers as if nothing had been offered (RFC 9110, 7.8).

import { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { routes } from '../protocol/routes.ts';

/** What the names of our own protocols begin with, and where they are spoken. */
const ownProtocols = 'offshore-';
const streamPaths: readonly (string | undefined)[] = [
  routes.stream.pattern,
  routes.relays.pattern,
  routes.calls.pattern,
  routes.readPages.pattern,
];

/**
 * For servers that listen to `upgrade`. Node hands them every request that offers a protocol, unless the request itself says that it does not: it asks
 * `upgrade` when the headers are there.
 */
export class UpgradableMessage extends IncomingMessage {
  /** What the parser saw. The constructor of the base class sets it, so it has no initial value here. */
  declare private offered: boolean | null;

  set upgrade(offered: boolean | null) {
    this.offered = offered;
  }

  get upgrade(): boolean {
    return this.offered === true && (this.method === 'CONNECT' || isForStream(this));
  }
}

export function confirmUpgrade(socket: Duplex, protocol: string): void {
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`);
}

function isForStream({ headers, url }: IncomingMessage): boolean {
  return headers.upgrade?.startsWith(ownProtocols) === true && streamPaths.includes(url);
}
