// A node's identity in its data directory: its key (`node.key`), its certificate and the list of nodes (`trust.json`),
// and the marker file `closed`. With that marker, the node exits with a message rather than start without its key or
// secret, so that a closed cluster never opens by accident.

import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import * as v from 'valibot';
import { DecodeError } from '../../base/codec.ts';
import { crc32c } from '../../base/crc32c.ts';
import { OffshoreError } from '../../base/errors.ts';
import { memoizeLast } from '../../base/memoize-last.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import { type NodeRole, type Trust, isFrontendRole } from '../../model/access.ts';
import { type Invitation, invitationString } from '../../model/access-strings.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import { readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import type { ServerTls } from '../../platform/tls/shared-port.ts';
import { contextOptions, type OwnCertificate, tlsContext } from '../../platform/tls/settings.ts';
import { trust as trustSchema } from '../../protocol/access-api.ts';
import { whole } from '../../protocol/schema/values.ts';
import { toPem } from '../../base/certificate-file.ts';
import {
  certifiedAddressOf,
  curve,
  hasKeyIds,
  issueCertificate,
  keyFingerprint,
  lacksAddress,
  pointOf,
} from '../../security/certificate.ts';
import { processRun } from '../http/process-run.ts';
import { initialTrust, PeerList } from './peer-list.ts';
import { probeNode } from './probe-node.ts';

export interface NodeIdentityOptions {
  readonly directory: string;
  readonly role: NodeRole;
  readonly name: string;
  /** From the environment. The file `invitation` in the data directory takes precedence. */
  readonly invitation?: Invitation | undefined;
  /** The initial list of nodes for a tracker's first start with a secret. */
  readonly initialTrust?: Trust | undefined;
}

/** `number` identifies the secret that issued the certificate; 0 while it is self-signed. */
export interface NumberedCertificate {
  readonly number: number;
  readonly pem: string;
}

const trustFileSchema = v.object({ trust: trustSchema, certificate: v.object({ number: whole, pem: v.string() }) });

export function hasClosedMarker(directory: string): boolean {
  return readPrivate(`${directory}/closed`) !== undefined;
}

export function writeClosedMarker(directory: string): void {
  writePrivate(`${directory}/closed`, 'This node belongs to a closed cluster. It does not start without its key.\n');
}

export function hasNodeKey(directory: string): boolean {
  return readPrivate(`${directory}/node.key`) !== undefined;
}

export function saveInvitation(directory: string, invitation: Invitation): void {
  writePrivate(`${directory}/invitation`, `${invitationString.format(invitation)}\n`);
}

export class NodeIdentity {
  readonly role: NodeRole;
  readonly name: string;
  /** The key's name in the list of nodes. */
  readonly key: string;
  readonly publicKey: KeyObject;
  readonly list: PeerList;
  readonly #options: NodeIdentityOptions;
  readonly #log: Logger;
  readonly #privateKey: KeyObject;
  #certificate: NumberedCertificate;
  readonly #hasKeyIds = memoizeLast(hasKeyIds);
  #context: SecureContext | undefined;
  #serverOptions: ReturnType<ServerTls['options']> | undefined;

  /** Returns undefined for a node that has no key and cannot obtain one. Such a node works only in an open cluster. */
  static open(options: NodeIdentityOptions, deps: { readonly log: Logger }): NodeIdentity | undefined {
    const { directory } = options;
    const pem = readPrivate(`${directory}/node.key`);
    const stored = readTrustFile(`${directory}/trust.json`);
    const invitation = invitationFor(options);
    const isClosed = hasClosedMarker(directory);
    const trust = stored?.trust ?? options.initialTrust ?? (invitation && initialTrust(invitation.authority, 'closed'));
    if (trust === undefined && !isClosed) return undefined;
    const hasLostKey = pem === undefined && (isClosed || stored !== undefined) && invitation === undefined;
    if (trust === undefined || hasLostKey) throw missingKeyError(options);
    const privateKey =
      pem === undefined ? generateKeyPairSync('ec', { namedCurve: curve }).privateKey : createPrivateKey(pem);
    if (pem === undefined)
      writePrivate(`${directory}/node.key`, String(privateKey.export({ type: 'pkcs8', format: 'pem' })));
    const identity = new NodeIdentity(
      options,
      {
        privateKey,
        trust: isClosed ? { ...trust, access: 'closed' } : trust,
        certificate: pem === undefined ? undefined : stored?.certificate,
      },
      deps,
    );
    if (stored === undefined || pem === undefined) identity.#write();
    return identity;
  }

  private constructor(
    options: NodeIdentityOptions,
    initial: {
      readonly privateKey: KeyObject;
      readonly trust: Trust;
      readonly certificate: NumberedCertificate | undefined;
    },
    deps: { readonly log: Logger },
  ) {
    const { role, name } = options;
    const { privateKey } = initial;
    this.role = role;
    this.name = name;
    this.#options = options;
    this.#log = deps.log;
    this.#privateKey = privateKey;
    this.publicKey = createPublicKey(privateKey);
    this.key = keyFingerprint(pointOf(this.publicKey));
    this.#certificate = initial.certificate ?? {
      number: 0,
      pem: toPem(issueCertificate({ role, name }, this.publicKey, { subject: { role, name }, privateKey })),
    };
    this.list = new PeerList(initial.trust);
    this.list.onChange(() => this.#save());
  }

  get isClosed(): boolean {
    return this.list.trust.access === 'closed';
  }

  get isListed(): boolean {
    return this.list.peers.findByKey(this.key).standing === 'listed';
  }

