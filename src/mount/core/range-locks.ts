// The locks that local programs hold on one file, and their conflicts. Record locks (fcntl) and flock locks are
// independent, as on a local file system. Offsets are 64 bits wide, because programs lock bytes far beyond the end of a
// file.

import type { LockMode } from '../../model/lock.ts';

/** The kernel's id for a process or, with flock(2) and open file description locks, for an open file. */
export type LockOwner = bigint;

export interface LockRange {
  readonly family: 'record' | 'flock';
  /** The file handle through which the lock was requested. */
  readonly handle: number;
  readonly owner: LockOwner;
  readonly start: bigint;
  /** The last byte of the range, inclusive. */
  readonly last: bigint;
}

export interface LockRequest extends LockRange {
  readonly mode: LockMode;
  readonly process: number;
}

export class RangeLocks {
  #held: readonly LockRequest[] = [];

  /** The strongest mode held on any part of the file. */
  get mode(): LockMode | undefined {
    if (this.#held.length === 0) return undefined;
    return this.#held.some((lock) => lock.mode === 'exclusive') ? 'exclusive' : 'shared';
  }

  get processes(): ReadonlySet<number> {
    return new Set(this.#held.map((lock) => lock.process));
  }

  /** The locks of other owners that conflict with this request, ordered by start offset. */
  conflicts(request: LockRequest): readonly LockRequest[] {
    return this.#held.filter(
      (lock) =>
        lock.owner !== request.owner &&
        lock.family === request.family &&
        overlaps(lock, request) &&
        (lock.mode === 'exclusive' || request.mode === 'exclusive'),
    );
  }

  /** Replaces the owner's locks in the range. The caller has checked for conflicts. */
  set(lock: LockRequest): void {
    const rest = without(this.#held, lock);
    const adjacent = rest.filter(
      (each) =>
        isSameHolder(each, lock) &&
        each.mode === lock.mode &&
        each.start <= lock.last + 1n &&
        lock.start <= each.last + 1n,
    );
    let { start, last } = lock;
    for (const each of adjacent) {
      if (each.start < start) start = each.start;
      if (each.last > last) last = each.last;
    }
    const merged = { ...lock, start, last };
    const others = rest.filter((each) => !adjacent.includes(each));
    this.#held = [...others, merged].sort((a, b) => (a.start < b.start ? -1 : a.start > b.start ? 1 : 0));
  }

  clear(range: LockRange): void {
    this.#held = without(this.#held, range);
  }

  /** A process that closes any descriptor of a file loses all its record locks on it. */
  clearRecords(owner: LockOwner): void {
    this.#held = this.#held.filter((lock) => lock.family !== 'record' || lock.owner !== owner);
  }

  /** Locks that belong to an open file are released when it is closed. */
  clearHandle(handle: number): void {
    this.#held = this.#held.filter((lock) => lock.handle !== handle);
  }
}

/**
 * Whether an owner that waits for `blockers` would wait for itself. `blockersOf` returns the owners that an owner is
 * waiting for.
 */
export function isDeadlock(
  owner: LockOwner,
  blockers: Iterable<LockOwner>,
  blockersOf: (owner: LockOwner) => Iterable<LockOwner>,
): boolean {
  const seen = new Set<LockOwner>();
  const open = [...blockers];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    if (next === owner) return true;
    if (seen.has(next)) continue;
    seen.add(next);
    open.push(...blockersOf(next));
  }
  return false;
}

/** The locks that remain after an owner unlocks a range. A lock may be split in two. */
function without(held: readonly LockRequest[], range: LockRange): readonly LockRequest[] {
  return held.flatMap((lock) => {
    if (!isSameHolder(lock, range) || !overlaps(lock, range)) return [lock];
    return [
      ...(lock.start < range.start ? [{ ...lock, last: range.start - 1n }] : []),
      ...(lock.last > range.last ? [{ ...lock, start: range.last + 1n }] : []),
    ];
  });
}

function isSameHolder(a: LockRange, b: LockRange): boolean {
  return a.owner === b.owner && a.family === b.family;
}

function overlaps(a: LockRange, b: LockRange): boolean {
  return a.start <= b.last && b.start <= a.last;
}
