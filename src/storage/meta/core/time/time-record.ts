// What the state knows about the wall clock (format level 6): whether the leader's clock is doubted, which leaps have not
// lasted for a day yet, and which entries have times that turned out to be wrong (docs/ARCHITECTURE.md, "Time").

import type { ClusterAge, LogIndex } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { struct, count, oneOf, maybe, listOf } from '../../../../base/shape.ts';
import { fact } from '../access/records.ts';
import type { Rows } from '../records/tables.ts';

export interface TimePoint {
  readonly age: ClusterAge;
  readonly wallMs: number;
}

/** Since entry `index`, entries have the time of `from` plus the cluster age. `clock` is the doubted clock's reading. */
interface Doubt {
  readonly index: LogIndex;
  readonly from: TimePoint;
  readonly clock: TimePoint;
}

/** At entry `index` the time was found to be `actual`, although the entries before it led to `expectedMs`. */
interface Correction {
  readonly index: LogIndex;
  readonly actual: TimePoint;
  readonly expectedMs: number;
  readonly doubt?: Doubt | undefined;
}

export interface TimeRecord {
  /** The time of the last review. */
  readonly last?: TimePoint | undefined;
  readonly doubt?: Doubt | undefined;
  /** For each recent leap, the time that it would have been without it. */
  readonly leaps: readonly TimePoint[];
  readonly corrections: readonly Correction[];
  /** No change is recorded with an earlier time, so that history never runs backwards. */
  readonly floorMs: number;
}

/** The leader's verdict on its clock. `expectedMs` is the time of the last entry plus the cluster age since. */
export interface ClockReview {
  readonly verdict: 'doubted' | 'believed' | 'confirmed';
  readonly expectedMs: number;
  readonly clockMs: number;
}

export const noTimeRecord: TimeRecord = { leaps: [], corrections: [], floorMs: 0 };

/** A clock before 2020 has lost its battery. */
export const earliestClockMs = Date.UTC(2020, 0, 1);

const point = struct<TimePoint>({ age: count(), wallMs: count() });
const doubt = struct<Doubt>({ index: count(), from: point, clock: point });

export const clockReviewShape = struct<ClockReview>({
  verdict: oneOf(['doubted', 'believed', 'confirmed']),
  expectedMs: count(),
  clockMs: count(),
});

export const timeFact = fact(
  33,
  struct<TimeRecord>({
    last: maybe(point),
    doubt: maybe(doubt),
    leaps: listOf(point),
    corrections: listOf(
      struct<Correction>({ index: count(), actual: point, expectedMs: count(), doubt: maybe(doubt) }),
    ),
    floorMs: count(),
  }),
);

export function timeRecordOf(rows: Rows): TimeRecord {
  return rows.get(timeFact, 'only') ?? noTimeRecord;
}

/** The time at cluster age `age`, if the clock has not been set since `from`. */
export function extrapolate(from: TimePoint, age: number): number {
  return from.wallMs + age - from.age;
}

export function afterReview(
  record: TimeRecord,
  { verdict, expectedMs, clockMs }: ClockReview,
  { index, age }: { readonly index: LogIndex; readonly age: ClusterAge },
): TimeRecord {
  const [expected, clock] = [
    { age, wallMs: expectedMs },
    { age, wallMs: clockMs },
  ];
  if (verdict === 'doubted')
    return { ...record, last: expected, doubt: { index, from: expected, ...record.doubt, clock } };
  const floorMs = clockMs < expectedMs ? Math.max(record.floorMs, expectedMs) : record.floorMs;
  const doubt = expectedMs < earliestClockMs ? { index: 0 as LogIndex, from: { age, wallMs: 0 }, clock } : record.doubt;
  const corrections =
    doubt !== undefined || clockMs < floorMs
      ? [...record.corrections, { index, actual: clock, expectedMs, doubt }].slice(-limits.clockRecordsMax)
      : record.corrections;
  const leaps = recentLeaps(record, age);
  // Moving the last leap to now prolongs it, which errs on the safe side.
  const [merged = expected] = leaps.slice(limits.clockRecordsMax - 1);
  if (clockMs > expectedMs) leaps.splice(limits.clockRecordsMax - 1, 1, { age, wallMs: extrapolate(merged, age) });
  return { last: clock, leaps: verdict === 'confirmed' ? [] : leaps, corrections, floorMs };
}

/** A leap does not age while the clock is doubted, because the doubt may be about that very leap. */
export function recentLeaps({ leaps, doubt }: TimeRecord, age: number): TimePoint[] {
  return leaps.filter((leap) => leap.age + limits.clockTrustMs > (doubt?.from.age ?? age));
}
