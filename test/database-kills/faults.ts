// Kills, freezes and partitions trackers, usually the leader. It changes routing rules, so it must run in its own
// network namespace.

import { execFileSync } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import type { LiveCluster } from '../cluster/live-cluster.ts';

const trackers = ['tracker-1', 'tracker-2', 'tracker-3'];
const ip = (command: string) => execFileSync('ip', command.split(' '));
let outageEndMs = Number.NEGATIVE_INFINITY;

/** Whether all trackers have been unreachable at any point since `ms`, a `performance.now()` timestamp. */
export function hadOutageSince(ms: number): boolean {
  return outageEndMs >= ms;
}

/** Lowers the priority of the local routing rule, so that blackhole rules can precede it. */
export function prepareNetwork(): void {
  for (const command of ['link set lo up', 'rule add pref 10 lookup local', 'rule del pref 0']) ip(command);
}

/** Injects faults until `stopSignal` is aborted. Returns the count for each kind of fault. */
export async function injectFaultsUntil(
  cluster: LiveCluster,
  stopSignal: AbortSignal,
): Promise<Record<string, number>> {
  const partition = async (names: readonly string[]) => {
    const rules = names.map((name) => `pref 5 dport ${new URL(cluster.url(name)).port} blackhole`);
    for (const rule of rules) ip(`rule add ${rule}`);
    await wait(3000);
    for (const rule of rules) ip(`rule del ${rule}`);
  };
  const faults = Object.entries<(name: string) => Promise<unknown>>({
    killed: (name) => cluster.cluster('kill', name).then(() => cluster.cluster('start', name)),
    partitioned: (name) => partition([name]),
    frozen: async (name) => {
      const pid = cluster.pid(name) as number;
      process.kill(pid, 'SIGSTOP');
      await wait(3000);
      process.kill(pid, 'SIGCONT');
    },
    'all partitioned': async () => {
      outageEndMs = Number.POSITIVE_INFINITY;
      await partition(trackers);
      outageEndMs = performance.now();
    },
  });
  const counts: Record<string, number> = {};
  for (let round = 0; await wait(25_000, true, { signal: stopSignal }).catch(() => false); round += 1) {
    const [name, inject] = faults[round % faults.length] as (typeof faults)[number];
    await inject(Math.random() < 0.7 ? await cluster.leader() : (trackers[round % trackers.length] as string));
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}
