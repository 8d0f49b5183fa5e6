// Finds the address at which other machines reach this one. It sends nothing.

import { createSocket } from 'node:dgram';
import { networkInterfaces } from 'node:os';

export function ownAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((addresses) => addresses?.map(({ address }) => address) ?? []);
}

/** The source address of the route to a host, which connecting a datagram socket reveals. Undefined without a route. */
export function addressToward(host: string): Promise<string | undefined> {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
  return new Promise<string | undefined>((resolve) => {
    socket
      .once('error', () => resolve(undefined))
      .connect(9, host, (error?: Error) => resolve(error === undefined ? socket.address().address : undefined));
  }).finally(() => socket.close());
}

/** The IPv4 addresses of the interfaces that are not a container's bridge or a tunnel. */
export function localNetworkAddresses(): readonly string[] {
  return Object.entries(networkInterfaces())
    .filter(([name]) => !/^(?:docker|br-|virbr|lxc|lxd|cni|podman|tun|tap|wg|tailscale|zt)/.test(name))
    .flatMap(([, addresses]) => addresses ?? [])
    .flatMap(({ family, internal, address }) =>
      family === 'IPv4' && !internal && !address.startsWith('169.254.') ? [address] : [],
    );
}

/** Private addresses come first. */
export function localNetworkAddress(): string | undefined {
  const candidates = localNetworkAddresses();
  return candidates.find((address) => /^(?:10|192\.168|172\.(?:1[6-9]|2\d|3[01]))\./.test(address)) ?? candidates[0];
}
