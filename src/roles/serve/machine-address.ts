// The address at which the other machines reach this one. When it disappears, the machine follows its network interface.

import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { OffshoreError } from '../../base/errors.ts';
import { toBaseUrl } from '../../config/core/address.ts';
import { isLocalUrl } from '../../model/access.ts';
import { parseNodeUrl } from '../../platform/http-send.ts';
import { ownAddresses, addressToward, localNetworkAddress } from '../../platform/local-address.ts';
import type { MachineFile } from './machine-directory.ts';
import { type ServeOptions, serveError } from './serve-options.ts';

export function interfaceOf(address: string): string | undefined {
  return Object.entries(networkInterfaces()).find(([, all]) => all?.some((each) => each.address === address))?.[0];
}

/** The address that has taken the place of one that is gone. */
export function successorAddress(last: Pick<MachineFile, 'address' | 'interface'>): string | undefined {
  if (last.address === undefined || ownAddresses().includes(last.address)) return undefined;
  const family = isIPv4(last.address) ? 'IPv4' : 'IPv6';
  return networkInterfaces()[last.interface ?? '']?.find(
    (each) => each.family === family && !each.internal && !/^(?:169\.254\.|fe80:)/.test(each.address),
  )?.address;
}

/** A machine that was on the network does not fall back to 127.0.0.1 when it starts before its network does. */
export async function chooseAddress(
  { address }: ServeOptions,
  { file, peer }: { readonly file: MachineFile | undefined; readonly peer: string | undefined },
): Promise<string> {
  const isLoopback = (host: string): boolean => isLocalUrl(toBaseUrl({ host, port: 1 }));
  const last = file?.address;
  const wasOnNetwork = last !== undefined && !isLoopback(last);
  const followed = wasOnNetwork && ownAddresses().includes(last) ? last : file && successorAddress(file);
  if (address !== undefined) {
    if (isLoopback(address) && peer !== undefined && !isLocalUrl(peer))
      throw serveError(`--address cannot be ${address}, because the cluster's other machines could not reach it`);
    if (isLoopback(address) || ownAddresses().includes(address)) return address;
    // A service still has the option from before the network changed.
    if (followed !== undefined && address === file?.addressOption) return followed;
    throw serveError(
      `--address ${address} is not an address of this machine`,
      `Its addresses are ${ownAddresses().join(', ')}.`,
    );
  }
  const toward = peer === undefined ? undefined : await addressToward(parseNodeUrl(peer)?.host ?? '');
  const found = followed ?? toward ?? (peer === undefined || wasOnNetwork ? localNetworkAddress() : undefined);
  if (found !== undefined || (peer === undefined && !wasOnNetwork)) return found ?? '127.0.0.1';
  throw new OffshoreError(
    'unreachable',
    { hint: 'Check the network, or set --address.' },
    { message: `This machine has no route to ${peer ?? 'the local network'}` },
  );
}
