// Background work of the leader: one round at a time, a rest between rounds, an end as soon as this tracker leads no more. A duty rests until something
// happened that concerns it, until its own next date, and never longer than a safety period: a lost wake-up only costs time.
// A failed round is logged and the next one follows; a duty decides nothing that `apply` does not check again.

import { AssertionError } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import { sleep } from '../../../async/sleep.ts';
import type { WakeUpCause, WakeUps } from './wake-ups.ts';

export interface Duty {
  readonly name: string;
  /** Between two rounds at least. */
  readonly restMs: number;
  /** What makes another round worth its time. */
  readonly wokenBy: readonly WakeUpCause[];
  /** Between two rounds at most, where `limits.dutySafetyMs` is too often. */
  readonly safetyMs?: number;
  /** Answers after how many milliseconds another round is due although nothing happened; undefined when only a cause makes one due. */
  round(leadership: Leadership, signal: AbortSignal): Promise<number | undefined>;
}

export interface DutyDeps {
  /** Undefined while this tracker does not lead. */
  readonly leadership: () => Leadership | undefined;
  readonly wakeUps: WakeUps;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Runs until `signal`; resolves when the round under way has ended. Throws only a bug. */
export async function runDuty(duty: Duty, deps: DutyDeps, signal: AbortSignal): Promise<void> {
  const { wakeUps, clock } = deps;
  while (!signal.aborted) {
    const leadership = deps.leadership();
    // Counted before the round: what happens during it may have come too late for it, and so may an entry that is not stored yet.
    const count = leadership === undefined ? 0 : wakeUps.countOf(duty.wokenBy, 'stored');
    const safetyMs = duty.safetyMs ?? limits.dutySafetyMs;
    let nextMs = safetyMs;
    if (leadership !== undefined) {
      nextMs = Math.min(safetyMs, (await runRound(duty, leadership, deps, signal)) ?? safetyMs);
      await sleep(duty.restMs, clock, signal).catch(() => undefined);
    }
    const isOver = (): boolean => {
      const now = deps.leadership();
      return now?.term !== leadership?.term || (now !== undefined && wakeUps.countOf(duty.wokenBy) !== count);
    };
    const leftMs = leadership === undefined ? safetyMs : nextMs - duty.restMs;
    if (leftMs > 0) await wakeUps.sleep(leftMs, isOver, signal).catch(() => undefined);
  }
}

/** No failures: a leadership that ends in the middle of a round, and a first leader that has not founded the cluster yet. */
const passing = ['not-leader', 'no-leader', 'starting'] as const;

async function runRound(
  duty: Duty,
  leadership: Leadership,
  deps: DutyDeps,
  signal: AbortSignal,
): Promise<number | undefined> {
  try {
    return await duty.round(leadership, signal);
  } catch (error) {
    if (error instanceof AssertionError) throw error;
    if (signal.aborted || passing.some((code) => isOffshoreError(error, code))) return duty.restMs;
    deps.log.warn('duty.failed', { duty: duty.name, ...errorFields(error) });
    return duty.restMs;
  }
}
