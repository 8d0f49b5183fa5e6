// Notices when a tracker has served many requests or appended many times to its log.

import { limits } from '../base/limits.ts';
import type { OpenMetrics } from './metrics.ts';

/** Calls `onBusy` once. */
export function withOnBusy(metrics: OpenMetrics, onBusy: () => void): OpenMetrics {
  let requests = 0;
  let appends = 0;
  const isBusy = (): boolean => requests === limits.busyRequests || appends === limits.busyAppends;
  return {
    ...metrics,
    observe: (name, labels, value) => {
      metrics.observe(name, labels, value);
      if (isBusy()) return;
      if (name === 'offshore_request_seconds') requests += 1;
      else if (name === 'offshore_raft_append_seconds') appends += 1;
      if (isBusy()) onBusy();
    },
  };
}
