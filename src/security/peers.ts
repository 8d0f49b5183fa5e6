// Authenticates the peer of a TLS connection. Host names and dates are ignored: a node is identified by its key in the
// node list. A tracker that is not listed yet is accepted if its certificate was issued by the newest known authority,
// or by a later authority which that one has endorsed.

import { X509Certificate } from 'node:crypto';
import { type Authority, type NodeRole, type Trust, type TrustedNode, isFrontendRole } from '../model/access.ts';
import { compressPublicKey, decompressPublicKey, keyFingerprint } from './certificate.ts';

/** The result of a handshake, which proves that the peer has the private key of `point`. */
export interface PeerCertificate {
  /** The peer's public key, uncompressed. */
  readonly point: Uint8Array;
  /** The peer's certificate, then the issuer certificates that it sent, as DER. None has been verified yet. */
  readonly chain: readonly Uint8Array[];
}

export type PeerIdentity =
  | {
      readonly standing: 'listed' | 'removed';
      readonly role: NodeRole;
      readonly name: string;
      readonly key: string;
      readonly incarnation: string;
    }
  /** An unlisted tracker that holds the secret of `authority`. */
  | {
      readonly standing: 'vouched';
      readonly role: 'tracker';
      readonly name: string;
      readonly key: string;
      readonly authority: Authority;
    }
  | { readonly standing: 'unknown'; readonly key: string };

/** One version of the node list. */
export class Peers {
  readonly trust: Trust;
  readonly #byKey: ReadonlyMap<string, TrustedNode>;
  readonly #byUrl: ReadonlyMap<string, TrustedNode>;
  readonly #cache = new WeakMap<PeerCertificate, PeerIdentity>();

  constructor(trust: Trust) {
    this.trust = trust;
    this.#byKey = new Map(trust.nodes.map((node) => [node.key, node]));
    // A gateway's address is the target of links and can be anything, so other roles take precedence on a clash.
    const present = trust.nodes.filter(({ state }) => state !== 'removed');
    this.#byUrl = new Map(
      [
        ...present.filter(({ role }) => isFrontendRole(role)),
        ...present.filter(({ role }) => !isFrontendRole(role)),
      ].map((node) => [node.url, node]),
    );
  }

  authenticate(certificate: PeerCertificate): PeerIdentity {
    const cached = this.#cache.get(certificate);
    if (cached !== undefined) return cached;
    const peer = this.#verify(certificate);
    this.#cache.set(certificate, peer);
    return peer;
  }

  findByKey(key: string): PeerIdentity {
    const row = this.#byKey.get(key);
    if (row === undefined) return { standing: 'unknown', key };
    return {
      standing: row.state === 'removed' ? 'removed' : 'listed',
      role: row.role,
      name: row.name,
      key,
      incarnation: row.incarnation,
    };
  }

  /** The node that has this address. */
  findByUrl(url: string): TrustedNode | undefined {
    return this.#byUrl.get(url);
  }

  #verify({ point, chain }: PeerCertificate): PeerIdentity {
    const listed = this.findByKey(keyFingerprint(point));
    if (listed.standing !== 'unknown') return listed;
    const vouched = verifyTrackerChain(chain, this.trust.authority);
    return vouched === undefined ? listed : { standing: 'vouched', role: 'tracker', key: listed.key, ...vouched };
  }
}

function verifyTrackerChain(
  chain: readonly Uint8Array[],
  trusted: Authority,
): { readonly name: string; readonly authority: Authority } | undefined {
  try {
    const certificates = chain.map((each) => new X509Certificate(each));
    const [leaf, issuer] = certificates;
    const [, name] = /^OU=tracker\nCN=([\w.-]+)$/.exec(leaf?.subject ?? '') ?? [];
    if (name === undefined) return undefined;
    const anchor = decompressPublicKey(trusted.key);
    for (const [at, certificate] of certificates.entries()) {
      if (certificate.verify(anchor)) {
        if (at === 0 || issuer === undefined) return { name, authority: trusted };
        const number = Number(/^OU=authority\nCN=(\d{1,9})$/.exec(issuer.subject)?.[1]);
        return number > trusted.number
          ? { name, authority: { number, key: compressPublicKey(issuer.publicKey) } }
          : undefined;
      }
      // Only an authority may issue certificates. A seeder's certificate cannot vouch for another node.
      const signer = certificates[at + 1];
      if (signer?.ca !== true || !certificate.verify(signer.publicKey)) return undefined;
    }
    return undefined;
  } catch {
    // The peer may send arbitrary bytes, and a key of any type.
    return undefined;
  }
}
