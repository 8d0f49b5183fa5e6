// One client for each credential that is in use at a gateway or an S3 role. The node's own key reads no file: trackers judge each request by the link or
// the user that it names.

import { limits } from '../../base/limits.ts';

interface Kept<Client> {
  readonly client: Client;
  requests: number;
}

export class ClientPool<Client extends { close(): Promise<void> }> {
  readonly #make: (credential: string) => Client;
  /** The one that was used last is last. */
  readonly #kept = new Map<string, Kept<Client>>();

  constructor(deps: { readonly make: (credential: string) => Client }) {
    this.#make = deps.make;
  }

  /** The client stays open until it is released. */
  take(credential: string): { readonly client: Client; readonly release: () => void } {
    const kept = this.#kept.get(credential) ?? { client: this.#make(credential), requests: 0 };
    this.#kept.delete(credential);
    this.#kept.set(credential, kept);
    kept.requests += 1;
    const release = (): void => {
      kept.requests -= 1;
      this.#trim();
    };
    return { client: kept.client, release };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#kept.values()].map(({ client }) => client.close()));
    this.#kept.clear();
  }

  #trim(): void {
    for (const [credential, { client, requests }] of this.#kept) {
      if (this.#kept.size <= limits.linkClientsMax) return;
      if (requests > 0) continue;
      this.#kept.delete(credential);
      void client.close();
    }
  }
}
