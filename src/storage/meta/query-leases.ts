// Questions about leases on trees that need more than the leases themselves, which are in the machine's memory (`machine.ts`).

import type { ClusterAge, Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { readU64, u64 } from './core/records/key.ts';
import { endOf, isSealed, treeLeasesFact } from './core/records/records-leases.ts';
import { direntTable, quotaTable, standingTable } from './core/records/records-names.ts';
import { above } from './core/leases/tree-reach.ts';
import { rowsOf } from './held/rows-of.ts';
import { clockOf, type PinnedView } from './pinned-view.ts';

/** Whose holders will not come back. */
export function leasesDue(view: PinnedView, now: ClusterAge = clockOf(view)): readonly Ino[] {
  const leases = view.get(treeLeasesFact, 'only') ?? [];
  return leases
    .filter((lease) => !isSealed(lease) && endOf(lease) + limits.treeSilenceMsMax <= now)
    .map(({ top }) => top);
}

/** Looks through the quotas, or where there are many through the tree. True also when both are too large to tell. */
export async function isBoundedBelow(view: PinnedView, top: Ino): Promise<boolean> {
  const rows = await view.scan(quotaTable, {}, limits.leaseQuotasMax);
  if (rows.length < limits.leaseQuotasMax)
    return rows.some(({ body }) => [...above(view, readU64(body, 0) as Ino)].includes(top));
  if ((view.get(standingTable, top)?.tally?.treeInodes ?? 0) > limits.leaseTreeNodesMax) return true;
  const directories = [top];
  for (const directory of directories) {
    if (view.get(quotaTable, directory) !== undefined) return true;
    for await (const { row } of rowsOf(view, direntTable, { from: u64(directory), to: u64(directory + 1) }))
      if (row.kind === 'directory') directories.push(row.ino);
  }
  return false;
}
