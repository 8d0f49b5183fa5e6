// Queries for the edit locks around a path, and for locks that expired long ago.

import { limits } from '../../base/limits.ts';
import { hasEnded, type Moment } from '../../model/access.ts';
import { type EditLock, pathsAbove } from '../../model/edit-lock.ts';
import { editLockTable, heldAt, isForgotten, isRevivable } from './core/leases/edit-locks.ts';
import { binds } from './core/held/binding.ts';
import { readUtf8, utf8 } from './core/records/key.ts';
import { rowsOf } from './held/rows-of.ts';
import type { PinnedView } from './pinned-view.ts';
import { once } from './read-once.ts';

/** The locks above, on and below the path, if they apply there. */
export async function editLocks(view: PinnedView, path: string, now: Moment): Promise<readonly EditLock[]> {
  const top = utf8(path === '/' ? '' : path);
  // `0` is the character after the slash.
  const below = await view.scan(editLockTable, { from: `${top}/\0`, to: `${top}0` }, limits.editLocksShownMax);
  const rows = [
    ...[...pathsAbove(path), path].map((at) => [at, view.get(editLockTable, at) ?? []] as const),
    ...below.map(({ body, row }) => [readUtf8(body, 0), row] as const),
  ];
  const known = once(view);
  return rows.flatMap(([at, holds]) =>
    holds
      .filter((hold) => !hasEnded(hold.ends, now) || isRevivable(view, at, hold, now))
      .filter((hold) => binds(known, heldAt(at, hold), at.length > path.length ? at : path, now))
      .map(({ ends, ...hold }) => ({ ...hold, path: at, leftMs: hasEnded(ends, now) ? 0 : ends.wallMs - now.wallMs })),
  );
}

export async function editLocksDue(view: PinnedView, now: Moment): Promise<readonly string[]> {
  const paths: string[] = [];
  for await (const { body, row } of rowsOf(view, editLockTable)) {
    if (row.some(({ ends }) => isForgotten(ends, now))) paths.push(readUtf8(body, 0));
    if (paths.length === limits.expirePathsMax) break;
  }
  return paths;
}
