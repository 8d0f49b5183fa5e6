// Users, groups and keys. Users and groups share one id range, because each user has a group with the same name and id.
// Repeating a change that was already applied is not an error, so that clients can retry.

import { mustExist } from '../../../../base/assert.ts';
import type { LogIndex } from '../../../../base/ids.ts';
import { limits, day } from '../../../../base/limits.ts';
import { type Actor, firstUid, hasEnded, type Moment, rootUser, later } from '../../../../model/access.ts';
import { isAlmighty } from '../../../../model/permission.ts';
import { type Context, refusal } from '../context.ts';
import { liveKey } from './actor.ts';
import type { ChangeOf, HashedKey } from './change.ts';
import { type Asking, changeFact, momentOf, mustFact } from './fact.ts';
import { admit, makerOf, withdrawMadeBy } from './invitations.ts';
import {
  type KeyRow,
  keyTable,
  type PeopleFact,
  peopleFact,
  type UserRow,
  userTable,
  revocationTable,
  s3SecretTable,
} from './records.ts';
import { keyFolderOf } from './restored-keys.ts';

type NewKey = Pick<KeyRow, 'user' | 'name' | 'use' | 'scopes' | 'ends' | 'madeBy' | 'folders'>;

export function addUser(context: Context, { name, uid: wished, groups }: ChangeOf<'add-user'>): void {
  const { draft } = context;
  const people = peopleOf(context);
  if (people.groups.some((group) => group.name === name))
    throw refusal('exists', { user: name, hint: `A user or group named ${name} already exists.` });
  const other = people.groups.find(({ id }) => id === wished);
  if (other !== undefined)
    throw refusal('exists', { uid: wished, hint: `The id ${other.id} is already used by ${other.name}.` });
  const user = { name, id: wished ?? freeId(people) };
  draft.put(peopleFact, 'only', { ...people, users: [...people.users, user], groups: [...people.groups, user] });
  draft.put(userTable, name, { uid: user.id, groups: groupIds(context, groups), state: 'on', keys: [], links: 0 });
}

export function changeUser(context: Context, { name, state, groups }: ChangeOf<'change-user'>): void {
  const user = mustUser(context, name);
  if (user.uid === 0 && state === 'off')
    throw refusal('permission-denied', { hint: 'root cannot be disabled. To revoke one of its keys: key remove ID' });
  context.draft.put(userTable, name, {
    ...user,
    state: state ?? user.state,
    groups: groups === undefined ? user.groups : groupIds(context, groups),
  });
}

/** A key cannot create a key that has more rights, or expires later, than itself. */
export function addKey(context: Context, { key, ends, ...wish }: ChangeOf<'add-key'>, { actor, by }: Asking): void {
  const isOwn = actor?.name === wish.user && actor.scopes.length === 0 && wish.use === 'files';
  if (!isOwn && !isRoot(actor)) throw refusal('permission-denied');
  const bound = by === undefined ? undefined : fixedEndOf(context.draft.get(keyTable, by.id));
  const end = earlier(ends, bound);
  putKey(context, key, {
    user: wish.user,
    name: wish.name,
    use: wish.use,
    scopes: wish.scopes,
    ...(end === undefined ? {} : { ends: end }),
    ...(context.level < 5 || by === undefined ? {} : { madeBy: by.id }),
    ...(context.level < 5 || wish.scopes.length === 0
      ? {}
      : { folders: wish.scopes.map((scope) => keyFolderOf(context.draft, scope)) }),
  });
}

/**
 * A key with scopes may revoke only itself. A browser key that removes itself is a logout, which keeps its links and
 * invitations.
 */
export function removeKey(context: Context, { id }: ChangeOf<'remove-key'>, { actor, by }: Asking): void {
  const row = context.draft.get(keyTable, id);
  const isOwn = row !== undefined && actor?.name === row.user && (actor.scopes.length === 0 || by?.id === id);
  if (row === undefined || (!isOwn && !isRoot(actor))) throw refusal('no-such-key', { key: id });
  if (id === mustFact(context).firstKey)
    throw refusal('permission-denied', {
      hint: 'This key is derived from the cluster secret. To revoke it: secret rotate',
    });
  dropKey(context, id);
  if (context.level < 5 || (row.use === 'browser' && by?.id === id)) return;
  withdrawMadeBy(context, { id, user: row.user });
  if (row.use === 'browser') revokeLinks(context, id, row);
}

