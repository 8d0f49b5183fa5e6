// The edit locks around a path, and those that have long ended.

import { limits } from '../../base/limits.ts';
import { hasEnded, type Moment } from '../../model/access.ts';
import { type EditLock, pathsAbove } from '../../model/edit-lock.ts';
import { editLockTable, isForgotten, isRevivable } from './core/edit-locks.ts';
import { readUtf8, utf8 } from './core/key.ts';
import type { PinnedView } from './pinned-view.ts';

/** Those above the path, on it and below it. */
export async function editLocks(view: PinnedView, path: string, now: Moment): Promise<readonly EditLock[]> {
  const top = utf8(path === '/' ? '' : path);
  // `0` is the character behind the slash.
  const below = await view.scan(editLockTable, { from: `${top}/\0`, to: `${top}0` }, limits.editLocksShownMax);
  const rows = [
    ...[...pathsAbove(path), path].map((at) => [at, view.get(editLockTable, at) ?? []] as const),
    ...below.map(({ body, row }) => [readUtf8(body, 0), row] as const),
  ];
  return rows.flatMap(([at, holds]) =>
    holds
      .filter((hold) => !hasEnded(hold.ends, now) || isRevivable(view, at, hold, now))
      .map(({ ends, ...hold }) => ({ ...hold, path: at, leftMs: hasEnded(ends, now) ? 0 : ends.wallMs - now.wallMs })),
  );
}

export async function editLocksDue(view: PinnedView, now: Moment): Promise<readonly string[]> {
  const rows = await view.scan(editLockTable, {}, limits.editLocksShownMax);
  return rows
    .filter(({ row }) => row.some(({ ends }) => isForgotten(ends, now)))
    .slice(0, limits.locksMax)
    .map(({ body }) => readUtf8(body, 0));
}
