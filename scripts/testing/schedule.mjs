// Decides when each test file runs, and for how long it may. Files that start clusters wait much of the time, for
// timeouts and disks, so the files that only compute run beside them and keep the cores busy.

import { availableParallelism, cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const startsClusters =
  /^test\/(?:access|backup|bad-days|cluster|compat|console|dav|encryption|executable|fairness|folders|install|interfaces|kubernetes|open-files|permissions|planted|recovery|s3|serve|standby)\//;
/** The nodes of these keep their default tuning and partitions. Every test that measures memory belongs here. */
export const runsAsShipped =
  /^test\/(?:compat\/|executable\/|install\/|fairness\/gateway|cluster\/(?:large-\w+|mount|round-trip|tour)\.test)/;
/** These change their process, or start many programs, which is slower from a large process. */
const runsAlone = /^(?:src\/platform\/|test\/shell\/coreutils\.)/;
/** These groups are short. They start last, so that the run does not end with one long group alone. */
const shortest = /^test\/(?:compat|dav|executable|install|interfaces|kubernetes|open-files|permissions|planted)\//;
const clusterFilesMax = 9;
/** With more lanes each cluster lives longer, and its heartbeats and polling cost more. */
const clusterLanes = 3;
const computeLanes = Math.min(3, Math.max(1, availableParallelism() - 1));

export function deadlineMsOf(path) {
  // npm downloads all packages of the project.
  if (path.startsWith('test/install/')) return 900_000;
  // It waits for leases, discovery and copies of the names, one after the other.
  if (/^test\/(?:bad-days|recovery|standby)\//.test(path)) return 900_000;
  if (startsClusters.test(path)) return 240_000;
  return 60_000 * Math.max(1, Number(process.env.OFFSHORE_PROPERTY_RUNS ?? 1));
}

/** Repeated runs look for races, which appear when more processes compete for the cores. */
export async function runScheduled(files, { repeat }, run) {
  const runs = Array(repeat).fill(groupsOf(files)).flat();
  const computing = runs.filter(([path]) => !startsClusters.test(path));
  const clusters = runs
    .filter(([path]) => startsClusters.test(path))
    .sort(([left], [right]) => shortest.test(left) - shortest.test(right));
  const lane = async (...queues) => {
    for (const queue of queues) while (queue.length > 0) await run(queue.shift());
  };
  const spareLane = async () => {
    while (computing.length > 0) if ((await idleCores()) > 0.2 && computing.length > 0) await run(computing.pop());
  };
  await Promise.all([
    ...Array.from({ length: clusterLanes }, () => lane(clusters, computing)),
    lane(computing, clusters),
    ...Array.from({ length: computeLanes * (repeat > 1 ? 3 : 1) - 1 }, () => lane(computing)),
    spareLane(),
  ]);
}

/** The mean number of idle cores over the next half second. */
async function idleCores() {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const beforeMs = idleMs();
  await sleep(500);
  return (idleMs() - beforeMs) / 500;
}

/**
 * Files share a process, because loading and compiling the program takes about as long as their tests: all files below
 * a directory such as src/raft, or a few at a time if they start clusters.
 */
function groupsOf(files) {
  const groups = new Map();
  for (const path of files) {
    const key = runsAlone.test(path) ? path : `${path.split('/', 2)} ${runsAsShipped.test(path)}`;
    groups.set(key, [...(groups.get(key) ?? []), path]);
  }
  return [...groups.values()].flatMap((paths) => {
    const count = startsClusters.test(paths[0]) ? Math.ceil(paths.length / clusterFilesMax) : 1;
    return Array.from({ length: count }, (_, group) => paths.filter((_path, at) => at % count === group));
  });
}
