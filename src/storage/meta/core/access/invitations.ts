// Invitations: each lets one machine or person in, once, under one name. Those that have ended go whenever the list changes.

import { unreachable } from '../../../../base/assert.ts';
import { limits } from '../../../../base/limits.ts';
import { hasEnded } from '../../../../model/access.ts';
import type { GuestRole } from '../../../../model/access-strings.ts';
import { type Context, refusal } from '../context.ts';
import type { Admission, ChangeOf } from './change.ts';
import { momentOf, mustFact } from './fact.ts';
import { type InvitationsFact, invitationsFact, userTable } from './records.ts';

/** A new invitation takes the place of an earlier one for the same guest. */
export function invite(context: Context, { invitation }: ChangeOf<'invite'>): void {
  const { role, name } = invitation;
  if (role === 'user' && context.draft.get(userTable, name) === undefined)
    throw refusal('no-such-user', { user: name });
  const { open, spent } = present(context);
  const others = open.filter((each) => each.role !== role || each.name !== name);
  if (others.length >= limits.invitationsMax)
    throw refusal('too-many', { hint: `At most ${limits.invitationsMax} invitations may be open.` });
  context.draft.put(invitationsFact, 'only', { open: [...others, invitation], spent });
}

export function withdraw(context: Context, { name }: ChangeOf<'withdraw'>): void {
  const { open, spent } = present(context);
  context.draft.put(invitationsFact, 'only', { open: open.filter((each) => each.name !== name), spent });
}

/** Uses the invitation up. Throws `invitation-refused`, and says no more: the caller has proved nothing. */
export function admit(
  context: Context,
  admission: Admission,
  guest: { readonly role: GuestRole; readonly name: string },
): void {
  const { open, spent } = present(context);
  const { authority, secret } = mustFact(context);
  const isCurrent = (number: number): boolean => number === authority.number && secret !== 'exposed';
  switch (admission.kind) {
    case 'invitation': {
      const row = open.find(
        ({ hash, role, name }) => hash === admission.hash && role === guest.role && name === guest.name,
      );
      if (row === undefined) throw refusal('invitation-refused');
      context.draft.put(invitationsFact, 'only', { open: open.filter((each) => each !== row), spent });
      return;
    }
    case 'made-from-secret':
      if (!isCurrent(admission.number) || spent.includes(admission.hash) || spent.length >= limits.nodesMax)
        throw refusal('invitation-refused');
      context.draft.put(invitationsFact, 'only', { open, spent: [...spent, admission.hash] });
      return;
    case 'holds-secret':
      if (!isCurrent(admission.number) || guest.role !== 'tracker') throw refusal('invitation-refused');
      return;
    default:
      unreachable(admission);
  }
}

function present(context: Context): InvitationsFact {
  const { open = [], spent = [] } = context.draft.get(invitationsFact, 'only') ?? {};
  return { open: open.filter(({ ends }) => !hasEnded(ends, momentOf(context))), spent };
}
