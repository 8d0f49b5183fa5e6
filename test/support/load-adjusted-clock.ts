// A load-adjusted clock for test deadlines. With ten runnable processes on two cores, one second of real time counts as
// 200 ms, so deadlines stretch on a busy machine.

import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';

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

/** The fraction of a core that is currently available to each runnable process. */
function cpuShare(): number {
  if (!existsSync('/proc/loadavg')) return 1;
  const [, runnable = 1] = / (\d+)\/\d+ /.exec(readFileSync('/proc/loadavg', 'utf8')) ?? [];
  return Math.min(1, availableParallelism() / Number(runnable));
}
