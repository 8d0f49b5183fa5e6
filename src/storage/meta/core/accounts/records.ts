// The account rows of format level 5: profiles, the space that users own, and encrypted secrets.

import type { Ino, LogIndex } from '../../../../base/ids.ts';
import { count, listOf, maybe, oneOf, struct, text } from '../../../../base/shape.ts';
import { fact, type NamedId, table } from '../access/records.ts';
import { u64, utf8 } from '../records/key.ts';
import { tableNumbers } from '../records/tables.ts';

/** An account at an OpenID provider. */
export interface ExternalIdentity {
  readonly issuer: string;
  readonly subject: string;
}

export interface Profile {
  readonly displayName?: string;
  /** The most bytes that the user's files may total. */
  readonly quotaBytes?: number;
  /** Whether the user may permanently delete their files from the trash. */
  readonly purge?: 'allowed';
  readonly identity?: ExternalIdentity;
  /** The gids of the groups that the identity provider assigned. The next login replaces only these. */
  readonly claimedGroups?: readonly number[];
  /** The entry that last removed a user of this name. */
  readonly removedAt?: LogIndex;
}

export interface OwnedBytes {
  readonly uid: number;
  readonly bytes: number;
}

/** A user whose files are counted in `ownedBytesTable`. */
export interface CountedUser {
  readonly uid: number;
  /** Inodes from this number on are not counted yet. Absent once all are. */
  readonly next?: Ino;
}

/** `staged`: the console's unfinished uploads and thumbnails, which have an allowance of their own. */
export interface UserUsage {
  readonly files: number;
  readonly staged: number;
}

export const identityShape = struct<ExternalIdentity>({ issuer: text, subject: text });

/** By user name. */
export const profileTable = table<string, Profile>(
  tableNumbers.profile,
  utf8,
  struct<Profile>({
    displayName: maybe(text),
    quotaBytes: maybe(count()),
    purge: maybe(oneOf(['allowed'])),
    identity: maybe(identityShape),
    claimedGroups: maybe(listOf(count())),
    removedAt: maybe(count<LogIndex>()),
  }),
);

/** By directory: the bytes of the files below it, for each counted owner. */
export const ownedBytesTable = table<Ino, readonly OwnedBytes[]>(
  tableNumbers.ownedBytes,
  u64,
  listOf(struct<OwnedBytes>({ uid: count(), bytes: count() })),
);

export const countedUsersFact = fact(21, listOf(struct<CountedUser>({ uid: count(), next: maybe(count<Ino>()) })));

/** The entry that last purged something from the trash. */
export const purgedFact = fact(22, count<LogIndex>());

/** The names and uids of the users that were removed last, oldest first. Level 6. */
export const removedUsersFact = fact(32, listOf(struct<NamedId>({ name: text, id: count() })));

export type VaultName =
  | 'alarms'
  | 'openid'
  | 'device authority'
  | `${'password' | 'second factor' | 'former account' | 'link' | 'backup' | 'webhook' | 'domain'} ${string}`
  | 'domain';

/** Secrets, encrypted with the same key as the secrets of S3 keys. */
export const vaultTable = table<VaultName, string>(tableNumbers.vault, utf8, text);
