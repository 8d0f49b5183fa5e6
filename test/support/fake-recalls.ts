// Lease recalls in a fake cluster: how its trackers respond when a client accesses a tree leased to another client.

import { OffshoreError } from '../../src/base/errors.ts';
import type { SingleOperation } from '../../src/model/operation.ts';
import type { LeaseState } from '../../src/model/tree-lease.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import type { Headers } from '../../src/protocol/send.ts';
import { conflictingLeases, type MemoryLeases } from './memory-leases.ts';

export function holderOf(headers: Headers): string {
  return headers[headerNames.holder] ?? '';
}

/** Recalls other clients' leases on the paths and throws `leased`. The client retries until they are released. */
export function recallConflicting(paths: readonly string[], leases: MemoryLeases, headers: Headers): void {
  const conflicting = paths.flatMap((path) => conflictingLeases(leases, path, holderOf(headers)));
  for (const lease of conflicting) lease.state = 'recalled';
  if (conflicting.length > 0) throw new OffshoreError('leased');
}

/**
 * The paths that can trigger a recall. Locks do not access the tree, and a conflicting lease request fails without
 * waiting.
 */
export function pathsIn(operation: SingleOperation): readonly string[] {
  if (operation.kind === 'take-lock' || operation.kind === 'drop-lock' || operation.kind === 'take-lease') return [];
  return 'path' in operation ? [operation.path] : 'from' in operation ? [operation.from, operation.to] : [];
}

export function leaseState(top: number, leases: MemoryLeases, headers: Headers): LeaseState {
  const own = [...leases.values()].find((lease) => lease.top === top && lease.holder === holderOf(headers));
  return own?.state ?? 'gone';
}
