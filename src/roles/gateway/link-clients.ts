// One client for each link that is in use. The gateway's own key reads no file: trackers judge each request by the link that it names.

import type { RemoteFiles } from '../../client/remote-files.ts';
import { limits } from '../../base/limits.ts';

export interface LinkClient {
  readonly files: RemoteFiles;
  close(): Promise<void>;
}

interface Kept {
  readonly client: LinkClient;
  requests: number;
}

export class LinkClients {
  readonly #make: (token: string) => LinkClient;
  /** By token; the one that was used last is last. */
  readonly #kept = new Map<string, Kept>();

  constructor(deps: { readonly make: (token: string) => LinkClient }) {
    this.#make = deps.make;
  }

  async use<Result>(token: string, work: (files: RemoteFiles) => Promise<Result>): Promise<Result> {
    const kept = this.#kept.get(token) ?? { client: this.#make(token), requests: 0 };
    this.#kept.delete(token);
    this.#kept.set(token, kept);
    kept.requests += 1;
    try {
      return await work(kept.client.files);
    } finally {
      kept.requests -= 1;
      this.#trim();
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#kept.values()].map(({ client }) => client.close()));
    this.#kept.clear();
  }

  #trim(): void {
    for (const [token, { client, requests }] of this.#kept) {
      if (this.#kept.size <= limits.linkClientsMax) return;
      if (requests > 0) continue;
      this.#kept.delete(token);
      void client.close();
    }
  }
}
