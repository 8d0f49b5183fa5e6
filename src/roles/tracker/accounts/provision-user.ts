// Finds or creates the user for an account of the OpenID provider. Only the issuer and the subject identify the
// account: at many providers, people can choose their own name and mail address.

import * as v from 'valibot';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { homesPath, suggestUserName } from '../../../model/access.ts';
import type { OpenIdClaims } from '../../../platform/outbound/openid-client.ts';
import { displayName } from '../../../protocol/access-api.ts';
import type { OpenIdSettings } from '../../../protocol/account-api.ts';
import { printable } from '../../../protocol/schema/values.ts';
import { mustActor } from '../../../storage/meta/core/access/actor.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { utf8 } from '../../../storage/meta/core/records/key.ts';
import { below } from '../../../storage/meta/past-view.ts';
import { accountsFact, userTable } from '../../../storage/meta/core/access/records.ts';
import { userWithIdentity } from '../../../storage/meta/core/accounts/lookup.ts';
import { type ExternalIdentity, profileTable, vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import { lookUp } from '../../../storage/meta/core/leases/tree-footprint.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { addUser, clusterCreator } from '../access/add-user.ts';
import { nowOf, proposeAccessChanges, readRows } from '../access/route-helpers.ts';
import type { AccountApiDeps } from './account-api.ts';
import { claimAt, groupNamesOf } from './claimed-groups.ts';
import { formerIssuers } from './former-issuers.ts';
import { formerAccountName, rememberAccount } from './removed-users.ts';
import { mustHaveNoSecondFactor } from './second-factors.ts';

interface ProviderLogin {
  readonly claims: OpenIdClaims;
  readonly settings: OpenIdSettings;
  /** The key of the user to connect the account to. */
  readonly connects: string | undefined;
}

export async function provisionUser(
  { claims, settings, connects }: ProviderLogin,
  deps: AccountApiDeps,
  signal: AbortSignal,
): Promise<{ readonly user: string; readonly identity: ExternalIdentity }> {
  const identity = { issuer: claims.iss, subject: claims.sub };
  if (!v.is(printable(255), identity.subject))
    throw new OffshoreError('openid-failed', { hint: 'The provider sent an invalid subject.' });
  const known = await readRows(deps, signal, async (view) => {
    if (connects !== undefined) {
      const { name: user } = mustActor(view, { kind: 'key', id: connects }, nowOf(deps));
      mustHaveNoSecondFactor(
        view,
        { user, hint: "Turn it off under Account, and use the provider's instead." },
        deps.vault,
      );
      return user;
    }
    const name = userWithIdentity(view, identity);
    if (name !== undefined && view.get(userTable, name)?.state !== 'on')
      throw new OffshoreError('openid-failed', { hint: 'Your user is disabled.' });
    if (name !== undefined) return name;
    if (formerIssuers(view, identity.issuer).some(({ issuer }) => userWithIdentity(view, { ...identity, issuer })))
      throw new OffshoreError('openid-failed', {
        hint: 'The address of the provider has changed. Ask root to carry over its users under Settings.',
      });
    // At any issuer, so that a removed person does not return when the provider moves.
    const [mark] = await view.scan(vaultTable, below(utf8(formerAccountName({ ...identity, issuer: '' }))), 1);
    if (mark !== undefined)
      throw new OffshoreError('openid-failed', {
        hint: `This ${settings.label} account was disconnected, or its user was removed. Ask root for a login link, and connect it again under Account.`,
      });
    return undefined;
  });
  if (known !== undefined && connects !== undefined)
    await rememberAccount({ user: known, by: { kind: 'key', id: connects } }, deps, signal);
  if (known === undefined && !settings.createsUsers)
    throw new OffshoreError('openid-failed', {
      hint: `This ${settings.label} account is not connected to a user. Log in with an invitation first, and connect it under Account.`,
    });
  const user = known ?? (await createUser(claims, deps, signal));
  const claim = settings.groupsClaim === undefined ? [] : claimAt(claims, settings.groupsClaim);
  const claimed = groupNamesOf(claim);
  const groups = await readRows(deps, signal, (view) => withinShare(view, claimed.slice(0, limits.groupsPerUserMax)));
  const changes: AccessChange[] = [{ kind: 'set-identity', name: user, identity, groups }];
  if (known === undefined && v.is(displayName, claims['name']))
    changes.push({ kind: 'set-profile', name: user, displayName: claims['name'] });
  await proposeAccessChanges(deps.proposer, { by: undefined, changes }, signal);
  const ignored = await readRows(deps, signal, (view) => {
    const [gids = [], all = []] = [view.get(userTable, user)?.groups, view.get(accountsFact, 'only')?.groups];
    const assigned = new Set(all.filter(({ id }) => gids.includes(id)).map(({ name }) => name));
    return claimed.filter((name) => !assigned.has(name));
  });
  if (ignored.length > 0)
    deps.log.warn('openid.groups-ignored', { user, groups: ignored.slice(0, limits.groupsPerUserMax).join(' ') });
  if (claim === undefined) deps.log.warn('openid.groups-missing', { user, claim: settings.groupsClaim ?? '' });
  return { user, identity };
}

/** Without them, a login would give a new user a meaningless name, or remove a user's groups. */
export function hasNeededClaims(claims: OpenIdClaims, { groupsClaim }: OpenIdSettings): boolean {
  return wantedName(claims) !== '' && (groupsClaim === undefined || claimAt(claims, groupsClaim) !== undefined);
}

/** `upn` is of AD FS. */
function wantedName(claims: OpenIdClaims): string {
  const names = ['preferred_username', 'name', 'upn', 'email'].map((name) => claims[name]);
  return names.find((each): each is string => typeof each === 'string' && each !== '') ?? '';
}

/** At some providers anyone can create groups. They must leave room for users, because groups are never deleted. */
function withinShare(rows: Rows, names: readonly string[]): readonly string[] {
  const { users = [], groups = [] } = rows.get(accountsFact, 'only') ?? {};
  if (groups.length - users.length < limits.usersAndGroupsMax / 2) return names;
  return names.filter((name) => groups.some((group) => group.name === name));
}

/** A name that is or was in use gets a number, so that the new user inherits no home and no bucket policy. */
async function createUser(claims: OpenIdClaims, deps: AccountApiDeps, signal: AbortSignal): Promise<string> {
  const stem = suggestUserName(wantedName(claims).replace(/@.*/s, '')).slice(0, 26) || 'user';
  const name = await readRows(deps, signal, (view) => {
    const groups = new Set(view.get(accountsFact, 'only')?.groups.map((group) => group.name));
    const isTaken = (each: string): boolean =>
      groups.has(each) ||
      ['anyone', 'cluster'].includes(each) ||
      view.get(profileTable, each) !== undefined ||
      lookUp(view, { path: `${homesPath}/${each}`, follow: 'never' })?.kind === 'entry';
    let candidate = stem;
    for (let number = 2; isTaken(candidate); number += 1) candidate = `${stem}${number}`;
    return candidate;
  });
  await addUser(clusterCreator, { name, groups: [] }, deps, signal);
  return name;
}
