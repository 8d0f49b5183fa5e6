// The cluster secret and everything derived from it with HKDF-SHA-256: the certificate authority, root's first key,
// ticket keys and invitations. Only trackers hold it. It is kept in a private field, so that it never appears in a log
// line or an object dump.

import {
  createECDH,
  createHmac,
  createPrivateKey,
  createPublicKey,
  hkdfSync,
  type KeyObject,
  randomBytes,
  timingSafeEqual,
} from 'node:crypto';
import type { Authority } from '../model/access.ts';
import { type InviteeRole, type KeyPair, secretString } from '../model/access-strings.ts';
import { compressPublicKey, curve, type Issuer, issueCertificate, type Subject } from './certificate.ts';
import { keyPairOf, keyPairBytes } from './key-pair.ts';

/** The group order of P-256. */
const order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
const nonceBytes = 16;

export class ClusterSecret {
  /** The first secret of a cluster is number 1. */
  readonly authority: Authority;
  readonly #bytes: Buffer;
  readonly #issuer: Issuer;

  /** `hex`: 32 bytes, and optionally a lasting key. */
  constructor(number: number, hex: string) {
    this.#bytes = Buffer.from(hex, 'hex');
    this.#issuer = {
      subject: { role: 'authority', name: String(number) },
      privateKey: privateKeyOf(this.#derive('authority', 40)),
    };
    this.authority = { number, key: compressPublicKey(createPublicKey(this.#issuer.privateKey)) };
  }

  /** Without `lastingKey`, it has the form that older programs can parse. */
  static generate(number: number, lastingKey?: Buffer): ClusterSecret {
    return new ClusterSecret(number, randomBytes(32).toString('hex') + (lastingKey?.toString('hex') ?? ''));
  }

  /** Returns undefined if the text is not a secret. */
  static parse(number: number, text: string): ClusterSecret | undefined {
    const hex = secretString.parse(text);
    return hex === undefined ? undefined : new ClusterSecret(number, hex);
  }

  reveal(): string {
    return secretString.format(this.#bytes.toString('hex'));
  }

  /** Includes the authority's private key, which reveals nothing else of the secret. */
  get issuer(): Issuer {
    return this.#issuer;
  }

  issue(subject: Subject, publicKey: KeyObject): Buffer {
    return issueCertificate(subject, publicKey, this.#issuer);
  }

  /**
   * Issues a certificate for the authority of `next`. If `next` is this secret, the result is the self-signed root
   * certificate that other programs trust.
   */
  endorse(next: ClusterSecret): Buffer {
    return this.issue(next.#issuer.subject, createPublicKey(next.#issuer.privateKey));
  }

  /** Whether it has the form `OFS2`. */
  get hasOwnLastingKey(): boolean {
    return this.#bytes.length > 32;
  }

  /** Opens backups and encrypted disks. Rotation passes it on, so that older and newer secrets open the same ones. */
  lastingKey(): Buffer {
    return this.hasOwnLastingKey ? this.#bytes.subarray(32) : this.#derive('lasting', 32);
  }

  /** Encrypts secrets in the state. */
  stateKey(): Buffer {
    return this.#derive('state', 32);
  }

  firstKey(): KeyPair {
    return keyPairOf(this.#derive('first key', keyPairBytes));
  }

  /** The key with which `node` verifies tickets issued on this day of cluster age. It is valid for no other node. */
  ticketKey(node: string, day: number): Buffer {
    return this.#derive(`ticket ${node} ${day}`, 32);
  }

  /** Creates an invitation token that needs no leader, for a cluster that has not been bootstrapped yet. */
  invite(invitee: { readonly role: InviteeRole; readonly name: string }): string {
    const nonce = randomBytes(nonceBytes);
    return Buffer.concat([nonce, this.#invitationMac(invitee, nonce)]).toString('hex');
  }

  hasInvited(invitee: { readonly role: InviteeRole; readonly name: string }, token: string): boolean {
    const bytes = Buffer.from(token, 'hex');
    return (
      bytes.length === 2 * nonceBytes &&
      timingSafeEqual(bytes.subarray(nonceBytes), this.#invitationMac(invitee, bytes.subarray(0, nonceBytes)))
    );
  }

  #invitationMac({ role, name }: { readonly role: InviteeRole; readonly name: string }, nonce: Buffer): Buffer {
    return createHmac('sha256', this.#derive(`invitation ${role} ${name}`, 32))
      .update(nonce)
      .digest()
      .subarray(0, nonceBytes);
  }

  #derive(purpose: string, bytes: number): Buffer {
    return Buffer.from(hkdfSync('sha256', this.#bytes, 'offshore/secret/1', purpose, bytes));
  }
}

/** Uses 64 bits more than the size of the curve, so that all keys are equally likely (FIPS 186-5, A.2.1). */
function privateKeyOf(bytes: Buffer): KeyObject {
  const d = Buffer.from(
    ((BigInt(`0x${bytes.toString('hex')}`) % (order - 1n)) + 1n).toString(16).padStart(64, '0'),
    'hex',
  );
  const pair = createECDH(curve);
  pair.setPrivateKey(d);
  const point = pair.getPublicKey();
  const [x, y] = [point.subarray(1, 33), point.subarray(33)];
  return createPrivateKey({
    format: 'jwk',
    key: {
      kty: 'EC',
      crv: 'P-256',
      d: d.toString('base64url'),
      x: x.toString('base64url'),
      y: y.toString('base64url'),
    },
  });
}
