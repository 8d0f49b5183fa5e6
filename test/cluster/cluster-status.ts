// What a cluster says of itself, asked by the test's own process: a command each time would take the processor from the nodes that are waited for.

import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import { processClient } from '../support/process-client.ts';
import { pause, type LiveCluster } from './live-cluster.ts';
import { loadAdjustedClock } from '../support/load-adjusted-clock.ts';

/** What `status --json` prints. */
export async function statusOf(cluster: LiveCluster): Promise<ClusterStatus> {
  const { files, close } = processClient(cluster.trackerUrls);
  try {
    return await files.status(AbortSignal.timeout(30_000));
  } finally {
    await close();
  }
}

/** Says how long it took; what `check` answers otherwise is told when the time is up. */
export async function until(what: string, secondsMax: number, check: () => Promise<true | string>): Promise<void> {
  const startMs = Date.now();
  let last: true | string = '';
  const passedMs = loadAdjustedClock();
  while (passedMs() < secondsMax * 1000) {
    last = await check();
    if (last === true) return void process.stderr.write(`${((Date.now() - startMs) / 1000).toFixed(1)} s: ${what}\n`);
    // Polling costs the nodes CPU time, so long waits back off.
    await pause(Math.min(1000, 300 + (Date.now() - startMs) / 10));
  }
  throw new Error(`not within ${secondsMax} s: ${what} (${last})`);
}

/** Every seeder works, every partition is proved whole by inventory, and nobody wants anything. */
export async function isWhole(cluster: LiveCluster): Promise<true | string> {
  const { seeders, classes } = await statusOf(cluster);
  const isUp = seeders.every(({ state, upkeep }) => (state === 'up' || state === 'draining') && upkeep?.wantedChunks === 0);
  const isProved = classes.length > 0 && classes.every(({ whole, partitions, belowClass }) => whole === partitions && belowClass === 0);
  return (isUp && isProved) || JSON.stringify({ classes, seeders: seeders.map(({ name, state, upkeep }) => [name, state, upkeep?.wantedChunks]) });
}

export function untilWhole(cluster: LiveCluster): Promise<void> {
  return until('everything is whole', 90, () => isWhole(cluster));
}
