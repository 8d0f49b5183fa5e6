// Access changes as log entries, and their encoding. The route decides which kind of caller may request a change;
// `apply.ts` validates everything else again.

import { count, hexOf, kinds, listOf, maybe, oneOf, type Shape, struct, text } from '../../../../base/shape.ts';
import {
  type Access,
  type Requester,
  type Authority,
  type ChunkTransport,
  type LeaderTime,
  type NodeRole,
  nodeRoles,
  type Scope,
  type TrustedNode,
} from '../../../../model/access.ts';
import { authorityShape } from '../../../../model/access-strings.ts';
import type { GrantLevel } from '../../../../model/grant.ts';
import type { Share } from '../../../../model/share.ts';
import type { FolderReport } from '../../../../model/synced-folder.ts';
import { type ExternalIdentity, identityShape, type VaultName } from '../accounts/records.ts';
import { grantLevelShape } from '../sharing/records.ts';
import { folderReportShape } from './folder-reports.ts';
import {
  accessShape,
  hashShape,
  type InvitationRow,
  invitationShape,
  type KeyRow,
  keyUseShape,
  leaderTimeShape,
  nodeShape,
  scopesShape,
  shareShape,
  transportShape,
  userStateShape,
} from './records.ts';
import type { Ino } from '../../../../base/ids.ts';

/** A key's id, and the SHA-256 of its secret. */
export interface HashedKey {
  readonly id: string;
  readonly hash: string;
}

/**
 * The grounds for admitting a node or user. `number` identifies the secret with which the leader verified the token or
 * certificate.
 */
export type Admission =
  | { readonly kind: 'invitation'; readonly hash: string }
  | { readonly kind: 'made-from-secret'; readonly hash: string; readonly number: number }
  | { readonly kind: 'holds-secret'; readonly number: number }
  /** The leader has verified a password against this stored hash. Format level 5. */
  | { readonly kind: 'password'; readonly sealed: string }
  /** The leader has verified an ID token. Format level 5. */
  | { readonly kind: 'identity'; readonly identity: ExternalIdentity };

