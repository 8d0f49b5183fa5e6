// Users, groups and keys. Users and groups share one id range, because each user has a group with the same name and id.
// Repeating a change that was already applied is not an error, so that clients can retry.

import { mustExist } from '../../../../base/assert.ts';
import type { LogIndex } from '../../../../base/ids.ts';
import { limits, day } from '../../../../base/limits.ts';
import { type Actor, firstUid, hasExpired, type LeaderTime, rootUser, timeAfter } from '../../../../model/access.ts';
import { isUnrestrictedRoot } from '../../../../model/permission.ts';
import { type Context, refusal } from '../context.ts';
import { fixedExpiryOf, liveKey } from './actor.ts';
import type { ChangeOf, HashedKey } from './change.ts';
import { type ChangeRequester, updateAccessFact, leaderTimeOf, mustAccessFact, safeTimeOf } from './fact.ts';
import { removeFolderReport } from './folder-reports.ts';
import { admit, invitationCreatorOf, withdrawCreatedBy, withdrawInvitationsOfAdmin } from './invitations.ts';
import {
  type KeyRow,
  keyTable,
  type AccountsFact,
  accountsFact,
  type UserRow,
  userTable,
  revocationTable,
  s3SecretTable,
} from './records.ts';
import { scopeDirectoryOf } from './restored-keys.ts';

type NewKey = Pick<KeyRow, 'user' | 'name' | 'use' | 'scopes' | 'ends' | 'madeBy' | 'folders'>;

export function addUser(context: Context, { name, uid: requestedUid, groups }: ChangeOf<'add-user'>): void {
  const { draft } = context;
  const accounts = accountsOf(context);
  if (accounts.groups.some((group) => group.name === name))
    throw refusal('exists', { user: name, hint: `A user or group named ${name} already exists.` });
  const other = accounts.groups.find(({ id }) => id === requestedUid);
  if (other !== undefined)
    throw refusal('exists', { uid: requestedUid, hint: `The id ${other.id} is already used by ${other.name}.` });
  const user = { name, id: requestedUid ?? freeId(accounts) };
  draft.put(accountsFact, 'only', {
    ...accounts,
    users: [...accounts.users, user],
    groups: [...accounts.groups, user],
  });
  draft.put(userTable, name, { uid: user.id, groups: groupIds(context, groups), state: 'on', keys: [], links: 0 });
}

export function changeUser(context: Context, { name, state, groups }: ChangeOf<'change-user'>): void {
  const user = mustUser(context, name);
  if (user.uid === 0 && state === 'off')
    throw refusal('permission-denied', { hint: 'root cannot be disabled. To revoke one of its keys: key remove ID' });
  if (state === 'off') withdrawInvitationsOfAdmin(context, user);
  context.draft.put(userTable, name, {
    ...user,
    state: state ?? user.state,
    groups: groups === undefined ? user.groups : groupIds(context, groups),
  });
}

/** A key cannot create a key that has more rights, or expires later, than itself. */
export function addKey(
  context: Context,
  { key, ends, ...options }: ChangeOf<'add-key'>,
  { actor, by }: ChangeRequester,
): void {
  const isOwn = actor?.name === options.user && actor.scopes.length === 0 && options.use === 'files';
  if (!isOwn && !isRoot(actor)) throw refusal('permission-denied');
  const expiryMax = by === undefined ? undefined : fixedExpiryOf(context.draft.get(keyTable, by.id));
  const expiry = earlier(ends, expiryMax);
  putKey(context, key, {
    user: options.user,
    name: options.name,
    use: options.use,
    scopes: options.scopes,
    ...(expiry === undefined ? {} : { ends: expiry }),
    ...(context.level < 5 || by === undefined ? {} : { madeBy: by.id }),
    ...(context.level < 5 || options.scopes.length === 0
      ? {}
      : { folders: options.scopes.map((scope) => scopeDirectoryOf(context.draft, scope)) }),
  });
}

/**
 * A key with scopes may revoke only itself. A browser key that removes itself is a logout, which keeps its links and
 * invitations.
 */
export function removeKey(context: Context, { id }: ChangeOf<'remove-key'>, { actor, by }: ChangeRequester): void {
  const row = context.draft.get(keyTable, id);
  const isOwn = row !== undefined && actor?.name === row.user && (actor.scopes.length === 0 || by?.id === id);
  if (row === undefined || (!isOwn && !managesKeysOf(actor, row.user))) throw refusal('no-such-key', { key: id });
  if (id === mustAccessFact(context).firstKey)
    throw refusal('permission-denied', {
      hint: 'This key is derived from the cluster secret. To revoke it: secret rotate',
    });
  dropKey(context, id);
  if (context.level < 5 || (row.use === 'browser' && by?.id === id)) return;
  withdrawCreatedBy(context, { id, user: row.user });
  if (row.use === 'browser') revokeLinks(context, id, row);
}

export function logIn(context: Context, { admission, user, key, name, browser }: ChangeOf<'log-in'>): void {
  const existing = context.draft.get(keyTable, key.id);
  if (existing?.hash === key.hash && existing.user === user) return;
  const madeBy = invitationCreatorOf(context, admission);
  admit(context, admission, { role: 'user', name: user });
  if (mustUser(context, user).state === 'off') throw refusal('invitation-refused');
  if (context.level >= 5) evictIdleBrowser(context, user);
  const ends =
    browser === undefined
      ? {}
      : { ends: timeAfter(leaderTimeOf(context), browser === 'day' ? day : limits.browserKeyMs) };
  putKey(context, key, {
    user,
    name,
    use: browser === 'in-use' ? 'browser' : 'files',
    scopes: [],
    ...ends,
    ...(madeBy === undefined ? {} : { madeBy }),
  });
}

