// Checks what DNS says about the name. A challenge is looked up at the zone's own name servers, because a resolver
// would cache its absence.

import { Resolver } from 'node:dns/promises';
import { limits } from '../../../base/limits.ts';
import type { DomainServices } from './services.ts';

/** The addresses that devices on this machine's network get for the name. */
export function resolveName(name: string, { resolver }: DomainServices): Promise<readonly string[]> {
  return resolverAt(resolver)
    .resolve4(name)
    .catch(() => []);
}

/** True if a name server has the value, and all others have it too or are silent. */
export async function isChallengeVisible(
  { name, value }: { readonly name: string; readonly value: string },
  services: DomainServices,
): Promise<boolean> {
  const answers = await Promise.all(
    (await nameServersOf(name, services)).map((server) =>
      resolverAt(server)
        .resolveTxt(`_acme-challenge.${name}`)
        .then(
          (records) => records.some((parts) => parts.join('') === value),
          ({ code }: NodeJS.ErrnoException) => (code === 'ENOTFOUND' || code === 'ENODATA' ? false : undefined),
        ),
    ),
  );
  return answers.includes(true) && !answers.includes(false);
}

async function nameServersOf(name: string, services: DomainServices): Promise<readonly string[]> {
  for (let zone = name; zone.includes('.'); zone = zone.slice(zone.indexOf('.') + 1)) {
    const hosts = await resolverAt(services.resolver)
      .resolveNs(zone)
      .catch(() => []);
    if (hosts.length === 0) continue;
    const found = await Promise.all(hosts.slice(0, limits.nameServersMax).map((host) => resolveName(host, services)));
    return found.flatMap(([address]) => (address === undefined ? [] : [`${address}:${services.nameServerPort}`]));
  }
  return [];
}

/** A new one each time, because it reads the machine's configuration only once, and caches responses. */
function resolverAt(server: string | undefined): Resolver {
  const resolver = new Resolver({ timeout: limits.dnsQueryMs, tries: 1 });
  if (server !== undefined) resolver.setServers([server]);
  return resolver;
}
