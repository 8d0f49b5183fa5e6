// Kills and restarts trackers and seeders, one at a time.

import { setTimeout as sleep } from 'node:timers/promises';
import { randomInt, type Rng } from '../../src/base/rng.ts';
import type { ProxiedCluster } from './proxied-cluster.ts';

/** One kill in this many targets the leader. */
const leaderOneIn = 3;

export interface NodeKillerDeps {
  readonly cluster: ProxiedCluster;
  readonly rng: Rng;
  readonly trace: string[];
}

/** Runs until `signal` is aborted and every node is running again. Returns the number of kills. */
export async function killNodes({ cluster, rng, trace }: NodeKillerDeps, signal: AbortSignal): Promise<number> {
  let killed = 0;
  for (;;) {
    await sleepUnlessAborted(randomInt(rng, 500, 5000), signal);
    if (signal.aborted) return killed;
    const isLeader = randomInt(rng, 1, leaderOneIn) === 1;
    const node = isLeader ? await cluster.leader() : (cluster.nodes[randomInt(rng, 0, cluster.nodes.length - 1)] ?? '');
    trace.push(`${node} is killed`);
    await cluster.kill(node);
    killed += 1;
    await sleepUnlessAborted(randomInt(rng, 100, 6000), signal);
    await cluster.start(node);
    trace.push(`${node} is back`);
  }
}

/** Resolves early if `signal` is aborted. */
function sleepUnlessAborted(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}
