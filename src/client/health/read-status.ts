// The cluster's status, from the leader if possible: only it knows what the seeders have reported.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { type ClusterStatus, clusterStatus } from '../../protocol/status-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

/** Waits briefly for a leader, because an election or a slow leader is no reason for an alert. */
export async function readStatus(trackers: TrackerClient, clock: Clock, signal: AbortSignal): Promise<ClusterStatus> {
  const endMs = clock.monotonicMs() + limits.leaderPatienceMs;
  for (;;) {
    const status = await trackers.read('status', {}, clusterStatus, signal, 'lead');
    if (status.leader !== undefined || clock.monotonicMs() >= endMs) return status;
    await sleep(limits.changePollMs, clock, signal);
  }
}
