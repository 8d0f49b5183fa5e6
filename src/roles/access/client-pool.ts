// One client for each credential that is in use at a gateway or an S3 role. The node's own key grants no access to
// files: trackers authorize each request by the link or the user that it names.

import { limits } from '../../base/limits.ts';
import { FairCache } from '../../base/fair-cache.ts';

export class ClientPool<Client extends { close(): Promise<void> }> {
  readonly #create: (credential: string) => Client;
  readonly #busy = new Map<string, { readonly client: Client; requests: number }>();
  readonly #idle = new FairCache<Client>({
    entriesMax: limits.idleClientsMax,
    onEvict: (client) => void client.close(),
  });

  constructor(deps: { readonly create: (credential: string) => Client }) {
    this.#create = deps.create;
  }

  /** The client stays open until it is released. It then counts against `user`'s share of the idle clients. */
  acquire(credential: string, user: string): { readonly client: Client; readonly release: () => void } {
    const entry = this.#busy.get(credential) ?? {
      client: this.#idle.remove(credential) ?? this.#create(credential),
      requests: 0,
    };
    this.#busy.set(credential, entry);
    entry.requests += 1;
    const release = (): void => {
      entry.requests -= 1;
      if (entry.requests === 0 && this.#busy.delete(credential)) this.#idle.set(credential, entry.client, user);
    };
    return { client: entry.client, release };
  }

  async close(): Promise<void> {
    const clients = [...this.#idle.removeAll(), ...[...this.#busy.values()].map(({ client }) => client)];
    this.#busy.clear();
    await Promise.all(clients.map((client) => client.close()));
  }
}
