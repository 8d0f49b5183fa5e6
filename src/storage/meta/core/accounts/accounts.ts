// Changes to accounts at format level 5: profiles, external identities, and the removal of users. The routes decide who
// may request them.

import { limits } from '../../../../base/limits.ts';
import { firstUid, nobody, operators, rootUser } from '../../../../model/access.ts';
import type { ChangeOf } from '../access/change.ts';
import { withdraw, withdrawInvitationsOfAdmin } from '../access/invitations.ts';
import { accountsFact, linkTable, revocationTable, type UserRow, userTable } from '../access/records.ts';
import { dropKey, groupIds, mustUser } from '../access/users.ts';
import { type Context, refusal } from '../context.ts';
import { leasesOf, recallLeases } from '../leases/tree-leases.ts';
import { revokeGrantsTo } from '../sharing/grants.ts';
import { userWithIdentity } from './lookup.ts';
import { startCounting } from './owned-bytes.ts';
import { type Profile, profileTable, removedUsersFact, vaultTable } from './records.ts';

export function setProfile(context: Context, { name, displayName, quotaBytes, purge }: ChangeOf<'set-profile'>): void {
  const { uid } = mustPerson(context, name);
  updateProfile(context, name, {
    ...(displayName === undefined ? {} : { displayName: displayName || undefined }),
    ...(quotaBytes === undefined ? {} : { quotaBytes: quotaBytes || undefined }),
    ...(purge === undefined ? {} : { purge: purge === 'allowed' ? purge : undefined }),
  });
  if ((quotaBytes ?? 0) > 0 || purge === 'allowed') startCounting(context, [uid]);
  // A mount cannot check a quota while it buffers changes.
  if ((quotaBytes ?? 0) > 0)
    recallLeases(
      context,
      leasesOf(context.draft).flatMap(({ user, top }) => (user === name ? [top] : [])),
    );
}

export function setRole(context: Context, { name, role }: ChangeOf<'set-role'>): void {
  const before = mustPerson(context, name);
  const { role: _former, ...user } = before;
  if (role !== 'admin') withdrawInvitationsOfAdmin(context, before);
  context.draft.put(userTable, name, role === 'admin' ? { ...user, role } : user);
}

/** It compares with the stored value, so that two logins cannot use one code. */
export function setSecondFactor(
  context: Context,
  { name, why, replaces, sealed }: ChangeOf<'set-second-factor'>,
): void {
  mustPerson(context, name);
  if (context.draft.get(vaultTable, `second factor ${name}`) !== replaces) throw refusal('code-refused');
  // A login link that is already on its way would bypass the factor.
  if (why === 'on') withdraw(context, { name, role: 'user' });
  setSecret(context, { kind: 'set-secret', name: `second factor ${name}`, ...(sealed !== undefined && { sealed }) });
}

/** Links a user to an account at the identity provider, and replaces the groups that the provider assigned before. */
export function setIdentity(context: Context, { name, identity, groups }: ChangeOf<'set-identity'>): void {
  const { draft } = context;
  const user = mustPerson(context, name);
  if (identity !== undefined && (userWithIdentity(draft, identity) ?? name) !== name)
    throw refusal('exists', { hint: 'This account of the identity provider is already connected to another user.' });
  const { claimedGroups: before = [] } = draft.get(profileTable, name) ?? {};
  const assigned = user.groups.filter((gid) => !before.includes(gid));
  // A provider must not be able to appoint operators, or to open the files of a user's own group.
  const allowed = groups.filter((group) => group !== operators.name && draft.get(userTable, group) === undefined);
  const claimedGroups = groupIds(context, allowed.slice(0, limits.groupsPerUserMax - assigned.length)).filter(
    (gid) => !assigned.includes(gid),
  );
  draft.put(userTable, name, { ...user, groups: [...assigned, ...claimedGroups] });
  updateProfile(context, name, { identity, claimedGroups });
}

/** Leaves the user's files unchanged. The name can be used again, but the uid is not assigned automatically. */
export function removeUser(context: Context, { name }: ChangeOf<'remove-user'>): void {
  const { draft, index } = context;
  const removed = mustPerson(context, name);
  const { uid, keys } = removed;
  withdrawInvitationsOfAdmin(context, removed);
  for (const id of keys) dropKey(context, id);
  withdraw(context, { name, role: 'user' });
  revokeGrantsTo(draft, uid);
  draft.remove(userTable, name);
  draft.remove(revocationTable, name);
  draft.remove(vaultTable, `password ${name}`);
  draft.put(profileTable, name, { removedAt: index });
  if (context.level >= 6) {
    draft.remove(vaultTable, `second factor ${name}`);
    const earlier = draft.get(removedUsersFact, 'only') ?? [];
    draft.put(removedUsersFact, 'only', [...earlier, { name, id: uid }].slice(-limits.usersAndGroupsMax));
  }
  draft.update(accountsFact, 'only', ({ users, groups, freeFrom = firstUid }) => ({
    users: users.filter(({ id }) => id !== uid),
    groups: groups.filter(({ id }) => id !== uid),
    freeFrom: uid >= freeFrom && uid <= freeFrom + limits.usersAndGroupsMax ? uid + 1 : freeFrom,
  }));
  for (const other of draft.get(accountsFact, 'only')?.users ?? [])
    draft.update(userTable, other.name, (user) => ({ ...user, groups: user.groups.filter((gid) => gid !== uid) }));
}

export function setSecret(context: Context, { name, sealed }: ChangeOf<'set-secret'>): void {
  const [kind, owner = ''] = name.split(' ');
  if (kind === 'password') mustPerson(context, owner);
  if (sealed === undefined) context.draft.remove(vaultTable, name);
  else if (kind !== 'link' || context.draft.get(linkTable, owner) !== undefined)
    context.draft.put(vaultTable, name, sealed);
}

function updateProfile(
  { draft }: Context,
  name: string,
  change: { [Field in keyof Profile]: Profile[Field] | undefined },
): void {
  draft.put(profileTable, name, { ...draft.get(profileTable, name), ...change } as Profile);
}

function mustPerson(context: Context, name: string): UserRow {
  const user = mustUser(context, name);
  if (name === rootUser.name || name === nobody.name)
    throw refusal('permission-denied', {
      hint: `${name} is a built-in user, which cannot be removed or have a profile or password.`,
    });
  return user;
}
