// A seeder gives a chunk up only when the log condemned it after the last stamp it has, or when it was in neither list of a settled
// partition (G4). Damaged bytes may go; anything else that leaves a segment does so against the rule.

import { assert } from '../../../src/base/assert.ts';
import type { SeederId } from '../../../src/base/ids.ts';
import type { ChunkKey } from '../../../src/model/chunk.ts';
import type { PartitionLists } from '../../../src/model/layout.ts';
import { fromClassCode } from '../../../src/model/storage-class.ts';
import { heldName, type Departure } from './held-book.ts';
import type { StateBook } from './state-book.ts';

export function checkDeparture(who: { readonly name: string; readonly id: SeederId | undefined }, departure: Departure, state: StateBook): void {
  const { key, stamp, how } = departure;
  const name = `${who.name} and ${heldName(key)}`;
  switch (how.kind) {
    case 'dropped': return assert(departure.state === 'damaged', `no uncondemned delete: ${name}, which is sound, was dropped as damaged`);
    case 'overwritten': return assert(departure.state === 'damaged', `no uncondemned delete: the segment of ${name} was used again`);
    case 'quarantined': {
      assert(how.decidedAt > stamp, `no uncondemned delete: ${name} has stamp ${stamp}, not older than the decision of ${how.decidedAt}`);
      const condemned = (state.condemnedAt(key) ?? 0) > stamp;
      // Some list that was in force after the stamp did not name it.
      const released = state.lists.historyOf(key).some(({ lists }, at, all) => (all[at + 1]?.index ?? Infinity) > stamp && who.id !== undefined && isReleased(lists, who.id, key));
      return assert(condemned || released, `no uncondemned delete: ${name}, stamp ${stamp}, was neither condemned nor released`);
    }
    default: return how satisfies never;
  }
}

/** A list that has settled proved that each of its seeders has the shard of its place, so that others may go. */
function isReleased({ now, before }: PartitionLists, id: SeederId, { classCode, shard }: ChunkKey): boolean {
  if (before.length > 0) return !before.includes(id) && !now.includes(id);
  return fromClassCode(classCode).kind === 'copies' ? !now.includes(id) : now[shard] !== id;
}
