// Retention that is attached to a node rather than to its location (format level 5). Without it, moving a node into a
// directory with shorter retention, or removing an ancestor, would shorten history. `carry.ts` writes these rows and
// `retention.ts` reads them.

import type { Ino } from '../../../../base/ids.ts';
import { count, maybe, oneOf, struct } from '../../../../base/shape.ts';
import { table } from '../access/records.ts';
import { u64 } from '../records/key.ts';
import type { Settings } from '../settings.ts';
import { tableNumbers } from '../records/tables.ts';

export interface EffectiveRetention {
  readonly ageMs: number;
  readonly versions: number;
  /** `rule`: set by a directory's rule, so the history is neither thinned nor discarded to free space. */
  readonly source: 'cluster' | 'rule';
}

/** A minimum retention, regardless of the directories' rules. */
export interface RetentionHold extends EffectiveRetention {
  /** The cluster age at which it expires. */
  readonly until: number;
}

export interface RetentionHolds {
  /** From directories that the node has left. Applies to the node and to everything below it. */
  readonly carried?: RetentionHold;
  /**
   * The longest retention that ever applied below the directory. It applies to the directory's removal, which removes
   * everything below it too.
   */
  readonly inside?: RetentionHold;
}

const holdShape = maybe(
  struct<RetentionHold>({ ageMs: count(), versions: count(), source: oneOf(['cluster', 'rule']), until: count() }),
);

export const holdsTable = table<Ino, RetentionHolds>(
  tableNumbers.holds,
  u64,
  struct<RetentionHolds>({ carried: holdShape, inside: holdShape }),
);

/**
 * The retention that a hold requires at this age, if any. A hold that came from the cluster's settings shrinks when
 * root lowers them.
 */
export function activeHold(
  hold: RetentionHold | undefined,
  settings: Settings,
  age: number,
): RetentionHold | undefined {
  if (hold === undefined || hold.until <= age) return undefined;
  if (hold.source === 'rule') return hold;
  return {
    ...hold,
    ageMs: Math.min(hold.ageMs, settings.historyAgeMs),
    versions: Math.min(hold.versions, settings.historyVersions),
  };
}

export function longerRetention(left: EffectiveRetention, right: EffectiveRetention): EffectiveRetention {
  return {
    ageMs: Math.max(left.ageMs, right.ageMs),
    versions: Math.max(left.versions, right.versions),
    source: left.source === 'rule' ? 'rule' : right.source,
  };
}
