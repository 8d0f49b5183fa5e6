// Retention that belongs to a node instead of to its place (format level 5). Without it a move into a directory that keeps less, or the removal of a
// directory above, would shorten the past. `carry.ts` writes these rows and `../retention.ts` reads them.

import type { Ino } from '../../../../base/ids.ts';
import { count, maybe, oneOf, struct } from '../../../../base/shape.ts';
import { table } from '../access/records.ts';
import { u64 } from '../records/key.ts';
import type { Settings } from '../settings.ts';
import { tableNumbers } from '../records/tables.ts';

export interface Kept {
  readonly ageMs: number;
  readonly versions: number;
  /** `rule`: a directory asked for it, so it is not thinned and does not give way to new files. */
  readonly source: 'cluster' | 'rule';
}

/** The least that is kept, whatever the directories say. */
export interface Hold extends Kept {
  /** The cluster age at which it expires. */
  readonly until: number;
}

export interface Holds {
  /** From directories that the node has left. Applies to the node and to everything below it. */
  readonly carried?: Hold;
  /** The longest retention that was ever below the directory. Applies to its removal, which takes all of that along. */
  readonly inside?: Hold;
}

const holdShape = maybe(
  struct<Hold>({ ageMs: count(), versions: count(), source: oneOf(['cluster', 'rule']), until: count() }),
);

export const holdsTable = table<Ino, Holds>(
  tableNumbers.holds,
  u64,
  struct<Holds>({ carried: holdShape, inside: holdShape }),
);

/** What a hold requires at this age, if anything. One that came from the cluster's settings shrinks when root lowers them. */
export function inForce(hold: Hold | undefined, settings: Settings, age: number): Hold | undefined {
  if (hold === undefined || hold.until <= age) return undefined;
  if (hold.source === 'rule') return hold;
  return {
    ...hold,
    ageMs: Math.min(hold.ageMs, settings.historyAgeMs),
    versions: Math.min(hold.versions, settings.historyVersions),
  };
}

export function longer(left: Kept, right: Kept): Kept {
  return {
    ageMs: Math.max(left.ageMs, right.ageMs),
    versions: Math.max(left.versions, right.versions),
    source: left.source === 'rule' ? 'rule' : right.source,
  };
}
