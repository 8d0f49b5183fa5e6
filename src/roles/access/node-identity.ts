// A node's identity in its data directory: its key (`node.key`), its certificate and the list of nodes (`trust.json`),
// and the marker file `closed`. With that marker, the node exits with a message rather than start without its key or
// secret, so that a closed cluster never opens by accident.

import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';
import { withLastResult } from '../../base/last-result.ts';
import { type NodeRole, type Trust, isFront } from '../../model/access.ts';
import { type Invitation, invitationString } from '../../model/access-strings.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import { readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import type { ServerTls } from '../../platform/tls/both-protocols.ts';
import { contextOptions, type OwnCertificate, tlsContext } from '../../platform/tls/settings.ts';
import { trust as trustSchema } from '../../protocol/access-api.ts';
import { whole } from '../../protocol/schema/values.ts';
import { curve, hasKeyIds, issueCertificate, keyName, pointOf, toPem } from '../../security/certificate.ts';
import { firstTrust, PeerList } from './peer-list.ts';

export interface NodeIdentityOptions {
  readonly folder: string;
  readonly role: NodeRole;
  readonly name: string;
  /** From the environment. The file `invitation` in the data directory takes precedence. */
  readonly invitation?: Invitation | undefined;
  /** The initial list of nodes for a tracker's first start with a secret. */
  readonly firstTrust?: Trust | undefined;
}

/** `number` identifies the secret that issued the certificate; 0 while it is self-signed. */
export interface NumberedCertificate {
  readonly number: number;
  readonly pem: string;
}

const keptSchema = v.object({ trust: trustSchema, certificate: v.object({ number: whole, pem: v.string() }) });

export function isNotedClosed(folder: string): boolean {
  return readPrivate(`${folder}/closed`) !== undefined;
}

export function noteClosed(folder: string): void {
  writePrivate(`${folder}/closed`, 'This node belongs to a closed cluster. It does not start without its key.\n');
}

export function hasNodeKey(folder: string): boolean {
  return readPrivate(`${folder}/node.key`) !== undefined;
}

export function leaveInvitation(folder: string, invitation: Invitation): void {
  writePrivate(`${folder}/invitation`, `${invitationString.format(invitation)}\n`);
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
  readonly #hasKeyIds = withLastResult(hasKeyIds);
  #context: SecureContext | undefined;
  #serverOptions: ReturnType<ServerTls['options']> | undefined;

  /** Returns undefined for a node that has no key and cannot obtain one. Such a node works only in an open cluster. */
  static open(options: NodeIdentityOptions, deps: { readonly log: Logger }): NodeIdentity | undefined {
    const { folder } = options;
    const pem = readPrivate(`${folder}/node.key`);
    const kept = readKept(`${folder}/trust.json`);
    const invitation = invitationFor(options);
    const isClosed = isNotedClosed(folder);
    const trust = kept?.trust ?? options.firstTrust ?? (invitation && firstTrust(invitation.authority, 'closed'));
    if (trust === undefined && !isClosed) return undefined;
    const hasLostKey = pem === undefined && (isClosed || kept !== undefined) && invitation === undefined;
    if (trust === undefined || hasLostKey) throw withoutKey(options);
    const privateKey =
      pem === undefined ? generateKeyPairSync('ec', { namedCurve: curve }).privateKey : createPrivateKey(pem);
    if (pem === undefined)
      writePrivate(`${folder}/node.key`, String(privateKey.export({ type: 'pkcs8', format: 'pem' })));
    const identity = new NodeIdentity(
      options,
      {
        privateKey,
        trust: isClosed ? { ...trust, access: 'closed' } : trust,
        certificate: pem === undefined ? undefined : kept?.certificate,
      },
      deps,
    );
    if (kept === undefined || pem === undefined) identity.#write();
    return identity;
  }

  private constructor(
    options: NodeIdentityOptions,
    own: {
      readonly privateKey: KeyObject;
      readonly trust: Trust;
      readonly certificate: NumberedCertificate | undefined;
    },
    deps: { readonly log: Logger },
  ) {
    const { role, name } = options;
    const { privateKey } = own;
    this.role = role;
    this.name = name;
    this.#options = options;
    this.#log = deps.log;
    this.#privateKey = privateKey;
    this.publicKey = createPublicKey(privateKey);
    this.key = keyName(pointOf(this.publicKey));
    this.#certificate = own.certificate ?? {
      number: 0,
      pem: toPem(issueCertificate({ role, name }, this.publicKey, { subject: { role, name }, privateKey })),
    };
    this.list = new PeerList(own.trust);
    this.list.onChange(() => this.#save());
  }

  get isClosed(): boolean {
    return this.list.trust.access === 'closed';
  }

  get isListed(): boolean {
    return this.list.peers.withKey(this.key).standing === 'listed';
  }

  /** Whether the list of nodes has another address for this node. */
  hasMovedTo(url: string): boolean {
    return this.list.trust.nodes.some((node) => node.key === this.key && node.state !== 'removed' && node.url !== url);
  }

  get certified(): number {
    return this.#certificate.number;
  }

  /** An older release issued the certificate; it works between nodes, and is to be reissued for strict clients. */
  get hasLegacyCertificate(): boolean {
    return !this.#hasKeyIds(this.#certificate.pem);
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

  forgetInvitation(): void {
    removePrivate(`${this.#options.folder}/invitation`);
  }

  certify(certificate: NumberedCertificate): void {
    this.#certificate = certificate;
    this.#context = undefined;
    this.#serverOptions = undefined;
    this.#save();
  }

  readonly context = (): SecureContext => {
    this.#context ??= tlsContext(this.#own());
    return this.#context;
  };

  /** Gateways and S3 roles request no client certificate: no node calls them, and a browser would prompt its user. */
  readonly serverTls: ServerTls = {
    isClosed: () => this.isClosed,
    options: () => {
      this.#serverOptions ??= { ...contextOptions(this.#own()), requestCert: !isFront(this.role) };
      return this.#serverOptions;
    },
  };

  #own(): OwnCertificate {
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
    const { folder } = this.#options;
    const { trust } = this.list;
    if (this.isClosed && trust.changed > 0 && !isNotedClosed(folder)) noteClosed(folder);
    writePrivate(`${folder}/trust.json`, `${JSON.stringify({ trust, certificate: this.#certificate })}\n`);
    if (!this.isClosed) removePrivate(`${folder}/closed`);
  }
}

/** Throws for an invitation that is for another node. */
function invitationFor({ folder, role, name, invitation: given }: NodeIdentityOptions): Invitation | undefined {
  const path = `${folder}/invitation`;
  const text = readPrivate(path);
  const invitation = text === undefined ? given : invitationString.parse(text);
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

function readKept(path: string): v.InferOutput<typeof keptSchema> | undefined {
  const text = readPrivate(path);
  try {
    return text === undefined ? undefined : v.parse(keptSchema, JSON.parse(text));
  } catch (cause) {
    throw new OffshoreError(
      'bad-option',
      { hint: 'Remove the file, and start the node with a new invitation.' },
      { cause, message: `${path} is damaged` },
    );
  }
}

function withoutKey({ folder, role, name }: NodeIdentityOptions): OffshoreError {
  const hint = `Restore node.key and trust.json, or start the node with a new invitation: offshore invite ${role} ${name}`;
  return new OffshoreError(
    'permission-denied',
    { hint },
    { message: `${folder} belongs to a closed cluster, but the node's key is missing` },
  );
}
