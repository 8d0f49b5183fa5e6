// The CA that people install on their devices (docs/decisions/0327). It signs one certificate, for the authority of the
// secret of that time, and its private key is then discarded. That authority's key is kept, and endorses each later
// one. Every path to the CA thus passes through the name constraints, even on systems that ignore them in a root.

import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto';
import { toPem } from '../base/certificate-file.ts';
import { curve, der, type Issuer, issueCertificate, keyFingerprint, oid, pointOf, serverName } from './certificate.ts';
import type { ClusterSecret } from './cluster-secret.ts';

/** Part of the stored format. All texts are PEM. */
export interface DeviceAuthority {
  /** The self-signed certificate that devices install. */
  readonly root: string;
  /** The host names that it can vouch for, each with its subdomains. */
  readonly names: readonly string[];
  /** The authority that the root has certified: the number of its secret, that certificate and its private key. */
  readonly number: number;
  readonly certificate: string;
  readonly key: string;
}

const tags = { boolean: 0x01, octets: 0x04, sequence: 0x30, mail: 0x81, hostName: 0x82, permitted: 0xa0 };
const oids = { nameConstraints: '551d1e', extendedKeyUsage: '551d25', serverAuth: '2b06010505070301' };

/** No public site can have a name in these domains. */
const privateDomains = ['local', 'lan', 'internal', 'home.arpa'];

/** `ownName`: the host name of the cluster's links, if they have one. */
export function createDeviceAuthority({ issuer, authority }: ClusterSecret, ownName?: string): DeviceAuthority {
  // A name without a dot, such as `cloud`, would also permit the top-level domain of that name.
  const names = [serverName, ...privateDomains, ...(ownName?.includes('.') ? [ownName] : [])];
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: curve });
  // Devices list a CA by this name, and may have those of several clusters.
  const name = `OFFSHORE ${keyFingerprint(pointOf(publicKey)).slice(0, 8)}`;
  const root: Issuer = { subject: { role: 'authority', name }, privateKey };
  const certify = (each: Issuer): string =>
    toPem(issueCertificate(each.subject, createPublicKey(each.privateKey), root, constraints(names)));
  return {
    root: certify(root),
    names,
    number: authority.number,
    certificate: certify(issuer),
    key: String(issuer.privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

/** What follows a certificate of `secret` in a chain. The root comes last, which is how a gateway learns it. */
export function chainToRoot({ root, number, certificate, key }: DeviceAuthority, secret: ClusterSecret): string {
  if (number === secret.authority.number) return certificate + root;
  const first: Issuer = { subject: { role: 'authority', name: String(number) }, privateKey: createPrivateKey(key) };
  const { subject, privateKey } = secret.issuer;
  return toPem(issueCertificate(subject, createPublicKey(privateKey), first)) + certificate + root;
}

/** Empty for a name that the CA cannot vouch for, because browsers may not let people bypass a violated constraint. */
export function chainForName(devices: DeviceAuthority, secret: ClusterSecret, name: string): string {
  return devices.names.some((each) => `.${name}`.endsWith(`.${each}`)) ? chainToRoot(devices, secret) : '';
}

/**
 * Only TLS servers, and only these names (RFC 5280, 4.2.1.10 and 4.2.1.12). IP addresses are not constrained,
 * because a gateway may get any.
 */
function constraints(names: readonly string[]): readonly Buffer[] {
  const extension = (type: string, value: Buffer, ...critical: readonly Buffer[]): Buffer =>
    der(tags.sequence, oid(type), ...critical, der(tags.octets, der(tags.sequence, value)));
  const subtree = (tag: number, name: string): Buffer => der(tags.sequence, der(tag, Buffer.from(name)));
  const subtrees = [subtree(tags.mail, serverName), ...names.map((name) => subtree(tags.hostName, name))];
  return [
    extension(oids.nameConstraints, der(tags.permitted, ...subtrees), der(tags.boolean, Buffer.of(0xff))),
    extension(oids.extendedKeyUsage, oid(oids.serverAuth)),
  ];
}
