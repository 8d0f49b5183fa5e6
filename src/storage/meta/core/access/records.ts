// The access rows of format level 4: the cluster's access configuration, nodes, users, keys, invitations, links and
// audit records. Secrets are stored hashed or encrypted, so that a backup contains no usable credentials.

import type { ContentId, Ino, LogIndex, WallMillis } from '../../../../base/ids.ts';
import {
  count,
  extendedStruct,
  hexOf,
  kinds,
  listOf,
  maybe,
  oneOf,
  type Shape,
  struct,
  text,
} from '../../../../base/shape.ts';
import {
  type Access,
  type Authority,
  type ChunkTransport,
  type LeaderTime,
  nodeRoles,
  rights,
  type Scope,
  type TrustedNode,
} from '../../../../model/access.ts';
import { authorityShape, type InviteeRole, inviteeRoles } from '../../../../model/access-strings.ts';
import type { Share } from '../../../../model/share.ts';
import { hex, u64, utf8 } from '../records/key.ts';
import { openRecord, record } from '../records/record-parts.ts';
import { factTable, type Only } from '../records/records-facts.ts';
import { type Table, tableNumbers } from '../records/tables.ts';

/** Absent until trackers have a secret. */
export interface AccessFact {
  readonly access: Access;
  readonly chunks: ChunkTransport;
  /** The last entry that changed the data with which nodes and clients authenticate their peers. */
  readonly changed: LogIndex;
  readonly authority: Authority;
  /** The certificates with which each authority endorses the next, newest first, in base64. */
  readonly endorsements: readonly string[];
  /** `unsaved` until the owner has shown a copy of the secret. `exposed`: a removed tracker has it, so the leader rotates it. */
  readonly secret: 'unsaved' | 'saved' | 'exposed';
  /** The id of root's first key, which is derived from the secret. */
  readonly firstKey: string;
  /** Keys and links created before these entries are revoked. */
  readonly keysFrom: LogIndex;
  readonly linksFrom: LogIndex;
  /** Ids of the keys that may only read metrics. */
  readonly metricsKeys: readonly string[];
}

export interface UserRow {
  readonly uid: number;
  /** Groups other than the user's own, whose gid equals the uid. */
  readonly groups: readonly number[];
  readonly state: 'on' | 'off';
  readonly keys: readonly string[];
  readonly links: number;
  /** Format level 6. */
  readonly role?: 'admin';
}

export interface NamedId {
  readonly name: string;
  readonly id: number;
}

/** Names and ids of all users and groups. */
export interface AccountsFact {
  readonly users: readonly NamedId[];
  readonly groups: readonly NamedId[];
  /** New users and groups get ids starting here, because lower ids already own files. Level 5. */
  readonly freeFrom?: number;
}

export interface KeyRow {
  readonly user: string;
  /** For example, `laptop`. */
  readonly name: string;
  /** SHA-256 of its secret. */
  readonly hash: string;
  /** `browser`: like `files`, but each use extends its expiry. */
  readonly use: 'files' | 'metrics' | 'browser';
  readonly scopes: readonly Scope[];
  readonly ends?: LeaderTime;
  readonly made: LogIndex;
  readonly madeMs: WallMillis;
  readonly usedMs?: WallMillis;
  /** The key that created this one, or its invitation. Level 5. */
  readonly madeBy?: string;
  /** One for each scope. Level 5. */
  readonly folders?: readonly ScopeDirectory[];
}

/** Identifies the directory of a scope after a restore. */
export interface ScopeDirectory {
  readonly identity: Ino;
  /** The directory's path when the key was created. */
  readonly path: string;
  /** Directories that the scope had before restores, newest first. */
  readonly earlier: readonly Ino[];
}

export interface InvitationRow {
  /** SHA-256 of its token. */
  readonly hash: string;
  readonly role: InviteeRole;
  readonly name: string;
  readonly ends: LeaderTime;
}

export interface InvitationsFact {
  readonly open: readonly InvitationRow[];
  /** Hashes of used invitations that were derived from the secret, without a log entry. */
  readonly spent: readonly string[];
  /** The keys that created the open invitations. Level 5. */
  readonly makers?: readonly { readonly hash: string; readonly key: string }[];
}

/** The target that a link was created for. */
export interface LinkTarget {
  /** Identity of the shared directory, or of the shared file's directory. */
  readonly folder: Ino;
  /** Without symbolic links. */
  readonly path: string;
}

/**
 * A revoked browser key. It revokes the links that the key created. If a link records no creator, or `key` is absent,
 * it revokes the link if it was created during the key's lifetime.
 */
export interface Revocation {
  readonly key?: string;
  readonly from: LogIndex;
  readonly to: LogIndex;
  /** When all of those links have expired. */
  readonly ends: LeaderTime;
}

export interface LinkRow {
  readonly user: string;
  /**
   * The link is valid only as long as this key. Absent for root's first key, which changes with the secret, and for a
   * browser key, which is removed at logout.
   */
  readonly key?: string;
  readonly hash: string;
  readonly share: Share;
  readonly ends: LeaderTime;
  readonly made: LogIndex;
  readonly madeMs: WallMillis;
  readonly usedMs?: WallMillis;
  /** The key that created the link, if `key` is absent. Level 5. */
  readonly madeBy?: string;
  /** Level 5. */
  readonly target?: LinkTarget;
}

/** An audit record of an administrative command. */
export interface AuditRow {
  readonly wallMs: WallMillis;
  readonly user: string;
  readonly key: string;
  readonly what: string;
}

