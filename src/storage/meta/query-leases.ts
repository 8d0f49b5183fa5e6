// Queries about tree leases that need more than the leases themselves, which the state machine keeps in memory
// (`machine.ts`).

import type { ClusterAge, Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { readU64, u64 } from './core/records/key.ts';
import { leaseExpiryOf, isSealed, treeLeasesFact } from './core/records/records-leases.ts';
import { direntTable, standingTable } from './core/records/records-names.ts';
import type { Table } from './core/records/tables.ts';
import { selfAndAncestors } from './core/leases/tree-footprint.ts';
import { rowsOf } from './claims/rows-of.ts';
import { clockOf, type PinnedView } from './pinned-view.ts';

/** The leases whose holders have been silent for so long that they are considered gone. */
export function leasesDue(view: PinnedView, now: ClusterAge = clockOf(view)): readonly Ino[] {
  const leases = view.get(treeLeasesFact, 'only') ?? [];
  return leases
    .filter((lease) => !isSealed(lease) && leaseExpiryOf(lease) + limits.treeSilenceMsMax <= now)
    .map(({ top }) => top);
}

/**
 * Whether a directory strictly below `root` has a row in the table. Scans the table or, if it is large, the tree. Also returns true if
 * both are too large to scan.
 */
export async function hasRowBelow<Row>(view: PinnedView, table: Table<Ino, Row>, root: Ino): Promise<boolean> {
  const rows = await view.scan(table, {}, limits.leaseQuotasMax);
  if (rows.length < limits.leaseQuotasMax)
    return rows.some(({ body }) => [...selfAndAncestors(view, readU64(body, 0) as Ino)].includes(root, 1));
  if ((view.get(standingTable, root)?.tally?.treeInodes ?? 0) > limits.leaseTreeNodesMax) return true;
  const directories = [root];
  for (const directory of directories) {
    if (directory !== root && view.get(table, directory) !== undefined) return true;
    for await (const { row } of rowsOf(view, direntTable, { from: u64(directory), to: u64(directory + 1) }))
      if (row.kind === 'directory') directories.push(row.ino);
  }
  return false;
}
