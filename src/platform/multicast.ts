// Announces and finds trackers on the local network with multicast DNS (RFC 6762). A response proves nothing. Packets
// leave only by the interface of the given address, and never if that is a loopback address.

import { isIPv4 } from 'node:net';
import { createSocket } from 'node:dgram';
import multicastDns from 'multicast-dns';
import { sleep } from '../async/sleep.ts';
import type { Clock, CancelTimer } from '../base/clock.ts';
import { limits } from '../base/limits.ts';

export interface Announcement {
  readonly name: string;
  readonly url: string;
  /** A hash of the cluster's id. */
  readonly cluster: string;
}

const service = '_offshore._tcp.local';

export function canMulticastFrom(address: string): boolean {
  return isIPv4(address) && !address.startsWith('127.');
}

/** Responds to queries, at most twice a second, until the returned function is called. */
export function announce(address: string, announcement: () => Announcement, clock: Clock): () => void {
  const socket = open(address);
  let [lastMs, cancel] = [Number.NEGATIVE_INFINITY, undefined as CancelTimer | undefined];
  socket?.on('query', ({ questions }) => {
    if (cancel !== undefined || !questions?.some(({ name }) => name === service)) return;
    cancel = clock.schedule(Math.max(0, lastMs + limits.discoveryWaitMs / 2 - clock.monotonicMs()), () => {
      [lastMs, cancel] = [clock.monotonicMs(), undefined];
      const data = Object.entries(announcement()).map(([key, value]) => `${key}=${value}`);
      socket.respond({ answers: [{ name: service, type: 'TXT', ttl: 10, data }] }, () => undefined);
    });
  });
  return () => {
    cancel?.();
    socket?.destroy();
  };
}

/** Collects the responses to one query from each of these addresses. */
export async function browse(addresses: readonly string[], clock: Clock): Promise<readonly Announcement[]> {
  const sockets = addresses.flatMap((address) => open(address) ?? []);
  const found = new Map<string, Announcement>();
  for (const socket of sockets) {
    socket.on('response', ({ answers }) => {
      for (const answer of answers ?? []) {
        const pairs = answer.name === service && answer.type === 'TXT' ? [answer.data].flat() : [];
        const { name = '', url = '', cluster = '' } = Object.fromEntries(pairs.map((pair) => String(pair).split('=')));
        if (/^http:\/\/[\d.]{7,15}:\d{1,5}$/.test(url) && found.size < limits.discoveryAnswersMax)
          found.set(url, { name, url, cluster });
      }
    });
    socket.query([{ name: service, type: 'TXT' }], () => undefined);
  }
  if (sockets.length > 0) await sleep(limits.discoveryWaitMs, clock, new AbortController().signal);
  for (const socket of sockets) socket.destroy();
  return [...found.values()];
}

/** Discovery is a convenience, so a port that is in use or a missing interface is not an error. */
function open(address: string): multicastDns.MulticastDNS | undefined {
  if (!canMulticastFrom(address) || process.env['OFFSHORE_DISCOVERY'] === 'off') return undefined;
  const socket = createSocket({ type: 'udp4', reuseAddr: true });
  // The library would go on with the default interface if it could not select this one.
  const send = socket.send.bind(socket) as (...packet: unknown[]) => void;
  socket.send = (...packet: unknown[]) => {
    try {
      socket.setMulticastInterface(address);
      send(...packet);
    } catch {
      // The address is gone.
    }
  };
  return multicastDns({ socket, interface: address, bind: '0.0.0.0' }).on('error', () => undefined);
}
