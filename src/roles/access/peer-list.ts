// The newest list of nodes that a node or client has received. It never reverts to an older list or authority.

import type { LogIndex } from '../../base/ids.ts';
import type { Access, Authority, Trust } from '../../model/access.ts';
import { Peers } from '../../security/peers.ts';

/** The empty list that is used until one is received. */
export function initialTrust(authority: Authority, access: Access): Trust {
  return { changed: 0 as LogIndex, access, chunks: 'tls', authority, nodes: [] };
}

export class PeerList {
  readonly #listeners = new Set<() => void>();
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

  /** Returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  update(trust: Trust): void {
    const { changed, authority } = this.trust;
    if (trust.changed > changed) this.#set(trust.authority.number < authority.number ? { ...trust, authority } : trust);
  }

  /** Switches to a later authority that the known authority has endorsed. */
  adoptAuthority(authority: Authority): void {
    if (authority.number > this.trust.authority.number) this.#set({ ...this.trust, authority });
  }

  #set(trust: Trust): void {
    this.#peers = new Peers(trust);
    for (const listener of this.#listeners) listener();
  }
}
