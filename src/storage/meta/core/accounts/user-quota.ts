// Enforces the quotas of users, wherever their files are. As with a directory's quota, a user who exceeds it can still
// remove, shrink and move files.

import { type Context, refusal } from '../context.ts';
import { userNameOf } from './lookup.ts';
import { quotaBytesOf, usageOf } from './owned-bytes.ts';

/** Call at the end of an operation. Root is not restricted, so that it can assign files to any user. */
export function checkUserQuotas({ draft, actor, ownedBefore }: Context): void {
  if (ownedBefore === undefined || (actor?.uid ?? 0) === 0) return;
  for (const [uid, before] of ownedBefore) {
    const [after, bytes = Infinity] = [usageOf(draft, uid), quotaBytesOf(draft, uid)];
    if (after.files <= Math.max(bytes, before.files) && after.staged <= Math.max(bytes, before.staged)) continue;
    const user = userNameOf(draft, uid);
    throw refusal('quota-exceeded', {
      bytes,
      user,
      hint: `The files of ${user} cannot exceed that user's quota. Delete some, or ask root for more space.`,
    });
  }
}