export function putFirstKey(context: Context, key: HashedKey): void {
  putKey(context, key, { user: rootUser.name, name: 'from the secret', use: 'files', scopes: [] });
}

export function dropKey(context: Context, id: string): void {
  const { draft } = context;
  const row = draft.get(keyTable, id);
  if (row === undefined) return;
  draft.remove(keyTable, id);
  if (draft.get(s3SecretTable, id) !== undefined) draft.remove(s3SecretTable, id);
  removeFolderReport(context, id);
  draft.update(userTable, row.user, (user) => ({ ...user, keys: user.keys.filter((each) => each !== id) }));
  if (row.use === 'metrics')
    updateAccessFact(context, { metricsKeys: mustAccessFact(context).metricsKeys.filter((each) => each !== id) });
}

export function mustUser({ draft }: Context, name: string): UserRow {
  const user = draft.get(userTable, name);
  if (user === undefined) throw refusal('no-such-user', { user: name });
  return user;
}

/** Whether the actor may list and revoke the keys of this user. */
export function managesKeysOf(actor: Actor | undefined, user: string): boolean {
  return isRoot(actor) || (actor?.isAdmin === true && user !== rootUser.name);
}

export function isRoot(actor: Actor | undefined): boolean {
  return actor !== undefined && isUnrestrictedRoot(actor);
}

/** The links of a browser key outlive the key's row, so its revocation needs a record of its own. */
function revokeLinks(context: Context, key: string, { user, made }: KeyRow): void {
  const { draft, index } = context;
  if (mustUser(context, user).links === 0) return;
  const now = leaderTimeOf(context);
  const all = [
    ...(draft.get(revocationTable, user) ?? []).filter(({ ends }) => !hasExpired(ends, safeTimeOf(context))),
    { key, from: made, to: index, ends: timeAfter(now, limits.shareMsMax) },
  ];
  const [first, second, ...rest] = all;
  const isFull = all.length > limits.revocationsPerUserMax && first !== undefined && second !== undefined;
  draft.put(
    revocationTable,
    user,
    isFull ? [{ from: Math.min(first.from, second.from) as LogIndex, to: second.to, ends: second.ends }, ...rest] : all,
  );
}

/** Browsers that were never logged out must not prevent a user from logging in. */
function evictIdleBrowser(context: Context, user: string): void {
  const keys = mustUser(context, user).keys.filter(
    (id) => liveKey(context.draft, id, safeTimeOf(context)) !== undefined,
  );
  if (keys.length < limits.keysPerUserMax) return;
  const browsers = keys.flatMap((id) => {
    const key = context.draft.get(keyTable, id);
    return key?.use === 'browser' ? [{ id, usedMs: key.usedMs ?? key.madeMs }] : [];
  });
  const [leastRecent] = browsers.sort((left, right) => left.usedMs - right.usedMs);
  if (leastRecent !== undefined) dropKey(context, leastRecent.id);
}

/** First drops the user's expired and revoked keys, so that they do not count toward the limit. */
function putKey(context: Context, { id, hash }: HashedKey, options: NewKey): void {
  const { draft } = context;
  const now = leaderTimeOf(context);
  const existing = draft.get(keyTable, id);
  if (existing?.hash === hash && existing.user === options.user) return;
  if (existing !== undefined || hasExpired(options.ends, now)) throw refusal('exists', { key: id });
  for (const each of mustUser(context, options.user).keys)
    if (liveKey(draft, each, safeTimeOf(context)) === undefined) dropKey(context, each);
  const user = mustUser(context, options.user);
  const { metricsKeys, firstKey } = mustAccessFact(context);
  const isFull =
    user.keys.length >= limits.keysPerUserMax ||
    (options.use === 'metrics' && metricsKeys.length >= limits.keysPerUserMax);
  if (isFull && id !== firstKey)
    throw refusal('too-many', {
      hint: `A user cannot have more than ${limits.keysPerUserMax} keys. To revoke one: key remove ID`,
    });
  draft.put(keyTable, id, { ...options, hash, made: context.index, madeMs: now.wallMs });
  draft.put(userTable, options.user, { ...user, keys: [...user.keys, id] });
  if (options.use === 'metrics') updateAccessFact(context, { metricsKeys: [...metricsKeys, id] });
}

function earlier(left: LeaderTime | undefined, right: LeaderTime | undefined): LeaderTime | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return {
    age: Math.min(left.age, right.age) as LeaderTime['age'],
    wallMs: Math.min(left.wallMs, right.wallMs) as LeaderTime['wallMs'],
  };
}

/** Creates any groups that do not exist yet. */
export function groupIds(context: Context, names: readonly string[]): readonly number[] {
  const ids = [...new Set(names)].map((name) => {
    const accounts = accountsOf(context);
    const existing = accounts.groups.find((group) => group.name === name);
    if (existing !== undefined) return existing.id;
    const id = freeId(accounts);
    context.draft.put(accountsFact, 'only', { ...accounts, groups: [...accounts.groups, { name, id }] });
    return id;
  });
  if (accountsOf(context).groups.length > limits.usersAndGroupsMax)
    throw refusal('too-many', {
      hint: `A cluster cannot have more than ${limits.usersAndGroupsMax} users and groups.`,
    });
  return ids;
}

function freeId({ groups, freeFrom = firstUid }: AccountsFact): number {
  const taken = new Set(groups.map(({ id }) => id));
  let id = freeFrom;
  while (taken.has(id)) id += 1;
  return id;
}

function accountsOf({ draft }: Context): AccountsFact {
  return mustExist(draft.get(accountsFact, 'only'), 'the accounts row is created with the first secret');
}