export type AccessChange =
  /** Installs the first secret, and creates root, nobody and the operators group. */
  | {
      readonly kind: 'begin';
      readonly access: Access;
      readonly chunks: ChunkTransport;
      readonly authority: Authority;
      readonly firstKey: HashedKey;
    }
  | { readonly kind: 'set-access'; readonly access: Access }
  | { readonly kind: 'set-chunks'; readonly chunks: ChunkTransport }
  | { readonly kind: 'note-saved'; readonly number: number }
  /** `stolen` revokes all keys, links and invitations, and the old authority is no longer trusted. */
  | {
      readonly kind: 'rotate';
      readonly replaces: number;
      readonly authority: Authority;
      readonly endorsement?: string;
      readonly firstKey: HashedKey;
      readonly why: 'planned' | 'stolen';
    }
  /** The state was restored from a backup. `keys: 'root'` revokes all keys except root's first key. */
  | { readonly kind: 'close-restored'; readonly keys: 'all' | 'root' }
  | { readonly kind: 'add-user'; readonly name: string; readonly uid?: number; readonly groups: readonly string[] }
  | {
      readonly kind: 'change-user';
      readonly name: string;
      readonly state?: 'on' | 'off';
      readonly groups?: readonly string[];
    }
  | {
      readonly kind: 'add-key';
      readonly key: HashedKey;
      readonly user: string;
      readonly name: string;
      readonly use: KeyRow['use'];
      readonly scopes: readonly Scope[];
      readonly ends?: LeaderTime;
    }
  | { readonly kind: 'remove-key'; readonly id: string }
  | { readonly kind: 'invite'; readonly invitation: InvitationRow }
  | { readonly kind: 'withdraw'; readonly name: string }
  | {
      readonly kind: 'log-in';
      readonly admission: Admission;
      readonly user: string;
      readonly key: HashedKey;
      readonly name: string;
      /** A browser key expires after a day, or stays valid as long as it is in use. */
      readonly browser?: 'day' | 'in-use';
    }
  | { readonly kind: 'join'; readonly admission: Admission; readonly node: TrustedNode }
  | { readonly kind: 'remove-node'; readonly name: string; readonly role?: NodeRole }
  /** Records the new state of the tracker with this incarnation. */
  | { readonly kind: 'mark-tracker'; readonly incarnation: string; readonly state: 'seated' | 'erased' | 'removed' }
  | {
      readonly kind: 'add-link';
      readonly id: string;
      readonly hash: string;
      readonly share: Share;
      readonly ends: LeaderTime;
    }
  | { readonly kind: 'remove-link'; readonly id: string }
  | { readonly kind: 'end-links' }
  /** Removes the rows of links that are no longer valid, and binds the others to their targets. */
  | { readonly kind: 'forget-links'; readonly ids: readonly string[] }
  | { readonly kind: 'note-use'; readonly used: Requester }
  | { readonly kind: 'deed'; readonly what: string }
  /** The key that encrypts the secrets of S3 keys. It is itself encrypted with the cluster secret of this authority. */
  | { readonly kind: 'keep-s3-key'; readonly authority: string; readonly sealed: string }
  /** The encrypted secret of a key that the same entry has added. */
  | { readonly kind: 'keep-s3-secret'; readonly key: HashedKey; readonly sealed: string }
  /** New users and groups get ids starting at `freeFrom`. This and all following changes require format level 5. */
  | { readonly kind: 'reserve-ids'; readonly freeFrom: number }
  /** Shares a directory with a user or group. Without a level, revokes the grant. */
  | { readonly kind: 'set-grant'; readonly path: string; readonly name: string; readonly level?: GrantLevel }
  /** Absent fields are unchanged. An empty name and a quota of 0 remove the value. */
  | {
      readonly kind: 'set-profile';
      readonly name: string;
      readonly displayName?: string;
      readonly quotaBytes?: number;
      readonly purge?: 'allowed' | 'denied';
    }
  | {
      readonly kind: 'set-identity';
      readonly name: string;
      readonly identity?: ExternalIdentity;
      readonly groups: readonly string[];
    }
  | { readonly kind: 'remove-user'; readonly name: string }
  | { readonly kind: 'set-secret'; readonly name: VaultName; readonly sealed?: string }
  /** Starts counting the files of all users. */
  | { readonly kind: 'count-users' }
  | { readonly kind: 'count-files'; readonly next: Ino; readonly from: Ino }
  | { readonly kind: 'purge'; readonly ino: Ino }
  /** Points links into the directory `from` to its new path. Format level 6. */
  | { readonly kind: 'move-links'; readonly ids: readonly string[]; readonly from: string; readonly to: string }
  /** Makes users former editors of shared directories. Format level 6. */
  | { readonly kind: 'add-former-editors'; readonly inos: readonly Ino[]; readonly uids: readonly number[] }
  /** Format level 6. */
  | { readonly kind: 'rename-machine'; readonly from: string; readonly to: string }
  /** Format level 6. */
  | { readonly kind: 'set-role'; readonly name: string; readonly role: 'admin' | 'user' }
  /** Replaces the encrypted record of a second factor, if it is still `replaces`. Format level 6. */
  | {
      readonly kind: 'set-second-factor';
      readonly name: string;
      readonly why: 'on' | 'off' | 'code' | 'recovery-code';
      readonly replaces?: string;
      readonly sealed?: string;
    }
  /** Replaces the report of the requester's key. Format level 6. */
  | { readonly kind: 'report-folders'; readonly report: FolderReport };

const level5Kinds: readonly AccessChange['kind'][] = [
  'reserve-ids',
  'set-grant',
  'set-profile',
  'set-identity',
  'remove-user',
  'set-secret',
  'count-users',
  'count-files',
  'purge',
];

