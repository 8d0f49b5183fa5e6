// How far the log may be forgotten: never past what is durably applied, and a tail stays for followers that lag a little. A state that a
// follower is fetching holds it back, but not for ever: a transfer that takes too long must not fill the disk. Pure.

import type { LogIndex } from '../../../base/ids.ts';
import type { LogTail } from '../raft-options.ts';

export interface CompactionQuestion {
  readonly boundary: LogIndex;
  readonly applied: LogIndex;
  /** Lowest index that a held state goes on from. */
  readonly keepAfter: LogIndex | undefined;
  readonly tail: LogTail;
  /** The lowest index with at most this many bytes after it. */
  readonly indexWithTail: (bytes: number) => LogIndex;
}

/** The index up to which to compact; undefined while it is not worth a write. */
export function compactionPoint(question: CompactionQuestion): LogIndex | undefined {
  const { boundary, applied, tail } = question;
  if (applied <= boundary) return undefined;
  const byCount = applied - tail.entries;
  const byBytes = question.indexWithTail(tail.bytes);
  const held = question.keepAfter === undefined ? applied : Math.max(question.keepAfter, question.indexWithTail(tail.heldBytes));
  const point = Math.min(Math.max(byCount, byBytes), applied, held);
  // Whole blocks go at once, so small steps would only cost writes.
  const worthwhile = Math.max(1, Math.floor(tail.entries / 10));
  return point - boundary >= worthwhile ? (point as LogIndex) : undefined;
}
