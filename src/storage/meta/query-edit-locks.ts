// Queries for the edit locks around a path, and for locks that expired long ago.

import { limits } from '../../base/limits.ts';
import { hasExpired, type LeaderTime } from '../../model/access.ts';
import { type EditLock, ancestorPaths } from '../../model/edit-lock.ts';
import { editLockTable, editLockResource, isPastGracePeriod, isRenewable } from './core/leases/edit-locks.ts';
import { lockApplies } from './core/claims/lock-scope.ts';
import { readUtf8, utf8 } from './core/records/key.ts';
import { rowsOf } from './claims/rows-of.ts';
import type { PinnedView } from './pinned-view.ts';
import { memoizeRows } from './memoize-rows.ts';

/** The locks above, on and below the path, if they apply there. */
export async function editLocks(view: PinnedView, path: string, now: LeaderTime): Promise<readonly EditLock[]> {
  const prefix = utf8(path === '/' ? '' : path);
  // `0` is the character after the slash.
  const below = await view.scan(editLockTable, { from: `${prefix}/\0`, to: `${prefix}0` }, limits.editLocksShownMax);
  const rows = [
    ...[...ancestorPaths(path), path].map((at) => [at, view.get(editLockTable, at) ?? []] as const),
    ...below.map(({ body, row }) => [readUtf8(body, 0), row] as const),
  ];
  const cached = memoizeRows(view);
  return rows.flatMap(([at, holds]) =>
    holds
      .filter((hold) => !hasExpired(hold.ends, now) || isRenewable(view, at, hold, now))
      .filter((hold) => lockApplies(cached, editLockResource(at, hold), at.length > path.length ? at : path, now))
      .map(({ ends, ...hold }) => ({
        ...hold,
        path: at,
        leftMs: hasExpired(ends, now) ? 0 : ends.wallMs - now.wallMs,
      })),
  );
}

export async function editLocksDue(view: PinnedView, now: LeaderTime): Promise<readonly string[]> {
  const paths: string[] = [];
  for await (const { body, row } of rowsOf(view, editLockTable)) {
    if (row.some(({ ends }) => isPastGracePeriod(ends, now))) paths.push(readUtf8(body, 0));
    if (paths.length === limits.expirePathsMax) break;
  }
  return paths;
}
