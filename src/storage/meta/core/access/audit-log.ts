// Writes audit records. From format level 5 on, each user has a separate ring buffer, so that no user can evict another
// user's records.

import { limits } from '../../../../base/limits.ts';
import { rootUser } from '../../../../model/access.ts';
import { profileTable } from '../accounts/records.ts';
import type { Context } from '../context.ts';
import { leaderTimeOf } from './fact.ts';
import { type AuditRow, auditRingTable, auditCountFact, auditTable } from './records.ts';

/**
 * A client that repeats a request, or polls the progress of a change, leaves one record. Without a `user`, the change
 * is attributed to the cluster.
 */
export function writeAuditRecord(
  context: Context,
  {
    user,
    key,
    what,
    isAdmin,
  }: Pick<AuditRow, 'key' | 'what'> & { readonly user: string | undefined; readonly isAdmin?: true | undefined },
): void {
  const { draft } = context;
  const { wallMs } = leaderTimeOf(context);
  const count = draft.get(auditCountFact, 'only') ?? 0;
  const last = draft.get(auditTable, count);
  if (last?.what === what && last.key === key && Math.abs(wallMs - last.wallMs) < limits.auditDeduplicationMs) return;
  draft.put(auditCountFact, 'only', count + 1);
  draft.put(auditTable, count + 1, { wallMs, user: user ?? 'cluster', key, what });
  if (context.level >= 5) evictOldest(context, { user: user ?? rootUser.name, isAdmin }, count + 1);
  else if (count >= limits.auditRecordsMax) draft.remove(auditTable, count + 1 - limits.auditRecordsMax);
}

/**
 * From format level 6 on, a new user does not continue the ring of a removed user of the same name, and what a user does
 * as an administrator goes to a ring as large as root's.
 */
function evictOldest(
  { draft, level }: Context,
  { user, isAdmin }: { readonly user: string; readonly isAdmin: true | undefined },
  added: number,
): void {
  const removedAt = level < 6 ? undefined : draft.get(profileTable, user)?.removedAt;
  const ring = `${removedAt === undefined ? user : `${user}@${removedAt}`}${isAdmin ? ' admin' : ''}`;
  const written = draft.get(auditRingTable, ring) ?? 0;
  const slot = `${ring}/${written % (user === rootUser.name || isAdmin ? limits.auditRecordsMax : limits.auditRecordsPerUserMax)}`;
  const oldest = draft.get(auditRingTable, slot);
  if (oldest !== undefined) draft.remove(auditTable, oldest);
  draft.put(auditRingTable, slot, added);
  draft.put(auditRingTable, ring, written + 1);
}
