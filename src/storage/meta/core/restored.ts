// A state that went on from a backup. What happened between the backup and now is lost here, and seeders remember it: their cursors, their
// lists, and chunks that moved since. So nothing that a seeder concluded from that time may count, and nobody may give a copy up
// until the seeders that are listed proved that they hold everything (docs/decisions/0010).

import type { LogIndex, SeederId } from '../../../base/ids.ts';
import { allocate } from './allocate.ts';
import type { CommandResult } from './command.ts';
import { type Context, refusal } from './context.ts';
import { markEncryptionRestored } from './encryption/apply.ts';
import { bumpVersion, eachPartition, seederRows } from './placement/layout.ts';
import { partitionTable } from './records/records-data.ts';
import { lostFact } from './records/records-facts.ts';
import { revokeLeases, leasesOf } from './leases/tree-leases.ts';

/** First entry after a backup of the state as of `from` was loaded. Every partition is unsettled: all seeders may have its chunks. */
export function restored(context: Context, from: LogIndex): CommandResult {
  const { draft, index } = context;
  if (from >= index) throw refusal('bad-request', { from, index });
  draft.put(lostFact, 'only', [...(draft.get(lostFact, 'only') ?? []), { from, to: index }]);
  const everybody = allSeeders(context);
  eachPartition(context, (name, lists) => {
    draft.put(partitionTable, name, { now: lists.now, since: index, before: [...new Set([...lists.before, ...lists.now, ...everybody])] });
  });
  bumpVersion(context);
  // Their holders know trees that are gone.
  revokeLeases(draft, leasesOf(draft));
  // A mount that outlives the restore must not take a new file for one that it has open.
  if (context.level >= 6) allocate(draft, 'ino', 2 ** 32);
  markEncryptionRestored(context);
  return { kind: 'done' };
}

/** A seeder that is new to a restored state may have been with the cluster in the time that was lost, and hold what others do not. */
export function mayHoldLostChunks(context: Context, seeder: SeederId): void {
  const { draft } = context;
  if (draft.get(lostFact, 'only') === undefined) return;
  eachPartition(context, (name, lists) => {
    if (lists.before.length > 0) draft.put(partitionTable, name, { ...lists, before: [...lists.before, seeder] });
  });
}

export function allSeeders(context: Context): readonly SeederId[] {
  return seederRows(context).flatMap(({ id, state }) => (state === 'removed' ? [] : [id]));
}