  /** False after its machine was renamed, until the node starts with the new name. */
  get hasListedName(): boolean {
    return this.list.trust.nodes.some(({ key, name }) => key === this.key && name === this.name);
  }

  /** Whether the list of nodes has another address for this node. */
  hasMovedTo(url: string): boolean {
    return this.list.trust.nodes.some((node) => node.key === this.key && node.state !== 'removed' && node.url !== url);
  }

  /** Throws `already-running` if another process has this node's key at the listed address, which is not `url`. */
  async mustNotRunElsewhere(url: string): Promise<void> {
    const listed = this.list.trust.nodes.find(({ key }) => key === this.key)?.url;
    const other = listed && this.hasMovedTo(url) ? await probeNode(listed) : undefined;
    if (other?.key === this.key && !v.is(v.object({ run: v.literal(processRun) }), other.body))
      throw new OffshoreError(
        'already-running',
        {},
        { message: `${this.#options.directory} is a copy of ${this.name}, which is running at ${listed}` },
      );
  }

  /** The SHA-256 of the certificate, as browsers show it. */
  get fingerprint(): string {
    return new X509Certificate(this.#certificate.pem).fingerprint256;
  }

  get issuerSecretNumber(): number {
    return this.#certificate.number;
  }

  /** The certificate is from an older release or for another address. It works between nodes, but not for other clients. */
  get hasOutdatedCertificate(): boolean {
    const { pem } = this.#certificate;
    return (
      !this.#hasKeyIds(pem) ||
      lacksAddress(pem, certifiedAddressOf(this.list.trust.nodes.find(({ key }) => key === this.key)))
    );
  }

  /** The certificates that follow the node's own in its chain, in base64. */
  get endorsements(): readonly string[] {
    const blocks = this.#certificate.pem.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)/g);
    return [...blocks].slice(1).map(([, lines = '']) => lines.replace(/\s/g, ''));
  }

  /** Read on every call, because an administrator may supply an invitation while the node waits. */
  invitation(): Invitation | undefined {
    return invitationFor(this.#options);
  }

  deleteInvitation(): void {
    removePrivate(`${this.#options.directory}/invitation`);
  }

  setCertificate(certificate: NumberedCertificate): void {
    this.#certificate = certificate;
    this.#context = undefined;
    this.#serverOptions = undefined;
    this.#save();
  }

  readonly context = (): SecureContext => {
    this.#context ??= tlsContext(this.#keyAndCertificate());
    return this.#context;
  };

  /** Gateways and S3 roles request no client certificate: no node calls them, and a browser would prompt its user. */
  readonly serverTls: ServerTls = {
    isClosed: () => this.isClosed,
    options: () => {
      this.#serverOptions ??= { ...contextOptions(this.#keyAndCertificate()), requestCert: !isFrontendRole(this.role) };
      return this.#serverOptions;
    },
  };

  #keyAndCertificate(): OwnCertificate {
    return { key: String(this.#privateKey.export({ type: 'pkcs8', format: 'pem' })), cert: this.#certificate.pem };
  }

  /** A full disk must not stop the node: the trackers send it the list again after a restart. */
  #save(): void {
    try {
      this.#write();
    } catch (error) {
      this.#log.warn('access.not-saved', errorFields(error));
    }
  }

  #write(): void {
    const { directory } = this.#options;
    const { trust } = this.list;
    if (this.isClosed && trust.changed > 0 && !hasClosedMarker(directory)) writeClosedMarker(directory);
    const contents = { trust, certificate: this.#certificate };
    writePrivate(`${directory}/trust.json`, `${JSON.stringify({ ...contents, crc: checksumOf(contents) })}\n`);
    if (!this.isClosed) removePrivate(`${directory}/closed`);
  }
}

/** Throws for an invitation that is for another node. */
function invitationFor({ directory, role, name, invitation: configured }: NodeIdentityOptions): Invitation | undefined {
  const path = `${directory}/invitation`;
  const text = readPrivate(path);
  const invitation = text === undefined ? configured : invitationString.parse(text);
  if (text !== undefined && invitation === undefined)
    throw new OffshoreError(
      'bad-option',
      { hint: 'An invitation is a single line that begins with OFSJ1.' },
      { message: `${path} must contain exactly one complete invitation` },
    );
  if (invitation === undefined || (invitation.role === role && invitation.name === name)) return invitation;
  throw new OffshoreError(
    'bad-option',
    {},
    { message: `The invitation is for ${invitation.role} ${invitation.name}, but this node is ${role} ${name}` },
  );
}

export function readTrustFile(path: string): v.InferOutput<typeof trustFileSchema> | undefined {
  const text = readPrivate(path);
  try {
    if (text === undefined) return undefined;
    // Older programs write no checksum.
    const { crc, ...contents } = JSON.parse(text);
    if (crc !== undefined && crc !== checksumOf(contents)) throw new DecodeError('checksum mismatch');
    return v.parse(trustFileSchema, contents);
  } catch (cause) {
    throw new OffshoreError(
      'bad-option',
      { hint: 'Remove the file, and start the node with a new invitation.' },
      { cause, message: `${path} is damaged` },
    );
  }
}

function checksumOf(contents: unknown): number {
  return crc32c(encodeUtf8(JSON.stringify(contents)));
}

function missingKeyError({ directory, role, name }: NodeIdentityOptions): OffshoreError {
  const hint = `Restore node.key and trust.json, or start the node with a new invitation: offshore invite ${role} ${name}`;
  return new OffshoreError(
    'permission-denied',
    { hint },
    { message: `${directory} belongs to a closed cluster, but the node's key is missing` },
  );
}
