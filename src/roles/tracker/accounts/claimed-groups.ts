// Turns the groups that an OpenID provider reports into names of this cluster. Two of the provider's groups must never
// become one, because that would give the members of one the files of the other.

import { hash } from 'node:crypto';
import { suggestUserName, userNamePattern } from '../../../model/access.ts';

/** `path`: the name of a claim, or names joined by dots, as in Keycloak's `realm_access.roles`. */
export function claimAt(claims: unknown, path: string): unknown {
  const field = (object: unknown, name: string): unknown =>
    typeof object === 'object' && object !== null && Object.hasOwn(object, name)
      ? Reflect.get(object, name)
      : undefined;
  return field(claims, path) ?? path.split('.').reduce(field, claims) ?? undefined;
}

/** Those that need no change come first, because a user can have only so many. */
export function groupNamesOf(claim: unknown): readonly string[] {
  // Zitadel sends an object with a field for each role.
  const isObject = typeof claim === 'object' && claim !== null && !Array.isArray(claim);
  const groups = (isObject ? Object.keys(claim) : [claim].flat())
    .filter((group) => (typeof group === 'string' && group !== '') || typeof group === 'number')
    .map(String);
  const plain = groups.flatMap((group) => plainName(group) ?? []);
  return [...new Set([...plain, ...groups.filter((group) => plainName(group) === undefined).map(adaptedName)])];
}

/** Only the case and Keycloak's leading slash are ignored. */
function plainName(group: string): string | undefined {
  const name = /^\/?([\w-]+)$/.exec(group)?.[1]?.toLowerCase();
  return name !== undefined && userNamePattern.test(name) ? name : undefined;
}

function adaptedName(group: string): string {
  const stem = suggestUserName(/^\W*\d/.test(group) ? `g-${group}` : group) || 'group';
  return `${stem.slice(0, 23).replace(/-$/, '')}-${hash('sha256', group).slice(0, 8)}`;
}
