// The TLS settings of all roles: version 1.3, X25519, no session resumption, and no certificate verification by
// OpenSSL. `security/peers.ts` authenticates the peer.

import { constants } from 'node:crypto';
import {
  createSecureContext,
  type DetailedPeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls';
import { limits } from '../../base/limits.ts';
import type { PeerCertificate } from '../../security/peers.ts';

/** Both in PEM. `cert` is this node's certificate, followed by its issuers' certificates. */
export interface OwnCertificate {
  readonly key: string;
  readonly cert: string;
}

export function contextOptions(own: OwnCertificate | undefined): SecureContextOptions {
  // An empty list of roots avoids loading the 140 that Node.js bundles.
  return {
    ...own,
    ca: [],
    minVersion: 'TLSv1.3',
    ecdhCurve: 'X25519:P-256',
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

export function tlsContext(own: OwnCertificate | undefined): SecureContext {
  return createSecureContext(contextOptions(own));
}

/** Undefined if the peer presented no certificate. */
export function peerOf(socket: TLSSocket): PeerCertificate | undefined {
  const leaf: Partial<DetailedPeerCertificate> | null = socket.getPeerCertificate(true);
  if (leaf?.pubkey === undefined) return undefined;
  const chain: Uint8Array[] = [];
  // A self-signed certificate is its own issuer.
  for (
    let each: typeof leaf | undefined = leaf;
    each?.raw !== undefined && chain.length <= limits.endorsementsMax;
    each = each.issuerCertificate === each ? undefined : each.issuerCertificate
  ) {
    chain.push(each.raw);
  }
  return { point: leaf.pubkey, chain };
}
