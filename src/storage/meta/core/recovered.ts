// The first state of a cluster that continues from one survivor (docs/decisions/0314-recovery.md). It differs from a
// restore in what it keeps: keys, links, invitations, and the chunks that it does not know. It writes only rows that
// every format level has.

import type { LogIndex, ClusterAge } from '../../../base/ids.ts';
import { fromClassCode } from '../../../model/storage-class.ts';
import { updateAccessFact } from './access/fact.ts';
import { nodesFact, accessFact } from './access/records.ts';
import type { Context } from './context.ts';
import { encryptionFact } from './encryption/records.ts';
import { horizonIndex } from './horizon.ts';
import { seederRows, eachPartition } from './placement/layout.ts';
import { seederTable } from './records/records-cluster.ts';
import { partitionTable } from './records/records-data.ts';
import { lostFact } from './records/records-facts.ts';
import type { Rows } from './records/tables.ts';
import { restored } from './restored.ts';

/** `disks`: the incarnations of the survivor's seeders. Without it, all seeders are presumed to be running. */
export function recovered(
  context: Context,
  { from, disks }: { readonly from: LogIndex; readonly disks: readonly string[] | undefined },
): void {
  const { draft, index } = context;
  const encryption = draft.get(encryptionFact, 'only');
  restored(context, from);
  // The new tracker's stores are encrypted from their first write.
  if (encryption !== undefined) draft.put(encryptionFact, 'only', encryption);
  draft.update(lostFact, 'only', (ranges) => [...ranges, { from: index, to: index }]);
  const nodes = draft.get(nodesFact, 'only');
  if (nodes !== undefined)
    draft.put(
      nodesFact,
      'only',
      nodes.map((node) => (node.role === 'tracker' ? { ...node, state: 'removed' as const } : node)),
    );
  if (draft.get(accessFact, 'only') !== undefined) updateAccessFact(context, { changed: index });
  if (disks !== undefined) writeWithoutAbsentSeeders(context, disks);
}

/** Unknown chunks with a stamp below this index are kept, because a newer tracker may turn up. 0 after 30 days. */
export function keptChunksBefore(rows: Rows, age: ClusterAge): LogIndex {
  // An empty range marks a recovery.
  const recovery = rows.get(lostFact, 'only')?.findLast(({ from, to }) => from === to)?.to ?? 0;
  return (horizonIndex(rows, age) > recovery ? 0 : recovery) as LogIndex;
}

/** The absent seeders stay in `before`, so they keep their chunks and get their places back when they return. */
function writeWithoutAbsentSeeders(context: Context, disks: readonly string[]): void {
  const seeders = seederRows(context).filter(({ state }) => state !== 'removed');
  const present = seeders.filter(({ incarnation }) => disks.includes(incarnation)).map(({ id }) => id);
  for (const seeder of seeders)
    if (!present.includes(seeder.id) && seeder.state !== 'draining')
      context.draft.put(seederTable, seeder.id, { ...seeder, state: 'down' });
  eachPartition(context, (name, lists) => {
    if (fromClassCode(name.classCode).kind === 'ec' || present.length === 0) return;
    const kept = lists.now.filter((id) => present.includes(id));
    const now = [...new Set([...kept, ...present])].slice(0, lists.now.length);
    context.draft.put(partitionTable, name, { ...lists, now });
  });
}
