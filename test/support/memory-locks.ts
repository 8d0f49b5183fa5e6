// Advisory locks for an in-memory namespace, keyed by path. They never expire.

import { OffshoreError } from '../../src/base/errors.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { LockHolder, LockMode } from '../../src/model/lock.ts';
import type { Operation } from '../../src/model/operation.ts';

export type MemoryLocks = Map<
  string,
  readonly { readonly owner: string; readonly mode: LockMode; readonly taken?: LogIndex }[]
>;

/** Returns the log index at which the owner first acquired the lock. */
export function takeLock(
  locks: MemoryLocks,
  { path, owner, mode }: Extract<Operation, { kind: 'take-lock' }>,
  index: LogIndex,
): { readonly version: LogIndex } {
  const held = locks.get(path) ?? [];
  const others = held.filter((hold) => hold.owner !== owner);
  const isBlocked = others.some((hold) => hold.mode === 'exclusive' || mode === 'exclusive');
  if (isBlocked) throw new OffshoreError('locked', { path });
  const taken = held.find((hold) => hold.owner === owner)?.taken ?? index;
  locks.set(path, [...others, { owner, mode, taken }]);
  return { version: taken };
}

export function dropLock(locks: MemoryLocks, { path, owner }: Extract<Operation, { kind: 'drop-lock' }>): void {
  locks.set(
    path,
    (locks.get(path) ?? []).filter((hold) => hold.owner !== owner),
  );
}

export function holdersOf(locks: MemoryLocks, path: string | undefined, index: LogIndex): readonly LockHolder[] {
  return [...locks].flatMap(([at, holds]) =>
    path !== undefined && at !== path
      ? []
      : holds.map(({ mode, taken = index }) => ({
          path: at,
          user: 'anyone',
          mode,
          taken,
          leftMs: limits.lockLeaseMs,
        })),
  );
}
