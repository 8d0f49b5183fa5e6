// Invitations. Each admits one machine or person, once, under one name. Expired invitations are removed whenever the
// list changes.

import { unreachable } from '../../../../base/assert.ts';
import { limits } from '../../../../base/limits.ts';
import { type Requester, hasExpired } from '../../../../model/access.ts';
import type { InviteeRole } from '../../../../model/access-strings.ts';
import { userWithIdentity } from '../accounts/lookup.ts';
import { vaultTable } from '../accounts/records.ts';
import { type Context, refusal } from '../context.ts';
import type { Admission, ChangeOf } from './change.ts';
import { mustAccessFact, safeTimeOf } from './fact.ts';
import {
  type InvitationRow,
  type InvitationsFact,
  invitationsFact,
  keyTable,
  type UserRow,
  userTable,
} from './records.ts';

/** A new invitation replaces an earlier one for the same invitee. */
export function invite(context: Context, { invitation }: ChangeOf<'invite'>, by: Requester | undefined): void {
  const { role, name } = invitation;
  if (role === 'user' && context.draft.get(userTable, name) === undefined)
    throw refusal('no-such-user', { user: name });
  const { open, spent, makers = [] } = currentInvitations(context);
  const others = open.filter((each) => each.role !== role || each.name !== name);
  const isCounted = (each: InvitationRow): boolean => context.level < 5 || each.role !== 'user';
  if (isCounted(invitation) && others.filter(isCounted).length >= limits.invitationsMax)
    throw refusal('too-many', {
      hint: `A cluster cannot have more than ${limits.invitationsMax} pending invitations.`,
    });
  const creator = context.level < 5 || by === undefined ? [] : [{ hash: invitation.hash, key: by.id }];
  save(context, { open: [...others, invitation], spent, makers: [...makers, ...creator] });
}

export function withdraw(
  context: Context,
  { name, role }: { readonly name: string; readonly role?: InviteeRole },
): void {
  const fact = currentInvitations(context);
  save(context, { ...fact, open: fact.open.filter((each) => each.name !== name || each.role !== (role ?? each.role)) });
}

/**
 * Withdraws the invitations that a revoked key created. Invitations of format level 4 do not record their key, so any
 * invitation for the key's user is withdrawn: it may be that key's device code.
 */
export function withdrawCreatedBy(context: Context, key: { readonly id: string; readonly user: string }): void {
  const fact = currentInvitations(context);
  const makers = new Map(fact.makers?.map((creator) => [creator.hash, creator.key]));
  const isCreatedByKey = ({ hash, role, name }: InvitationRow): boolean =>
    makers.has(hash) ? makers.get(hash) === key.id : role === 'user' && name === key.user;
  save(context, { ...fact, open: fact.open.filter((each) => !isCreatedByKey(each)) });
}

/**
 * Call when a user stops administering. A browser's invitations outlast its key, so those of any key that no longer
 * exists are withdrawn too.
 */
export function withdrawInvitationsOfAdmin(context: Context, { role, keys }: UserRow): void {
  if (role !== 'admin') return;
  const fact = currentInvitations(context);
  const suspect = (fact.makers ?? []).filter(
    ({ key }) => keys.includes(key) || context.draft.get(keyTable, key) === undefined,
  );
  const hashes = new Set(suspect.map(({ hash }) => hash));
  save(context, { ...fact, open: fact.open.filter(({ hash }) => !hashes.has(hash)) });
}

/** The key that created an open invitation, if it is known. */
export function invitationCreatorOf(context: Context, admission: Admission): string | undefined {
  if (admission.kind !== 'invitation') return undefined;
  return currentInvitations(context).makers?.find(({ hash }) => hash === admission.hash)?.key;
}

/** Consumes the invitation. Throws `invitation-refused` without details, because the caller is unauthenticated. */
export function admit(
  context: Context,
  admission: Admission,
  invitee: { readonly role: InviteeRole; readonly name: string },
): void {
  const fact = currentInvitations(context);
  const { open, spent } = fact;
  const { authority, secret } = mustAccessFact(context);
  const isCurrent = (number: number): boolean => number === authority.number && secret !== 'exposed';
  switch (admission.kind) {
    case 'invitation': {
      const row = open.find(
        ({ hash, role, name }) => hash === admission.hash && role === invitee.role && name === invitee.name,
      );
      if (row === undefined) throw refusal('invitation-refused');
      save(context, { ...fact, open: open.filter((each) => each !== row) });
      return;
    }
    case 'made-from-secret':
      if (!isCurrent(admission.number) || spent.includes(admission.hash) || spent.length >= limits.nodesMax)
        throw refusal('invitation-refused');
      save(context, { ...fact, spent: [...spent, admission.hash] });
      return;
    case 'holds-secret':
      if (!isCurrent(admission.number) || invitee.role !== 'tracker') throw refusal('invitation-refused');
      return;
    case 'password':
      if (invitee.role !== 'user' || context.draft.get(vaultTable, `password ${invitee.name}`) !== admission.sealed)
        throw refusal('login-refused');
      return;
    case 'identity':
      if (invitee.role !== 'user' || userWithIdentity(context.draft, admission.identity) !== invitee.name)
        throw refusal('login-refused');
      return;
    default:
      unreachable(admission);
  }
}

function currentInvitations(context: Context): InvitationsFact {
  const { open = [], spent = [], makers = [] } = context.draft.get(invitationsFact, 'only') ?? {};
  return { open: open.filter(({ ends }) => !hasExpired(ends, safeTimeOf(context))), spent, makers };
}

function save({ draft }: Context, { open, spent, makers = [] }: InvitationsFact): void {
  const hashes = new Set(open.map(({ hash }) => hash));
  const remaining = makers.filter(({ hash }) => hashes.has(hash));
  draft.put(invitationsFact, 'only', remaining.length === 0 ? { open, spent } : { open, spent, makers: remaining });
}