export function levelOfAccessChange(change: AccessChange): number {
  if (
    ['move-links', 'add-former-editors', 'rename-machine', 'set-role', 'set-second-factor', 'report-folders'].includes(
      change.kind,
    )
  )
    return 6;
  const isNewLogin =
    'admission' in change && (change.admission.kind === 'password' || change.admission.kind === 'identity');
  return isNewLogin || level5Kinds.includes(change.kind) ? 5 : 4;
}

export const requesterShape = kinds<Requester>({
  key: { id: text, as: maybe(count()) },
  link: { id: hexOf(8) },
  s3: { id: text, as: oneOf(['caller', 'owner', 'upkeep']), bucket: maybe(count<Ino>()) },
});

const hashedKey = struct<HashedKey>({ id: text, hash: hashShape });
const linkId = hexOf(8);
const admission = kinds<Admission>({
  invitation: { hash: hashShape },
  'made-from-secret': { hash: hashShape, number: count() },
  'holds-secret': { number: count() },
  password: { sealed: text },
  identity: { identity: identityShape },
});

export const accessChangeShape = kinds<AccessChange>({
  begin: { access: accessShape, chunks: transportShape, authority: authorityShape, firstKey: hashedKey },
  'set-access': { access: accessShape },
  'set-chunks': { chunks: transportShape },
  'note-saved': { number: count() },
  rotate: {
    replaces: count(),
    authority: authorityShape,
    endorsement: maybe(text),
    firstKey: hashedKey,
    why: oneOf(['planned', 'stolen']),
  },
  'close-restored': { keys: oneOf(['all', 'root']) },
  'add-user': { name: text, uid: maybe(count()), groups: listOf(text) },
  'change-user': { name: text, state: maybe(userStateShape), groups: maybe(listOf(text)) },
  'add-key': {
    key: hashedKey,
    user: text,
    name: text,
    use: keyUseShape,
    scopes: scopesShape,
    ends: maybe(leaderTimeShape),
  },
  'remove-key': { id: text },
  invite: { invitation: invitationShape },
  withdraw: { name: text },
  'log-in': { admission, user: text, key: hashedKey, name: text, browser: maybe(oneOf(['day', 'in-use'])) },
  join: { admission, node: nodeShape },
  'remove-node': { name: text, role: maybe(oneOf(nodeRoles)) },
  'mark-tracker': { incarnation: text, state: oneOf(['seated', 'erased', 'removed']) },
  'add-link': { id: linkId, hash: hashShape, share: shareShape, ends: leaderTimeShape },
  'remove-link': { id: linkId },
  'end-links': {},
  'forget-links': { ids: listOf(linkId) },
  'note-use': { used: requesterShape },
  deed: { what: text },
  'keep-s3-key': { authority: text, sealed: text },
  'keep-s3-secret': { key: hashedKey, sealed: text },
  'reserve-ids': { freeFrom: count() },
  'set-grant': { path: text, name: text, level: maybe(grantLevelShape) },
  'set-profile': {
    name: text,
    displayName: maybe(text),
    quotaBytes: maybe(count()),
    purge: maybe(oneOf(['allowed', 'denied'])),
  },
  'set-identity': { name: text, identity: maybe(identityShape), groups: listOf(text) },
  'remove-user': { name: text },
  'set-secret': { name: text as Shape<VaultName>, sealed: maybe(text) },
  'count-users': {},
  'count-files': { next: count(), from: count() },
  purge: { ino: count() },
  'move-links': { ids: listOf(linkId), from: text, to: text },
  'add-former-editors': { inos: listOf(count<Ino>()), uids: listOf(count()) },
  'rename-machine': { from: text, to: text },
  'set-role': { name: text, role: oneOf(['admin', 'user']) },
  'set-second-factor': {
    name: text,
    why: oneOf(['on', 'off', 'code', 'recovery-code']),
    replaces: maybe(text),
    sealed: maybe(text),
  },
  'report-folders': { report: folderReportShape },
});

export type ChangeOf<Kind extends AccessChange['kind']> = Extract<AccessChange, { readonly kind: Kind }>;
