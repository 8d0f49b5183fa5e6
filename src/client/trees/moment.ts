// Measures elapsed time across a system suspend, during which the monotonic clock may stop. A wall clock that is set
// forward overstates the time, which only costs a lease holder an extra renewal.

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
