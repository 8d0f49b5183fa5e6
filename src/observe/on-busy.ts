// Notices when a tracker or a mount has become busy (docs/decisions/0284).

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import type { OpenMetrics } from './metrics.ts';

/** Returns a function that counts a synced write. It calls `onBusy` once: after many, or after a burst of fewer. */
export function countSyncs(clock: Pick<Clock, 'monotonicMs'>, onBusy: () => void): () => void {
  const timesMs: number[] = [];
  let isBusy = false;
  return () => {
    if (isBusy) return;
    const nowMs = clock.monotonicMs();
    timesMs.push(nowMs);
    const burstStartMs = timesMs.at(-limits.busyBurstSyncs) ?? Number.NEGATIVE_INFINITY;
    isBusy = timesMs.length === limits.busySyncs || nowMs - burstStartMs <= limits.busyBurstMs;
    if (isBusy) onBusy();
  };
}

/** Returns a function that counts an event. It calls `onBusy` once, at the given count. */
export function countUpTo(busyCount: number, onBusy: () => void): () => void {
  let count = 0;
  return () => {
    count += 1;
    if (count === busyCount) onBusy();
  };
}

/**
 * Calls `onBusy`, possibly repeatedly, when a tracker has served many requests, or syncs its log often or for many
 * clients at once.
 */
export function withOnBusy(metrics: OpenMetrics, clock: Pick<Clock, 'monotonicMs'>, onBusy: () => void): OpenMetrics {
  const countRequest = countUpTo(limits.busyRequests, onBusy);
  const countAppend = countSyncs(clock, onBusy);
  return {
    ...metrics,
    observe: (name, labels, value) => {
      metrics.observe(name, labels, value);
      if (name === 'offshore_raft_append_seconds') countAppend();
      if (name === 'offshore_raft_append_entries' && value >= limits.busyGroupEntries) onBusy();
      if (name === 'offshore_request_seconds') countRequest();
    },
  };
}
