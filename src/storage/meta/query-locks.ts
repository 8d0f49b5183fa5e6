// Who holds which advisory lock.

import type { ClusterAge, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { LockHolder } from '../../model/lock.ts';
import { isAbandoned } from './core/claims/claims.ts';
import { readUtf8 } from './core/records/key.ts';
import { type LockHold, lockTable } from './core/records/records-locks.ts';
import { rowsOf } from './claims/rows-of.ts';
import { clockOf, mustBeFounded, type PinnedView } from './pinned-view.ts';

/** Of one path, or of all in order of paths; those whose lease is over or whose key was revoked are left out. */
export async function locks(view: PinnedView, path: string | undefined, now: ClusterAge = clockOf(view)): Promise<readonly LockHolder[]> {
  mustBeFounded(view);
  const rows = path === undefined ? (await view.scan(lockTable, {}, limits.locksShownMax)).map(({ body, row }) => [readUtf8(body, 0), row] as const) : [[path, view.get(lockTable, path) ?? []] as const];
  const isHeld = (at: string, hold: LockHold): boolean => leftOf(hold, now) > 0 && !isAbandoned(view, { resource: 'lock', id: hold.owner, path: at }, { age: now, wallMs: 0 as WallMillis });
  return rows.flatMap(([at, holds]) => holds.filter((hold) => isHeld(at, hold)).map((hold) => ({ path: at, user: hold.user, mode: hold.mode, taken: hold.taken, leftMs: leftOf(hold, now) })));
}

/** Paths with a holder whose lease is over, as many as one `expire-locks` takes. */
export async function locksDue(view: PinnedView, now: ClusterAge = clockOf(view)): Promise<readonly string[]> {
  mustBeFounded(view);
  const paths: string[] = [];
  for await (const { body, row } of rowsOf(view, lockTable)) {
    if (row.some((hold) => leftOf(hold, now) <= 0)) paths.push(readUtf8(body, 0));
    if (paths.length === limits.expirePathsMax) break;
  }
  return paths;
}

function leftOf(hold: LockHold, now: ClusterAge): number {
  return hold.renewed + limits.lockLeaseMs - now;
}
