// Resolves the key or link of a request to the user it acts for. Both apply and queries use this, so an expired or
// revoked key is rejected by both immediately. The tracker's gate verifies the caller's secret.

import {
  type Actor,
  type Requester,
  hasExpired,
  type LeaderTime,
  nobody,
  type Scope,
} from '../../../../model/access.ts';
import { isUnrestrictedRoot } from '../../../../model/permission.ts';
import { isRemovedUid, userNameOf, wasRemovedSince } from '../accounts/lookup.ts';
import { refusal } from '../context.ts';
import type { Rows } from '../records/tables.ts';
import { boundScope, emptyScope, scopeAtPath } from './link-target.ts';
import { accessFact, type KeyRow, keyTable, type LinkRow, linkTable, revocationTable, userTable } from './records.ts';
import { s3Actor } from '../s3/actor.ts';

/**
 * Returns undefined if no authorization is needed: for a request without a key in an open cluster. Throws
 * `key-refused`, `link-over`, or `permission-denied` for a request without a key in a closed cluster. Apply passes the
 * format `level`; queries use the newest rules at every level.
 */
export function actorOf(
  rows: Rows,
  requester: Requester | undefined,
  now: LeaderTime,
  level = Infinity,
): Actor | undefined {
  if (requester !== undefined) return mustActor(rows, requester, now, level);
  if (rows.get(accessFact, 'only')?.access === 'closed')
    throw refusal('permission-denied', { reason: 'the cluster is closed and requires a key' });
  return undefined;
}

export function mustActor(rows: Rows, requester: Requester, now: LeaderTime, level = Infinity): Actor {
  if (requester.kind === 'link') return actorOfLink(rows, requester.id, now, level);
  if (requester.kind === 's3') {
    const caller = requester.id === '' ? undefined : mustActor(rows, { kind: 'key', id: requester.id }, now);
    return s3Actor(rows, requester, { caller, owner: (uid) => actorWithUid(rows, uid) });
  }
  const key = liveKey(rows, requester.id, now);
  const actor = key !== undefined && key.use !== 'metrics' ? actorNamed(rows, key.user, key.scopes) : undefined;
  if (key === undefined || actor === undefined) throw refusal('key-refused', { key: requester.id });
  if (requester.as === undefined) return mayAdminister(rows, key) ? { ...actor, isAdmin: true } : actor;
  if (!isUnrestrictedRoot(actor))
    throw refusal('permission-denied', { reason: 'acting as another user requires an unrestricted root key' });
  if (isRemovedUid(rows, requester.as)) throw refusal('key-refused', { uid: requester.as });
  return actorWithUid(rows, requester.as === 0 ? nobody.uid : requester.as);
}

/** Returns undefined for an unknown, expired or revoked key. Does not check whether its user is disabled. */
export function liveKey(rows: Rows, id: string, now: LeaderTime): KeyRow | undefined {
  const key = rows.get(keyTable, id);
  const fact = rows.get(accessFact, 'only');
  if (key === undefined || fact === undefined || hasExpired(key.ends, now)) return undefined;
  return key.made >= fact.keysFrom || id === fact.firstKey ? key : undefined;
}

/** Returns undefined if the link is unknown, expired or revoked, or if the key that created it is no longer valid. */
export function liveLink(rows: Rows, id: string, now: LeaderTime): LinkRow | undefined {
  const link = rows.get(linkTable, id);
  if (link === undefined || hasExpired(link.ends, now) || link.made < (rows.get(accessFact, 'only')?.linksFrom ?? 0))
    return undefined;
  if (wasRemovedSince(rows, link.user, link.made)) return undefined;
  const isKeyInvalid = link.key === undefined ? isRevoked(rows, link) : liveKey(rows, link.key, now) === undefined;
  return isKeyInvalid ? undefined : link;
}

/** The key's fixed expiry. A browser key has none, because it stays valid as long as it is in use. */
export function fixedExpiryOf(key: KeyRow | undefined): LeaderTime | undefined {
  return key?.use === 'browser' ? undefined : key?.ends;
}

/** With an invitation, an administrator's key could otherwise shed its scopes or its expiry. */
function mayAdminister(rows: Rows, key: KeyRow): boolean {
  return key.scopes.length === 0 && fixedExpiryOf(key) === undefined && rows.get(userTable, key.user)?.role === 'admin';
}

function actorNamed(rows: Rows, name: string, scopes: readonly Scope[]): Actor | undefined {
  const user = rows.get(userTable, name);
  if (user?.state !== 'on') return undefined;
  return { name, uid: user.uid, gid: user.uid, groups: [user.uid, ...user.groups], scopes };
}

/** A uid that is not a user of the cluster belongs only to the group `nobody`. */
function actorWithUid(rows: Rows, uid: number): Actor {
  const name = userNameOf(rows, uid);
  if (name === undefined) return { name: `#${uid}`, uid, gid: nobody.uid, groups: [nobody.uid], scopes: [] };
  const actor = actorNamed(rows, name, []);
  if (actor === undefined) throw refusal('key-refused', { user: name });
  return actor;
}

/** A link grants its creator's current permissions, limited to the target that it was created for. */
function actorOfLink(rows: Rows, id: string, now: LeaderTime, level: number): Actor {
  const link = liveLink(rows, id, now);
  const scopes = link?.key === undefined ? [] : (rows.get(keyTable, link.key)?.scopes ?? []);
  const creator = link === undefined ? undefined : actorNamed(rows, link.user, scopes);
  if (link === undefined || creator === undefined) throw refusal('link-over');
  const scope = level < 5 ? scopeAtPath(rows, link.share) : boundScope(rows, link);
  return { ...creator, link: scope ?? emptyScope, linkMade: link.made };
}

function isRevoked(rows: Rows, { user, made, madeBy }: LinkRow): boolean {
  return (rows.get(revocationTable, user) ?? []).some(({ key, from, to }) =>
    key !== undefined && madeBy !== undefined ? key === madeBy : from <= made && made <= to,
  );
}
