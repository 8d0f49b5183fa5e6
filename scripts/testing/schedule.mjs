// Decides when each test file runs, and for how long it may. Files that start clusters wait much of the time, for
// timeouts and disks, so the files that only compute run beside them and keep the cores busy.

import { availableParallelism } from 'node:os';

const startsClusters =
  /^test\/(?:access|cluster|compat|console|dav|executable|fairness|install|interfaces|permissions|planted|s3)\//;
/** These take minutes. They start first, so that the run does not end with one of them waiting alone. */
const longest = /^test\/(?:cluster\/(?:full-disk|mount-leases|mount-names)|access\/nodes|fairness\/space)\.test/;
const clusterLanes = 3;
const computeLanes = Math.min(3, Math.max(1, availableParallelism() - 1));

export function deadlineMsOf(path) {
  // npm downloads all packages of the project.
  if (path.startsWith('test/install/')) return 900_000;
  if (startsClusters.test(path)) return 240_000;
  return 60_000 * Math.max(1, Number(process.env.OFFSHORE_PROPERTY_RUNS ?? 1));
}

/** Repeated runs look for races, which appear when more processes compete for the cores. */
export async function runScheduled(files, { repeat }, run) {
  const runs = Array(repeat).fill(groupsOf(files)).flat();
  const computing = runs.filter(({ name }) => !startsClusters.test(name));
  const clusters = runs
    .filter(({ name }) => startsClusters.test(name))
    .sort((left, right) => longest.test(right.name) - longest.test(left.name));
  const lane = async (...queues) => {
    for (const queue of queues) while (queue.length > 0) await run(queue.shift());
  };
  await Promise.all([
    ...Array.from({ length: clusterLanes }, () => lane(clusters, computing)),
    ...Array.from({ length: computeLanes * (repeat > 1 ? 3 : 1) }, () => lane(computing)),
  ]);
}

/**
 * The files below a directory such as src/raft share a process, because loading and compiling the program takes about as
 * long as their tests. Files that start clusters run alone, and so do those of src/platform, which change the process.
 */
function groupsOf(files) {
  const nameOf = (path) =>
    startsClusters.test(path) || path.startsWith('src/platform/') ? path : path.split('/', 2).join('/');
  return [...new Set(files.map(nameOf))].map((name) => ({
    name,
    paths: files.filter((path) => nameOf(path) === name),
  }));
}
