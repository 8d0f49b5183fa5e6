// The wait of a long poll: until the log advances or a deadline passes.

import { within } from '../../async/deadline.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import type { TrackerRaft } from './tracker-raft.ts';

export interface WaitForEntryDeps {
  readonly raft: Pick<TrackerRaft, 'appliedBeyond'>;
  readonly clock: Clock;
}

/** Waits for an entry after `index`, which the client may have learned from another tracker. */
export async function waitForEntry(
  deadlineMs: number,
  index: LogIndex,
  { raft, clock }: WaitForEntryDeps,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    await within(signal, deadlineMs - clock.monotonicMs(), clock, (inner) => raft.appliedBeyond(index, inner));
    return clock.monotonicMs() < deadlineMs;
  } catch (error) {
    if (signal.aborted || !isOffshoreError(error, 'timeout')) throw error;
    return false;
  }
}