export const hashShape = hexOf(32);
export const accessShape = oneOf(['open', 'closed']);
/** The next number is reserved for sealed chunks. */
export const transportShape = oneOf(['tls', 'local']);
export const keyUseShape = oneOf(['files', 'metrics', 'browser']);
export const userStateShape = oneOf(['on', 'off']);
export const leaderTimeShape = struct<Omit<LeaderTime, 'bounds'>>({ age: count(), wallMs: count() });
export const scopesShape = listOf(
  struct<Scope>({ ino: count<Ino>(), name: maybe(text), rights: listOf(oneOf(rights)) }),
);
export const invitationShape = struct<InvitationRow>({
  hash: hashShape,
  role: oneOf(inviteeRoles),
  name: text,
  ends: leaderTimeShape,
});
export const shareShape = kinds<Share>({
  read: { path: text, contentId: maybe(hashShape as unknown as Shape<ContentId>) },
  write: { path: text, replaces: maybe(count<LogIndex>()) },
  add: { path: text },
});
export const nodeShape = struct<TrustedNode>({
  key: hashShape,
  role: oneOf(nodeRoles),
  name: text,
  incarnation: text,
  url: text,
  state: oneOf(['joined', 'seated', 'erased', 'removed']),
});
const namedIds = listOf(struct<NamedId>({ name: text, id: count() }));

export const accessFact = fact(
  14,
  struct<AccessFact>({
    access: accessShape,
    chunks: transportShape,
    changed: count(),
    authority: authorityShape,
    endorsements: listOf(text),
    secret: oneOf(['unsaved', 'saved', 'exposed']),
    firstKey: text,
    keysFrom: count(),
    linksFrom: count(),
    metricsKeys: listOf(text),
  }),
);
export const nodesFact = fact(15, listOf(nodeShape));
export const accountsFact = fact(
  16,
  extendedStruct<AccountsFact, 'freeFrom'>({ users: namedIds, groups: namedIds }, { freeFrom: maybe(count()) }),
);
export const invitationsFact = fact(
  17,
  extendedStruct<InvitationsFact, 'makers'>(
    { open: listOf(invitationShape), spent: listOf(hashShape) },
    { makers: maybe(listOf(struct({ hash: hashShape, key: text }))) },
  ),
);
/** The total number of audit records ever written. */
export const auditCountFact = fact(18, count());

/** Valid only while `authority` matches the cluster's current secret. */
export const s3KeyFact = fact(
  19,
  struct<{ readonly authority: string; readonly sealed: string }>({ authority: text, sealed: text }),
);

/** Encrypted S3 secrets, by key id. */
export const s3SecretTable = table<string, string>(tableNumbers.s3Secret, utf8, text);

export const userTable = table<string, UserRow>(
  tableNumbers.user,
  utf8,
  extendedStruct<UserRow, 'role'>(
    { uid: count(), groups: listOf(count()), state: userStateShape, keys: listOf(text), links: count() },
    { role: maybe(oneOf(['admin'])) },
  ),
);

export const keyTable = table<string, KeyRow>(
  tableNumbers.key,
  utf8,
  extendedStruct<KeyRow, 'madeBy' | 'folders'>(
    {
      user: text,
      name: text,
      hash: hashShape,
      use: keyUseShape,
      scopes: scopesShape,
      ends: maybe(leaderTimeShape),
      made: count(),
      madeMs: count(),
      usedMs: maybe(count<WallMillis>()),
    },
    {
      madeBy: maybe(text),
      folders: maybe(listOf(struct<ScopeDirectory>({ identity: count(), path: text, earlier: listOf(count<Ino>()) }))),
    },
  ),
);

/** Keyed by link id (16 hex digits). */
export const linkTable = table<string, LinkRow>(
  tableNumbers.link,
  hex,
  extendedStruct<LinkRow, 'madeBy' | 'target'>(
    {
      user: text,
      key: maybe(text),
      hash: hashShape,
      share: shareShape,
      ends: leaderTimeShape,
      made: count(),
      madeMs: count(),
      usedMs: maybe(count<WallMillis>()),
    },
    { madeBy: maybe(text), target: maybe(struct<LinkTarget>({ folder: count(), path: text })) },
  ),
);

/** Audit records by sequence number, starting at 1. */
export const auditTable = table<number, AuditRow>(
  tableNumbers.deed,
  u64,
  struct<AuditRow>({ wallMs: count(), user: text, key: text, what: text }),
);

/** By user, oldest first. Level 5. */
export const revocationTable = table<string, readonly Revocation[]>(
  tableNumbers.revocation,
  utf8,
  listOf(struct<Revocation>({ key: maybe(text), from: count(), to: count(), ends: leaderTimeShape })),
);

/** `USER`: how many audit records the user has written. `USER/SLOT`: the number of the record in that slot of the user's ring. Level 5. */
export const auditRingTable = table<string, number>(tableNumbers.deedRing, utf8, count());

export function fact<Row>(id: number, shape: Shape<Row>): Table<Only, Row> {
  return factTable(id, shape.write, shape.read);
}

export function table<Name, Row>(number: number, key: (name: Name) => string, shape: Shape<Row>): Table<Name, Row> {
  return {
    number,
    key,
    encode: (row) => {
      const writer = record(96);
      shape.write(writer, row);
      return writer.finishIfSound();
    },
    decode: (bytes) => {
      const reader = openRecord(bytes);
      const row = shape.read(reader);
      reader.end();
      return row;
    },
  };
}
