// Which reported strays the log is to condemn. Whatever is decided here only proposes: apply skips what a file references by then, and an
// upload that is under way all the same is told to send its chunks again.

import type { LogIndex } from '../../../base/ids.ts';
import type { ChunkVerdict } from '../../../model/feed.ts';

export interface StrayFacts<Stray> {
  readonly strays: readonly Stray[];
  /** One a stray, in order. */
  readonly verdicts: readonly ChunkVerdict[];
  /** How far the reporting seeder had followed the feed. */
  readonly cursor: LogIndex;
  /** Stamps below it are older than the grace. */
  readonly aged: LogIndex;
  /** Stamps below it need no grace. */
  readonly hurried: LogIndex;
  /** Stamps below it are from before a recovery, and may belong to files that the cluster has lost. */
  readonly kept?: LogIndex;
}

export interface StraysToCondemn<Stray> {
  readonly aged: readonly Stray[];
  readonly hurried: readonly Stray[];
}

export function judgeStrays<Stray extends { readonly stamp: LogIndex }>({ strays, verdicts, cursor, aged, hurried, kept = 0 as LogIndex }: StrayFacts<Stray>): StraysToCondemn<Stray> {
  const loose = strays.filter(({ stamp }, i) => {
    if (stamp < kept) return false;
    const verdict = verdicts[i];
    // Condemned before the cursor, and the seeder does not know it: it listed its partition anew since, and the feed will not tell it again.
    return verdict?.kind === 'unknown' || (verdict?.kind === 'condemned' && verdict.index <= cursor);
  });
  return { aged: loose.filter(({ stamp }) => stamp < aged), hurried: loose.filter(({ stamp }) => stamp >= aged && stamp < hurried) };
}
