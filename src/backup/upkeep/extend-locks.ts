// Extends the object locks of a backup. A bucket locks an object for a period after its upload, but today's point needs
// packs that were uploaded years ago.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { isActive } from '../store/blob-table.ts';
import { listObjects } from '../store/objects.ts';
import type { Repository } from '../store/repository.ts';

export type LockOutcome = { readonly kind: 'done' | 'not-due' } | { readonly kind: 'refused'; readonly reason: string };

/**
 * Requires a fresh index. Each object costs two requests, so `short` leaves locks alone that outlast the next weekly
 * run. `nowMs` must be the time that requests are signed with: the server refuses them if that clock is wrong, so
 * nothing is locked for decades by mistake.
 */
export async function extendLocks(
  { target, index }: Repository,
  { which, nowMs }: { readonly which: 'all' | 'short'; readonly nowMs: number },
  signal: AbortSignal,
): Promise<LockOutcome> {
  const [{ locks }, reasons] = [target, [] as string[]];
  const noteRefusal = (error: unknown): undefined => {
    if (!isOffshoreError(error, 'remote-refused')) throw error;
    reasons.push(error.message);
  };
  const rule = await locks?.rule(signal).catch(noteRefusal);
  if (locks !== undefined && rule !== undefined) {
    if (which === 'short' && rule.periodMs > 2 * limits.backupPruneMs) return { kind: 'not-due' };
    const names = ['README'];
    for (const area of ['keys', 'points', 'index'] as const)
      for (const name of (await listObjects(target, area, signal)).keys()) names.push(name);
    for (const pack of index.packs) if (isActive({ pack })) names.push(pack.name);
    const lock = { mode: rule.mode, untilMs: nowMs + rule.periodMs };
    // One refusal must not cost the other objects their locks. Many mean that the key lacks a right.
    const extend = async (name: string, inner: AbortSignal): Promise<void> => {
      if (reasons.length < limits.backupRequestsInFlight) await locks.extend(name, lock, inner).catch(noteRefusal);
    };
    await forEachLimit(names, limits.backupRequestsInFlight, extend, signal);
  }
  return reasons[0] === undefined ? { kind: 'done' } : { kind: 'refused', reason: reasons[0] };
}
