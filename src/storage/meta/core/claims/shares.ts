// Per-user limits for small tables whose rows record their user.

import { limits } from '../../../../base/limits.ts';
import type { Context } from '../context.ts';

/**
 * Whether the user holds three times as many rows as remain free. This leaves room for others, however many users there
 * are.
 */
export function isOverShare(
  { level, actor }: Context,
  rows: readonly { readonly user: string }[],
  max: number,
): boolean {
  if (level < 5 || actor === undefined) return false;
  return rows.filter(({ user }) => user === actor.name).length >= limits.userShareOfFree * (max - rows.length);
}

/**
 * Whether a shared lock has no room for another holder of this user. From format level 5 on, every user gets at least
 * one slot.
 */
export function isAtHolderLimit(
  { level }: Context,
  holders: readonly { readonly user: string }[],
  user: string,
): boolean {
  if (level < 5) return holders.length >= limits.lockHoldersMax;
  const own = holders.filter((each) => each.user === user).length;
  return own >= (holders.length < limits.lockHoldersOfAllUsersMax ? limits.lockHoldersMax : 1);
}
