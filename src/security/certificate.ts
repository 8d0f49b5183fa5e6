// X.509 certificates for P-256 keys, encoded as DER (RFC 5280). They are valid from 1970 to 9999, because boards
// without a clock boot in 1970 and a cluster that was off for years must still start. Certificates are revoked through
// the node list and never expire.

import { createHash, createPublicKey, ECDH, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isFrontendRole, type NodeRole } from '../model/access.ts';

export interface Subject {
  readonly role: NodeRole | 'authority';
  /** For an authority, the number of its secret. */
  readonly name: string;
  /** From `certifiedAddressOf`. */
  readonly address?: string | undefined;
  /** A name that root has chosen. It is certified besides `serverName`. */
  readonly hostName?: string;
}

export interface Issuer {
  readonly subject: Subject;
  readonly privateKey: KeyObject;
}

/** The host name in every node's certificate, for clients that require one. Our own programs check role and key. */
export const serverName = 'offshore';

/**
 * Our own programs offer this ALPN name. It lets a gateway distinguish them from browsers even if its owner's
 * certificate also contains `serverName`.
 */
export const alpnProtocol = 'offshore/1';

export const curve = 'prime256v1';

const tags = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  id: 0x06,
  text: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  keyId: 0x80,
  hostName: 0x82,
  address: 0x87,
  version: 0xa0,
  attributes: 0xa0,
  extensions: 0xa3,
} as const;
const oids = {
  ecdsaWithSha256: '2a8648ce3d040302',
  unit: '55040b',
  commonName: '550403',
  basicConstraints: '551d13',
  subjectAltName: '551d11',
  subjectKeyId: '551d0e',
  authorityKeyId: '551d23',
  keyUsage: '551d0f',
  extensionRequest: '2a864886f70d01090e',
} as const;
/** A bit string with one unused bit: keyCertSign and cRLSign. */
const caKeyUsage = Buffer.of(1, 0x06);
/** The bytes that precede an uncompressed P-256 point in a SubjectPublicKeyInfo. */
const spkiPrefix = '3059301306072a8648ce3d020106082a8648ce3d030107034200';

/** Returns the certificate as DER. */
export function issueCertificate(
  subject: Subject,
  publicKey: KeyObject,
  issuer: Issuer,
  moreExtensions: readonly Buffer[] = [],
): Buffer {
  const algorithm = der(tags.sequence, oid(oids.ecdsaWithSha256));
  const derTrue = der(tags.boolean, Buffer.of(0xff));
  const extension = (type: string, value: Buffer, ...critical: readonly Buffer[]): Buffer =>
    der(tags.sequence, oid(type), ...critical, der(tags.octets, value));
  const addresses =
    subject.address === undefined ? [] : [der(tags.address, Buffer.from(subject.address.split('.').map(Number)))];
  const names = [serverName, subject.hostName ?? []].flat().map((name) => der(tags.hostName, Buffer.from(name)));
  // Strict verifiers require both key identifiers, and the key usage of an authority (RFC 5280, 4.2.1.1 to 4.2.1.3).
  const extensions = [
    extension(oids.subjectKeyId, der(tags.octets, keyIdOf(publicKey))),
    extension(oids.authorityKeyId, der(tags.sequence, der(tags.keyId, keyIdOf(createPublicKey(issuer.privateKey))))),
    ...(subject.role === 'authority'
      ? [
          extension(oids.basicConstraints, der(tags.sequence, derTrue), derTrue),
          extension(oids.keyUsage, der(tags.bits, caKeyUsage), derTrue),
        ]
      : [extension(oids.subjectAltName, der(tags.sequence, ...names, ...addresses))]),
  ];
  const body = der(
    tags.sequence,
    der(tags.version, der(tags.integer, Buffer.of(2))),
    der(tags.integer, Buffer.of(1), randomBytes(15)),
    algorithm,
    distinguishedName(issuer.subject),
    der(
      tags.sequence,
      der(tags.utcTime, Buffer.from('700101000000Z')),
      der(tags.generalizedTime, Buffer.from('99991231235959Z')),
    ),
    distinguishedName(subject),
    publicKey.export({ type: 'spki', format: 'der' }),
    der(tags.extensions, der(tags.sequence, ...extensions, ...moreExtensions)),
  );
  return der(tags.sequence, body, algorithm, der(tags.bits, Buffer.of(0), sign('sha256', body, issuer.privateKey)));
}

