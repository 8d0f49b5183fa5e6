// The types of access control: users, keys, their scopes, and the nodes that a cluster trusts (docs/security.md). Data
// only. No type here holds a secret.

import type { ClusterAge, Ino, LogIndex, WallMillis } from '../base/ids.ts';
import type { Encryption } from './encryption.ts';

/** A closed cluster requires authentication; an open cluster does not. */
export type Access = 'open' | 'closed';

/** How chunks are transferred: over TLS, or over HTTP on 127.0.0.1 with a ticket. */
export type ChunkTransport = 'tls' | 'local';

export const nodeRoles = ['tracker', 'seeder', 'gateway', 's3'] as const;
export type NodeRole = (typeof nodeRoles)[number];

/** Gateways and S3 roles store nothing, and no other node connects to them, so they may have any address. */
export function isFrontendRole(role: string): boolean {
  return role === 'gateway' || role === 's3';
}

export const rights = ['read', 'list', 'write', 'remove'] as const;
export type Right = (typeof rights)[number];

/** A part of the tree that a key may use: a directory with everything below it, or one name in that directory. */
export interface Scope {
  readonly ino: Ino;
  readonly name?: string;
  readonly rights: readonly Right[];
}

/** The credential of a request, as recorded in the log. `as`: root's key acts on behalf of the user with this uid. */
export type Requester =
  | { readonly kind: 'key'; readonly id: string; readonly as?: number }
  | { readonly kind: 'link'; readonly id: string }
  /**
   * The S3 role, acting for the key `id`, which is empty for an unsigned request. `owner`: acts as the bucket's owner
   * under the bucket policy. `upkeep`: the leader itself acts, as the bucket's owner or, without a bucket, as root.
   */
  | { readonly kind: 's3'; readonly id: string; readonly as: 'caller' | 'owner' | 'upkeep'; readonly bucket?: Ino };

/** The user that a request acts for, and the restrictions on that user's rights. */
export interface Actor {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  /** All groups, including `gid`. */
  readonly groups: readonly number[];
  /** Empty if the key is unrestricted. */
  readonly scopes: readonly Scope[];
  /** The further restriction that a link imposes. */
  readonly link?: Scope;
  /** Set for an administrator whose key has no scopes and no fixed expiry. It grants no access to files. */
  readonly isAdmin?: true;
  /** When the link was created. */
  readonly linkMade?: LogIndex;
}

/** A time on both of the leader's clocks. A deadline expires as soon as either clock reaches it. */
export interface LeaderTime {
  readonly age: ClusterAge;
  readonly wallMs: WallMillis;
  /** While the clock is doubted: deadlines expire by the earliest possible time, and begin at the latest. Never stored. */
  readonly bounds?: { readonly earliestMs: number; readonly latestMs: number };
}

export function hasExpired(expiry: LeaderTime | undefined, now: LeaderTime): boolean {
  return expiry !== undefined && (now.age >= expiry.age || (now.bounds?.earliestMs ?? now.wallMs) >= expiry.wallMs);
}

export function timeAfter(now: LeaderTime, ms: number): LeaderTime {
  return { age: (now.age + ms) as ClusterAge, wallMs: ((now.bounds?.latestMs ?? now.wallMs) + ms) as WallMillis };
}

/**
 * The certificate authority derived from secret number `number`. `key` is its compressed P-256 public key, 66 hex
 * digits.
 */
export interface Authority {
  readonly number: number;
  readonly key: string;
}

export interface TrustedNode {
  /** SHA-256 of its public key. */
  readonly key: string;
  readonly role: NodeRole;
  readonly name: string;
  /** The incarnation of its data directory; empty for a gateway. */
  readonly incarnation: string;
  /** Empty when another node has taken its address. */
  readonly url: string;
  /** `seated`: a tracker that is a member. `erased`: a member whose disk will be erased when it is removed. */
  readonly state: 'joined' | 'seated' | 'erased' | 'removed';
}

/**
 * The data with which nodes and clients authenticate their peers. Of two copies, the one with the larger `changed`
 * wins.
 */
export interface Trust {
  readonly changed: LogIndex;
  readonly access: Access;
  readonly chunks: ChunkTransport;
  readonly authority: Authority;
  readonly nodes: readonly TrustedNode[];
  /** A new tracker must know this before it stores anything, and so before it has the state. */
  readonly encryption?: Encryption;
}

export const rootUser = { name: 'root', uid: 0 } as const;
export const nobody = { name: 'nobody', uid: 65_534 } as const;
/** Members may restart and drain nodes, run jobs and change settings. */
export const operators = { name: 'operators', gid: 19_999 } as const;
/** Above the uids that Linux allocates, so that no new user owns files that were stored with a local uid. */
export const firstUid = 20_000;

/** Leaves room for the suffix in the names of the machine's seeders, such as `attic-disk2`. */
export const machineNamePattern = /^[a-z0-9][a-z0-9-]{0,39}$/;
export const machineNameRule = 'must be 1 to 40 lower-case letters, digits and hyphens, such as attic';

export const homesPath = '/home';

export const userNamePattern = /^[a-z_][a-z0-9_-]{0,31}$/;
export const userNameRule = 'must be 1 to 32 characters (a-z, 0-9, "_", "-") and start with a letter';

/** `Zoë Müller` becomes `zoe-muller`. Empty if the text has no Latin letters. */
export function suggestUserName(text: string): string {
  const ascii = text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  return ascii
    .replace(/[^\w]+/g, '-')
    .replace(/^[^a-z]+|-$/g, '')
    .slice(0, 32);
}

/** Whether a URL for people works only on the machine that serves it. */
export function isLocalUrl(url: string): boolean {
  return /^https?:\/\/(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?(?:\/|$)/.test(url);
}

export function isLoopbackUrl(url: string): boolean {
  return /^http:\/\/127\.\d{1,3}\.\d{1,3}\.\d{1,3}:\d+$/.test(url);
}

/** Identifies a credential in sessions and changes. */
export function requesterName(requester: Requester): string {
  if (requester.kind === 'link') return `link-${requester.id}`;
  return requester.kind === 's3' && requester.id === '' ? `s3-${requester.as}-${requester.bucket ?? 0}` : requester.id;
}
