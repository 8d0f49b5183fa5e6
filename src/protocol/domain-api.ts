// The routes for the cluster's domain name: its settings, its state, and the certificate that gateways present.
// No response contains the DNS token.

import * as v from 'valibot';
import type { DomainStatus } from '../model/domain.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { finite } from './schema/values.ts';

/** Stored in the vault. The messages are explicit, because the default ones quote the value. */
export const domainSettings = v.object({
  name: v.pipe(
    v.string(),
    v.trim(),
    v.toLowerCase(),
    // With `_acme-challenge.` before it, it must still fit into DNS.
    v.maxLength(237, 'cannot be longer than 237 characters'),
    v.regex(
      /^(?:(?!-)[a-z0-9-]{1,63}(?<!-)\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]$/,
      'must be a domain name such as smith.dedyn.io, without https:// or a port',
    ),
    v.check(
      (name) => !/\.(?:local|localhost|internal|lan|home|arpa)$/.test(name),
      'must be a public name, because no certificate authority certifies local ones',
    ),
  ),
  token: v.pipe(
    v.string('must be text'),
    v.trim(),
    v.regex(/^[\w.-]{16,128}$/, 'must be the token from deSEC or DuckDNS: 16 to 128 letters, digits and dashes'),
  ),
  /** The name points at the router, and not at a gateway. */
  isPublic: v.boolean(),
});
export type DomainSettings = TypeOf<typeof domainSettings>;

export const domainName = v.pick(domainSettings, ['name']);

/** Without `domain`, removes the name. */
export const setDomainRequest = v.object({ domain: v.exactOptional(domainSettings) });
export type SetDomainRequest = TypeOf<typeof setDomainRequest>;

export const domainStatus = objectOf<DomainStatus>({
  name: v.string(),
  state: v.picklist(['pending', 'ok', 'unresolved', 'failing', 'paused']),
  isPublic: v.boolean(),
  needsAttention: v.boolean(),
  address: v.exactOptional(v.string()),
  url: v.exactOptional(v.string()),
  expiresMs: v.exactOptional(finite),
  problem: v.exactOptional(v.string()),
});

export const domainAnswer = v.object({ domain: v.exactOptional(domainStatus) });

/** Without `key`, the cluster's own authority has issued it for the node's key. */
export const namedCertificate = v.object({ name: v.string(), chain: v.string(), key: v.exactOptional(v.string()) });
export type NamedCertificate = TypeOf<typeof namedCertificate>;

/** `known`: the `version` of the previous response. */
export const domainCertificateRequest = v.object({ known: v.string() });

/** If `version` is the known one, the node keeps what it has. */
export const domainCertificateAnswer = v.object({
  version: v.string(),
  certificate: v.exactOptional(namedCertificate),
});
export type DomainCertificateAnswer = TypeOf<typeof domainCertificateAnswer>;
