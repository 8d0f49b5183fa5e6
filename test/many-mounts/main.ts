// `npm run prove -- many-mounts` runs a random workload on many mounts of one cluster, each in its own directory. It
// reports the load on the trackers, and checks that another client sees the final state of every file.
// Exit codes: 0 if all checks pass, 1 if one fails, 2 on a usage error or if this machine cannot mount.

import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { ownMiB } from '../../bench/harness/process-usage.ts';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { differences, listRemoteTree } from '../mount-steps/tree-listing.ts';
import { emptyTree, listModelTree, type FileTree, predict } from '../mount-steps/file-tree.ts';
import { Mounts } from '../mount-steps/mounts.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { formatStep } from '../mount-steps/step.ts';
import type { StepProgram } from '../mount-steps/step-program.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';

const name = 'many-mounts';
const about = 'Runs a random workload on many mounts of one cluster, each in its own directory.';
const options = toldOptions(
  { name, about },
  {
    mounts: whole(50, 'number of mounts', 1, 250),
    seconds: whole(60, 'duration of the workload, in seconds'),
    rest: whole(100, 'pause between steps, in milliseconds', 0),
    seed: whole(1, 'seed of the first mount; the others use consecutive seeds'),
  },
);
const skipReason = whyNoMount();
if (skipReason !== undefined) wrongUse(name, skipReason);

/** The number of mounts that start concurrently. */
const startingMax = 4;
const trackers = ['tracker-1', 'tracker-2', 'tracker-3'] as const;
const failures: string[] = [];
const print = (line: string): void => void process.stdout.write(`${line}\n`);

interface Worker {
  readonly seed: number;
  readonly root: string;
  readonly program: StepProgram;
  readonly trace: string[];
  tree: FileTree;
  status: 'passing' | 'failed';
}

async function work(worker: Worker, shouldStop: () => boolean): Promise<void> {
  const { seed, program, trace } = worker;
  const steps = new RandomSteps({ rng: seededRng(seed), tag: String(seed) });
  while (!shouldStop()) {
    const step = steps.next(worker.tree);
    const expected = predict(worker.tree, step);
    const { result, output } = await program.run(step);
    trace.push(`${formatStep(step)}: ${result}`);
    const outputMatches = expected.output === undefined || output.equals(expected.output);
    if (result !== expected.result || !outputMatches)
      return recordFailure(
        worker,
        outputMatches ? `expected ${expected.result}` : 'the output does not match the model',
      );
    worker.tree = expected.states.at(-1) ?? worker.tree;
    await wait(options.rest);
  }
}

function recordFailure(worker: Worker, what: string): void {
  const { seed, trace } = worker;
  worker.status = 'failed';
  const last = trace.slice(-40).map((line) => `  ${line}`);
  failures.push([what, `seed ${seed}, step ${trace.length}:`, ...last].join('\n'));
}

/** Reading the tree recalls the lease, so this waits for the mount to flush its remaining changes. */
async function compare(worker: Worker, files: RemoteFiles): Promise<void> {
  const lines = differences(await listRemoteTree(files, worker.root), listModelTree(worker.tree));
  if (lines.length > 0) recordFailure(worker, `another client sees a different tree: ${lines.slice(0, 20).join('\n')}`);
}

async function commitIndex(files: RemoteFiles): Promise<number> {
  const status = await files.status(new AbortController().signal);
  return Math.max(...status.trackers.map(({ commit = 0 }) => commit));
}

async function runProof(cluster: LiveCluster, mounts: Mounts, stopSignal: AbortSignal): Promise<number> {
  const { files, close } = processClient(cluster.trackerUrls);
  const memory = (): readonly number[] => trackers.map((tracker) => ownMiB(cluster.pid(tracker) ?? 0));
  const baselineMiB = memory();
  const { signal } = new AbortController();
  const workers: Worker[] = [];
  const pids: number[] = [];
  const seeds = Array.from({ length: options.mounts }, (_, i) => options.seed + i);
  await Promise.all(
    Array.from({ length: startingMax }, async () => {
      for (let seed = seeds.shift(); seed !== undefined && !stopSignal.aborted; seed = seeds.shift()) {
        const root = `/own-${seed}`;
        await files.run([{ kind: 'make-directory', path: root, mode: 0o755, parents: 'must-exist' }], { signal });
        const directory = cluster.path(`mounts/${seed}`);
        const mount = await mounts.start({ trackers: cluster.trackerUrls, directory });
        const program = mounts.startProgram(join(directory, root));
        workers.push({ seed, root, program, trace: [], tree: emptyTree, status: 'passing' });
        pids.push(mount.pid);
      }
    }),
  );
  print(`${workers.length} mounts are ready`);

  const peakMiB = [...memory()];
  const before = await commitIndex(files);
  const startMs = performance.now();
  const endMs = startMs + options.seconds * 1000;
  const shouldStop = (): boolean => performance.now() >= endMs || stopSignal.aborted;
  const sampling = (async () => {
    for (; !shouldStop(); await wait(1000))
      for (const [i, now] of memory().entries()) peakMiB[i] = Math.max(peakMiB[i] ?? 0, now);
  })();
  await Promise.all([sampling, ...workers.map((worker) => work(worker, shouldStop))]);
  const seconds = (performance.now() - startMs) / 1000;
  const entries = (await commitIndex(files)) - before;
  const steps = workers.reduce((sum, { trace }) => sum + trace.length, 0);
  const meanMountMiB = pids.reduce((sum, pid) => sum + ownMiB(pid), 0) / Math.max(1, pids.length);
  print(`${steps} steps in ${seconds.toFixed(0)} s, ${(steps / seconds).toFixed(0)} per second`);
  print(`log entries: ${(entries / seconds).toFixed(1)} per second`);
  for (const [i, tracker] of trackers.entries())
    print(
      `${tracker}: ${Math.round(baselineMiB[i] ?? 0)} MiB without mounts, ${Math.round(peakMiB[i] ?? 0)} MiB at peak`,
    );
  print(`memory per mount: ${Math.round(meanMountMiB)} MiB`);

  for (const worker of workers) if (worker.status === 'passing') await compare(worker, files);
  await close();
  return workers.filter(({ status }) => status === 'passing').length;
}

const starting = LiveCluster.up({ trackers: trackers.length, seeders: 3 });
const mounts = new Mounts();
const passed = await unlessTold(
  async (stopSignal) => {
    const cluster = await starting;
    const passedCount = await runProof(cluster, mounts, stopSignal);
    if (failures.length > 0) cluster.keep();
    return passedCount;
  },
  async () => {
    await mounts[Symbol.asyncDispose]();
    await starting.then(
      (cluster) => cluster.down(),
      () => undefined,
    );
  },
);
for (const each of failures) print(`WRONG: ${each}`);
print(`${passed} passed, ${options.mounts - passed} failed`);
process.exit(passed === options.mounts ? 0 : 1);
