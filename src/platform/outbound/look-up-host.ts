// Resolves the host of a link, to say whether the link works outside the home. It never fails and never waits long.

import { lookup, Resolver } from 'node:dns/promises';
import { limits } from '../../base/limits.ts';

/** A lookup occupies one of the few threads that also read disks, and cannot be cancelled. So only one runs. */
let running: { readonly host: string; readonly addresses: Promise<readonly string[]> } | undefined;

export async function lookUpHost(host: string): Promise<readonly string[]> {
  running ??= {
    host,
    addresses: addressesOf(host).finally(() => {
      running = undefined;
    }),
  };
  if (running.host !== host) return [];
  const { addresses } = running;
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, limits.linkLookupMsMax, []);
    void addresses.then(resolve).finally(() => clearTimeout(timer));
  });
}

async function addressesOf(host: string): Promise<readonly string[]> {
  const addresses = (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => address);
  // Debian's /etc/hosts gives this address to the machine's own name, also on a public server.
  if (!addresses.includes('127.0.1.1')) return addresses;
  const resolver = new Resolver({ timeout: limits.linkLookupMsMax / 2, tries: 1 });
  return resolver.resolve4(host).catch(() => addresses);
}