/** A request for a certificate for one host name, as DER (RFC 2986). */
export function certificateRequest(hostName: string, privateKey: KeyObject): Buffer {
  const names = der(tags.sequence, der(tags.hostName, Buffer.from(hostName)));
  const extensions = der(tags.sequence, der(tags.sequence, oid(oids.subjectAltName), der(tags.octets, names)));
  const body = der(
    tags.sequence,
    der(tags.integer, Buffer.of(0)),
    der(tags.sequence),
    createPublicKey(privateKey).export({ type: 'spki', format: 'der' }),
    der(tags.attributes, der(tags.sequence, oid(oids.extensionRequest), der(tags.set, extensions))),
  );
  const algorithm = der(tags.sequence, oid(oids.ecdsaWithSha256));
  return der(tags.sequence, body, algorithm, der(tags.bits, Buffer.of(0), sign('sha256', body, privateKey)));
}

/** Checks the first certificate of a chain. False for certificates of older releases, which strict verifiers reject. */
export function hasKeyIds(pem: string): boolean {
  const { raw, publicKey } = new X509Certificate(pem);
  return raw.includes(keyIdOf(publicKey));
}

/**
 * The IPv4 address of a gateway or an S3 role, by which other programs verify it. A node chooses its own URL, so host
 * names are not certified: it could otherwise impersonate any web site to a laptop that trusts the cluster's authority.
 */
export function certifiedAddressOf(
  node: { readonly role: NodeRole; readonly url: string } | undefined,
): string | undefined {
  const host = /^http:\/\/((?:\d+\.){3}\d+):/.exec(node?.url ?? '')?.[1];
  const isAddress = host?.split('.').every((part) => String(Number(part) % 256) === part);
  return node !== undefined && isFrontendRole(node.role) && isAddress ? host : undefined;
}

export function lacksAddress(pem: string, address: string | undefined): boolean {
  return address !== undefined && new X509Certificate(pem).checkIP(address) === undefined;
}

/** The name of a key in the node list: the SHA-256 of its uncompressed point. */
export function keyFingerprint(point: Uint8Array): string {
  return createHash('sha256').update(point).digest('hex');
}

export function pointOf(publicKey: KeyObject): Buffer {
  return publicKey.export({ type: 'spki', format: 'der' }).subarray(spkiPrefix.length / 2);
}

/** Encodes a public key as 66 hex digits. `decompressPublicKey` is the inverse. */
export function compressPublicKey(publicKey: KeyObject): string {
  return String(ECDH.convertKey(pointOf(publicKey), curve, undefined, 'hex', 'compressed'));
}

export function decompressPublicKey(compressed: string): KeyObject {
  const point = String(ECDH.convertKey(compressed, curve, 'hex', 'hex', 'uncompressed'));
  return createPublicKey({ key: Buffer.from(spkiPrefix + point, 'hex'), format: 'der', type: 'spki' });
}

/** The first 160 bits of the key's SHA-256 (RFC 7093, method 1). */
function keyIdOf(publicKey: KeyObject): Buffer {
  return Buffer.from(keyFingerprint(pointOf(publicKey)), 'hex').subarray(0, 20);
}

function distinguishedName({ role, name }: Subject): Buffer {
  const part = (type: string, value: string): Buffer =>
    der(tags.set, der(tags.sequence, oid(type), der(tags.text, Buffer.from(value))));
  return der(tags.sequence, part(oids.unit, role), part(oids.commonName, name));
}

export function oid(hex: string): Buffer {
  return der(tags.id, Buffer.from(hex, 'hex'));
}

export function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), body]);
}
