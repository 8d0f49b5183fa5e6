// Decides whether the leader's wall clock is believed (docs/ARCHITECTURE.md, "Time").

import type { ClusterAge } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { type TimeRecord, type ClockReview, earliestClockMs, extrapolate } from './time-record.ts';

export interface ClockEvidence {
  readonly record: TimeRecord;
  readonly age: ClusterAge;
  /** The time of the last entry, plus the cluster age since. */
  readonly expectedMs: number;
  readonly clockMs: number;
  /** The clocks of the other trackers that have responded. */
  readonly peersMs: readonly number[];
}

export function clocksAgree(leftMs: number, rightMs: number): boolean {
  return Math.abs(leftMs - rightMs) <= limits.clockToleranceMs;
}

/** Undefined if the state already says what there is to say. */
export function judgeClock({ record, age, expectedMs, clockMs, peersMs }: ClockEvidence): ClockReview | undefined {
  const isPlausible = (ms: number): boolean =>
    ms >= expectedMs - limits.clockToleranceMs &&
    (ms <= expectedMs + limits.clockLeapMsMax || expectedMs < earliestClockMs);
  // Of two plausible clocks, the earlier one can do less harm.
  const witnesses = peersMs.filter(isPlausible);
  const isOutvoted =
    !clocksAgree(clockMs, expectedMs) &&
    !peersMs.some((ms) => clocksAgree(ms, clockMs)) &&
    (witnesses.length > 1 || witnesses.some((ms) => ms < clockMs));
  const review = (verdict: ClockReview['verdict']): ClockReview => ({ verdict, expectedMs, clockMs });
  if (isPlausible(clockMs) && !isOutvoted) return review('believed');
  if (record.doubt === undefined) return review('doubted');
  // The doubted clock also advances while the cluster is off.
  const driftMs = clockMs - extrapolate(record.doubt.clock, age);
  if (driftMs < -limits.clockToleranceMs || driftMs > limits.clockLeapMsMax) return review('doubted');
  const hasLasted = age - record.doubt.clock.age >= limits.clockTrustMs;
  return hasLasted && !isOutvoted && clockMs >= earliestClockMs ? review('confirmed') : undefined;
}