export function logIn(context: Context, { admission, user, key, name, browser }: ChangeOf<'log-in'>): void {
  const known = context.draft.get(keyTable, key.id);
  if (known?.hash === key.hash && known.user === user) return;
  const madeBy = makerOf(context, admission);
  admit(context, admission, { role: 'user', name: user });
  if (mustUser(context, user).state === 'off') throw refusal('invitation-refused');
  if (context.level >= 5) evictIdleBrowser(context, user);
  const ends =
    browser === undefined ? {} : { ends: later(momentOf(context), browser === 'day' ? day : limits.browserKeyMs) };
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
  draft.update(userTable, row.user, (user) => ({ ...user, keys: user.keys.filter((each) => each !== id) }));
  if (row.use === 'metrics')
    changeFact(context, { metricsKeys: mustFact(context).metricsKeys.filter((each) => each !== id) });
}

export function mustUser({ draft }: Context, name: string): UserRow {
  const user = draft.get(userTable, name);
  if (user === undefined) throw refusal('no-such-user', { user: name });
  return user;
}

/** The key's fixed expiry. A browser key has none, because it stays valid as long as it is in use. */
export function fixedEndOf(key: KeyRow | undefined): Moment | undefined {
  return key?.use === 'browser' ? undefined : key?.ends;
}

export function isRoot(actor: Actor | undefined): boolean {
  return actor !== undefined && isAlmighty(actor);
}

/** The links of a browser key outlive the key's row, so its revocation needs a record of its own. */
function revokeLinks(context: Context, key: string, { user, made }: KeyRow): void {
  const { draft, index } = context;
  if (mustUser(context, user).links === 0) return;
  const now = momentOf(context);
  const all = [
    ...(draft.get(revocationTable, user) ?? []).filter(({ ends }) => !hasEnded(ends, now)),
    { key, from: made, to: index, ends: later(now, limits.shareMsMax) },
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
  const keys = mustUser(context, user).keys.filter((id) => liveKey(context.draft, id, momentOf(context)) !== undefined);
  if (keys.length < limits.keysPerUserMax) return;
  const browsers = keys.flatMap((id) => {
    const key = context.draft.get(keyTable, id);
    return key?.use === 'browser' ? [{ id, usedMs: key.usedMs ?? key.madeMs }] : [];
  });
  const [idlest] = browsers.sort((left, right) => left.usedMs - right.usedMs);
  if (idlest !== undefined) dropKey(context, idlest.id);
}

/** First drops the user's expired and revoked keys, so that they do not count toward the limit. */
function putKey(context: Context, { id, hash }: HashedKey, wish: NewKey): void {
  const { draft } = context;
  const now = momentOf(context);
  const known = draft.get(keyTable, id);
  if (known?.hash === hash && known.user === wish.user) return;
  if (known !== undefined || hasEnded(wish.ends, now)) throw refusal('exists', { key: id });
  for (const each of mustUser(context, wish.user).keys)
    if (liveKey(draft, each, now) === undefined) dropKey(context, each);
  const user = mustUser(context, wish.user);
  const { metricsKeys, firstKey } = mustFact(context);
  const isFull =
    user.keys.length >= limits.keysPerUserMax ||
    (wish.use === 'metrics' && metricsKeys.length >= limits.keysPerUserMax);
  if (isFull && id !== firstKey)
    throw refusal('too-many', {
      hint: `A user cannot have more than ${limits.keysPerUserMax} keys. To revoke one: key remove ID`,
    });
  draft.put(keyTable, id, { ...wish, hash, made: context.index, madeMs: now.wallMs });
  draft.put(userTable, wish.user, { ...user, keys: [...user.keys, id] });
  if (wish.use === 'metrics') changeFact(context, { metricsKeys: [...metricsKeys, id] });
}

function earlier(left: Moment | undefined, right: Moment | undefined): Moment | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return {
    age: Math.min(left.age, right.age) as Moment['age'],
    wallMs: Math.min(left.wallMs, right.wallMs) as Moment['wallMs'],
  };
}

/** Creates any groups that do not exist yet. */
function groupIds(context: Context, names: readonly string[]): readonly number[] {
  const ids = [...new Set(names)].map((name) => {
    const people = peopleOf(context);
    const known = people.groups.find((group) => group.name === name);
    if (known !== undefined) return known.id;
    const id = freeId(people);
    context.draft.put(peopleFact, 'only', { ...people, groups: [...people.groups, { name, id }] });
    return id;
  });
  if (peopleOf(context).groups.length > limits.usersAndGroupsMax)
    throw refusal('too-many', {
      hint: `A cluster cannot have more than ${limits.usersAndGroupsMax} users and groups.`,
    });
  return ids;
}

function freeId({ groups, freeFrom = firstUid }: PeopleFact): number {
  const taken = new Set(groups.map(({ id }) => id));
  let id = freeFrom;
  while (taken.has(id)) id += 1;
  return id;
}

function peopleOf({ draft }: Context): PeopleFact {
  return mustExist(draft.get(peopleFact, 'only'), 'the first secret made root');
}
