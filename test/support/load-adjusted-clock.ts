// A load-adjusted clock for test deadlines. With ten runnable processes on two cores, one second of real time counts as
// 200 ms, so deadlines stretch on a busy machine.

import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';

/**
 * Returns a function that reports the load-adjusted milliseconds elapsed. Call it often, because each call samples the
 * load.
 */
export function loadAdjustedClock(): () => number {
  let elapsedMs = 0;
  let lastMs = performance.now();
  return () => {
    const nowMs = performance.now();
    elapsedMs += (nowMs - lastMs) * cpuShare();
    lastMs = nowMs;
    return elapsedMs;
  };
}

/** Waits in load-adjusted time, so that other processes do a similar amount of work on a busy machine. */
export async function waitLoadAdjusted(ms: number): Promise<void> {
  const elapsedMs = loadAdjustedClock();
  for (let remainingMs = ms; remainingMs > 0; remainingMs = ms - elapsedMs()) await wait(Math.min(remainingMs, 50));
}

/** The fraction of a core that is currently available to each runnable process. */
function cpuShare(): number {
  if (!existsSync('/proc/loadavg')) return 1;
  const [, runnable = 1] = / (\d+)\/\d+ /.exec(readFileSync('/proc/loadavg', 'utf8')) ?? [];
  return Math.min(1, availableParallelism() / Number(runnable));
}
