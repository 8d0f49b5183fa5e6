// Users who are connected to another issuer than the current one. Only root knows whether the provider has moved or was
// replaced, so an equal subject at the new issuer neither becomes such a user nor gets a new one until root decides.

import type { Requester } from '../../../model/access.ts';
import type { FormerIssuer, FormerIssuerChoice } from '../../../protocol/account-api.ts';
import { accountsFact } from '../../../storage/meta/core/access/records.ts';
import { userWithIdentity } from '../../../storage/meta/core/accounts/lookup.ts';
import { profileTable } from '../../../storage/meta/core/accounts/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { proposeAccessChanges, readRows } from '../access/route-helpers.ts';
import type { AccountApiDeps } from './account-api.ts';

export function formerIssuers(rows: Rows, current: string): readonly FormerIssuer[] {
  const users = new Map<string, string[]>();
  for (const { name } of rows.get(accountsFact, 'only')?.users ?? []) {
    const issuer = rows.get(profileTable, name)?.identity?.issuer;
    // Earlier releases stored the issuer as it was typed.
    if (issuer !== undefined && new URL(issuer).href !== new URL(current).href)
      users.set(issuer, [...(users.get(issuer) ?? []), name]);
  }
  return [...users].map(([issuer, names]) => ({ issuer, users: names }));
}

/** A user whose subject is already connected at the current issuer stays as they are. */
export async function settleFormerIssuer(
  { issuer, action }: FormerIssuerChoice,
  { current, by }: { readonly current: string; readonly by: Requester | undefined },
  deps: AccountApiDeps,
  signal: AbortSignal,
): Promise<void> {
  const former = await readRows(deps, signal, (view) => formerIssuers(view, current));
  for (const name of former.find((each) => each.issuer === issuer)?.users ?? []) {
    const change = await readRows(deps, signal, (view) => {
      const { identity: old, claimedGroups = [] } = view.get(profileTable, name) ?? {};
      if (old?.issuer !== issuer) return undefined;
      if (action === 'disconnect') return { groups: [] };
      const identity = { issuer: current, subject: old.subject };
      const groups = view.get(accountsFact, 'only')?.groups.filter(({ id }) => claimedGroups.includes(id)) ?? [];
      return userWithIdentity(view, identity) ? undefined : { identity, groups: groups.map((group) => group.name) };
    });
    if (change !== undefined)
      await proposeAccessChanges(deps.proposer, { by, changes: [{ kind: 'set-identity', name, ...change }] }, signal);
  }
}
