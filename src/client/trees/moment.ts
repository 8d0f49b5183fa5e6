// How long ago something was, also for a machine that slept meanwhile: its monotonic clock may have stood still. A wall clock that was set forward makes the time
// longer, which costs the holder of a lease no more than another renewal.

import type { Clock } from '../../base/clock.ts';

export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export function momentOf(clock: Clock): Moment {
  return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
}

export function msBetween({ monotonicMs, wallMs }: Moment, now: Moment): number {
  return Math.max(now.monotonicMs - monotonicMs, now.wallMs - wallMs);
}
