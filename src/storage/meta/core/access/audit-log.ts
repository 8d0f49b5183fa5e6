// Writes audit records. From format level 5 on, each user has a separate ring buffer, so that no user can evict another
// user's records.

import { limits } from '../../../../base/limits.ts';
import { rootUser } from '../../../../model/access.ts';
import type { Context } from '../context.ts';
import { momentOf } from './fact.ts';
import { type DeedRow, deedRingTable, deedsFact, deedTable } from './records.ts';

/**
 * A client that repeats a request, or polls the progress of a change, leaves one record. Without a `user`, the change
 * is attributed to the cluster.
 */
export function writeAuditRecord(
  context: Context,
  { user, key, what }: Pick<DeedRow, 'key' | 'what'> & { readonly user: string | undefined },
): void {
  const { draft } = context;
  const { wallMs } = momentOf(context);
  const count = draft.get(deedsFact, 'only') ?? 0;
  const last = draft.get(deedTable, count);
  if (last?.what === what && last.key === key && Math.abs(wallMs - last.wallMs) < limits.deedRepeatMs) return;
  draft.put(deedsFact, 'only', count + 1);
  draft.put(deedTable, count + 1, { wallMs, user: user ?? 'cluster', key, what });
  if (context.level >= 5) evictOldest(context, user ?? rootUser.name, count + 1);
  else if (count >= limits.deedsMax) draft.remove(deedTable, count + 1 - limits.deedsMax);
}

function evictOldest({ draft }: Context, user: string, added: number): void {
  const written = draft.get(deedRingTable, user) ?? 0;
  const slot = `${user}/${written % (user === rootUser.name ? limits.deedsMax : limits.deedsPerUserMax)}`;
  const oldest = draft.get(deedRingTable, slot);
  if (oldest !== undefined) draft.remove(deedTable, oldest);
  draft.put(deedRingTable, slot, added);
  draft.put(deedRingTable, user, written + 1);
}
