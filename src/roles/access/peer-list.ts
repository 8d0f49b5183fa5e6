// The newest list of nodes that a node or client has heard of. It never goes back to an older list, or to an older authority.

import type { LogIndex } from '../../base/ids.ts';
import type { Access, Authority, Trust } from '../../model/access.ts';
import { Peers } from '../../security/peers.ts';

/** Before any list was heard. */
export function firstTrust(authority: Authority, access: Access): Trust {
  return { changed: 0 as LogIndex, access, chunks: 'tls', authority, nodes: [] };
}

export class PeerList {
  readonly #listeners: (() => void)[] = [];
  #peers: Peers;

  constructor(trust: Trust) {
    this.#peers = new Peers(trust);
  }

  get peers(): Peers {
    return this.#peers;
  }

  get trust(): Trust {
    return this.#peers.trust;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  learn(trust: Trust): void {
    const { changed, authority } = this.trust;
    if (trust.changed > changed) this.#set(trust.authority.number < authority.number ? { ...trust, authority } : trust);
  }

  /** For a later authority that the known one has endorsed. */
  follow(authority: Authority): void {
    if (authority.number > this.trust.authority.number) this.#set({ ...this.trust, authority });
  }

  #set(trust: Trust): void {
    this.#peers = new Peers(trust);
    for (const listener of this.#listeners) listener();
  }
}
