// Measures elapsed time across a system suspend, during which the monotonic clock may stop. A wall clock that is set
// forward overstates the time, which only costs a lease holder an extra renewal.

import type { Clock } from '../../base/clock.ts';

export interface ClockReading {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export function readClocks(clock: Clock): ClockReading {
  return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
}

export function msBetween({ monotonicMs, wallMs }: ClockReading, now: ClockReading): number {
  return Math.max(now.monotonicMs - monotonicMs, now.wallMs - wallMs);
}
