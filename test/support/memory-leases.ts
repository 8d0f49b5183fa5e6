// Tree leases for an in-memory namespace, keyed by path. They never expire; a test deletes them to simulate expiry.

import { OffshoreError } from '../../src/base/errors.ts';
import type { Ino, LogIndex } from '../../src/base/ids.ts';
import type { NodeInfo } from '../../src/model/node-info.ts';
import type { GroupedOperation } from '../../src/model/operation.ts';

export interface MemoryLease {
  readonly holder: string;
  readonly top: Ino;
  readonly granted: LogIndex;
  state: 'held' | 'recalled';
}

export type MemoryLeases = Map<string, MemoryLease>;

/** `reserve` allocates a range of inode numbers for the holder and returns the first. */
export function takeLease(
  leases: MemoryLeases,
  request: {
    readonly path: string;
    readonly holder: string;
    readonly node: Pick<NodeInfo, 'kind' | 'ino'>;
  },
  index: LogIndex,
  reserve: () => Ino,
): { readonly version: LogIndex; readonly ino: Ino } {
  const { path, holder, node } = request;
  if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
  const overlaps = (other: string): boolean => isWithin(path, other) || isWithin(other, path);
  const isTaken = [...leases].some(([other, lease]) => lease.holder !== holder && overlaps(other));
  if (isTaken) throw new OffshoreError('locked', { path });
  leases.set(path, { holder, top: node.ino, granted: index, state: 'held' });
  return { version: index, ino: reserve() };
}

export function renewLease(
  leases: MemoryLeases,
  request: { readonly top: Ino; readonly granted: LogIndex; readonly after?: Ino; readonly holder: string },
  reserve: () => Ino,
): { readonly version: LogIndex; readonly ino?: Ino } {
  const { top, granted, after, holder } = request;
  const matches = (lease: MemoryLease): boolean =>
    lease.top === top && lease.granted === granted && lease.holder === holder;
  if (![...leases.values()].some(matches)) throw new OffshoreError('lease-lost');
  return { version: granted, ...(after === undefined ? {} : { ino: reserve() }) };
}

export function dropLease(leases: MemoryLeases, top: Ino, holder: string): void {
  for (const [path, lease] of leases) if (lease.holder === holder && lease.top === top) leases.delete(path);
}

/** Throws `lease-lost` if the operation has a path outside the holder's leased trees. */
export function mustBeLeased(leases: MemoryLeases, operation: GroupedOperation, holder: string): void {
  const paths = 'path' in operation ? [operation.path] : 'from' in operation ? [operation.from, operation.to] : [];
  for (const path of paths) {
    const isLeased = [...leases].some(([root, lease]) => lease.holder === holder && isWithin(path, root));
    if (!isLeased) throw new OffshoreError('lease-lost', { path });
  }
}

/** Returns the leases of other clients that cover the path. */
export function conflictingLeases(leases: MemoryLeases, path: string, holder: string): readonly MemoryLease[] {
  return [...leases].flatMap(([root, lease]) => (lease.holder !== holder && isWithin(path, root) ? [lease] : []));
}

function isWithin(path: string, root: string): boolean {
  return path === root || root === '/' || path.startsWith(`${root}/`);
}
