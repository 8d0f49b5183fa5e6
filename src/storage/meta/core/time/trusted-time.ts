// The times that follow from the state's record of the clock. Refusals follow the clock as far as it is believed.
// Whatever cannot be undone waits for the safe time, which ignores every leap that has not lasted for a day.

import type { WallMillis } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { LeaderTime } from '../../../../model/access.ts';
import { type TimeRecord, type TimePoint, extrapolate, recentLeaps } from './time-record.ts';

/** The time for deleting, and for lifting locks. It is never later than the true time, unless a clock was wrong for a day. */
export function safeMsOf(record: TimeRecord, { age, wallMs }: TimePoint): number {
  const believedMs = record.doubt === undefined ? wallMs : extrapolate(record.doubt.from, age);
  return Math.min(believedMs, ...recentLeaps(record, age).map((leap) => extrapolate(leap, age)));
}

/** `clock` has this tracker's wall clock, or the time of an entry. */
export function believedTime(record: TimeRecord, clock: TimePoint): LeaderTime {
  const [{ doubt }, { age }] = [record, clock];
  if (doubt === undefined) return { age, wallMs: Math.max(0, Math.floor(clock.wallMs)) as WallMillis };
  const wallMs = extrapolate(doubt.from, age) as WallMillis;
  const latestMs = Math.max(extrapolate(doubt.clock, age), wallMs + limits.clockLeapMsMax);
  return { age, wallMs, bounds: { earliestMs: safeMsOf(record, clock), latestMs } };
}

export function safeTime(record: TimeRecord, clock: TimePoint): LeaderTime {
  return { age: clock.age, wallMs: Math.max(0, Math.floor(safeMsOf(record, clock))) as WallMillis };
}

/** The latest time at which a change may really have happened. */
export function latestMsOf({ doubt, corrections, floorMs }: TimeRecord, index: number, change: TimePoint): number {
  if (doubt !== undefined && index >= doubt.index)
    return doubt.clock.wallMs > extrapolate(doubt.from, doubt.clock.age)
      ? extrapolate(doubt.clock, change.age)
      : Infinity;
  const later = corrections.filter((each) => each.index > index);
  const earlier = corrections.slice(0, corrections.length - later.length);
  const previous = earlier.at(-1);
  const floorsOf = (some: typeof corrections) =>
    some.flatMap((each) => (each.actual.wallMs < each.expectedMs ? each.expectedMs : []));
  const floorThenMs = floorsOf(later).includes(floorMs) ? Math.max(0, ...floorsOf(earlier)) : floorMs;
  const isDoubted = later.some((each) => each.doubt !== undefined && index >= each.doubt.index);
  const isAtFloor = previous !== undefined && previous.actual.wallMs < change.wallMs && change.wallMs <= floorThenMs;
  const ownMs = isDoubted ? Infinity : isAtFloor ? extrapolate(previous.actual, change.age) : change.wallMs;
  return Math.min(ownMs, ...later.map(({ actual }) => extrapolate(actual, change.age)));
}

/** Moves a time from a period of doubt forward by as much as the clock advanced when the doubt ended. */
export function correctedMs({ corrections }: TimeRecord, stampedMs: number): number {
  const found = corrections.findLast(
    ({ doubt, expectedMs }) => doubt !== undefined && stampedMs >= doubt.from.wallMs && stampedMs <= expectedMs,
  );
  return stampedMs + Math.max(0, found === undefined ? 0 : found.actual.wallMs - found.expectedMs);
}
