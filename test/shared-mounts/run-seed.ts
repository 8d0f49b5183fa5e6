// Runs one seed: several mounts work in one directory, then every mount and the shell must show the expected tree.

import { join } from 'node:path';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { startOffshore } from '../cluster/live-cluster.ts';
import { differences, type TreeListing } from '../mount-steps/tree-listing.ts';
import { listModelTree, type FileTree, inDirectory, mergeTrees } from '../mount-steps/file-tree.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import type { ProxiedCluster } from './proxied-cluster.ts';
import { runWithFault, mountFaults } from './mount-faults.ts';
import { killNodes } from './node-killer.ts';
import { workloads } from './workloads.ts';
import type { Visibility } from './mount-worker.ts';
import { SharedDirectory } from './shared-directory.ts';
import { SharedMounts } from './shared-mounts.ts';

export interface SeedOptions {
  readonly seed: number;
  readonly mounts: number;
  readonly seconds: number;
  readonly faults: boolean;
}

export interface SeedDeps {
  readonly cluster: ProxiedCluster;
  readonly mounts: Mounts;
  readonly workDir: string;
}

export interface SeedSummary {
  readonly steps: number;
  readonly files: number;
  readonly nodesKilled: number;
  /** The faults that were injected into mounts. */
  readonly injectedFaults: readonly string[];
}

const traceStepsMax = 6000;

/** Throws at the first difference, with a trace of the preceding steps. */
export async function runSeed(options: SeedOptions, deps: SeedDeps): Promise<SeedSummary> {
  const { seed, seconds, faults } = options;
  const rng = seededRng(seed);
  const trace: string[] = [];
  const visibility: Visibility = seed % 2 === 0 ? 'eventual' : 'immediate';
  const stopFaults = new AbortController();
  try {
    const mountsDir = join(deps.workDir, `mounts-${seed}`);
    const mounts = await SharedMounts.start({ count: options.mounts, visibility, mountsDir }, deps);
    const root = `/seed-${seed}`;
    await mounts.makeDirectory(root);
    const killer = { ...deps, rng: seededRng(randomInt(rng, 0, 2 ** 31)), trace };
    const killing = faults ? killNodes(killer, stopFaults.signal) : Promise.resolve(0);
    const working = workFor(seconds, { seed, mounts, rng, root, trace, faults }).finally(() => stopFaults.abort());
    const [{ tree, injectedFaults }, nodesKilled] = await Promise.all([working, killing]);
    await compareAll(tree, { mounts, root, trace, workDir: deps.workDir });
    await mounts.stop();
    return { steps: trace.length, files: tree.files.size, nodesKilled, injectedFaults };
  } catch (error) {
    stopFaults.abort();
    const last = trace.slice(-traceStepsMax).map((line) => `  ${line}`);
    throw new Error([`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`, ...last].join('\n'));
  }
}

interface SeedContext {
  readonly seed: number;
  readonly mounts: SharedMounts;
  readonly rng: Rng;
  readonly root: string;
  readonly trace: string[];
  readonly faults: boolean;
}

/** Each round uses a new directory, because mounts avoid leasing a contended directory for up to a minute. */
async function workFor(
  seconds: number,
  context: SeedContext,
): Promise<{ readonly tree: FileTree; readonly injectedFaults: readonly string[] }> {
  const { mounts, rng, root, trace, faults } = context;
  const endMs = performance.now() + seconds * 1000;
  const trees: FileTree[] = [];
  const injectedFaults: string[] = [];
  for (let number = 1; performance.now() < endMs; number += 1) {
    const name = `round-${number}`;
    const path = `${root}/${name}`;
    const tag = `${root.slice(1)}.${number}`;
    trace.push(`${path}:`);
    await mounts.makeDirectory(path);
    // Rotate by seed, so that four consecutive seeds cover every fault even if a busy machine allows few rounds.
    if (faults && number % 2 === 1) {
      const fault = mountFaults[
        (context.seed + injectedFaults.length) % mountFaults.length
      ] as (typeof mountFaults)[number];
      trees.push(inDirectory(name, await runWithFault({ fault, mounts, rng, root: path, tag, trace })));
      injectedFaults.push(fault);
    } else {
      trees.push(inDirectory(name, await runRound(path, tag, context)));
    }
  }
  return { tree: mergeTrees(trees), injectedFaults };
}

async function runRound(path: string, tag: string, { mounts, rng, trace }: SeedContext): Promise<FileTree> {
  const workers = mounts.slots.map((slot) => mounts.startWorker(slot, path, trace));
  const shared = new SharedDirectory({ workers, rng, tag });
  for (let number = randomInt(rng, 1, 2); number > 0; number -= 1) {
    await shared.pick(workloads)(shared, number);
    await shared.verifyAllMounts();
  }
  for (const worker of workers) await mounts.stopWorker(worker);
  return shared.tree;
}

async function compareAll(
  tree: FileTree,
  { mounts, root, trace, workDir }: Pick<SeedContext, 'mounts' | 'root' | 'trace'> & Pick<SeedDeps, 'workDir'>,
): Promise<void> {
  for (const slot of mounts.slots) {
    const worker = mounts.startWorker(slot, root, trace);
    await worker.mustSee(tree);
    await mounts.stopWorker(worker);
  }
  const copy = join(workDir, `copy${root.replace('/', '-')}`);
  const env = { OFFSHORE_TRACKER: mounts.cluster.urls.join(',') };
  const { code, stderr } = await startOffshore(['get', '-r', root, copy], { env }).done;
  if (code !== 0) throw new Error(`the shell cannot fetch ${root}: ${stderr}`);
  const lines = differences(contentHashes(await mounts.listLocalTree(copy)), contentHashes(listModelTree(tree)));
  if (lines.length > 0)
    throw new Error(`the downloaded tree does not match the model: ${lines.slice(0, 20).join('\n')}`);
}

/** Keeps only the content hashes, because hard links and modes are not compared for the downloaded copy. */
function contentHashes(listing: TreeListing): TreeListing {
  const hashOnly = (line: string): string => (line.startsWith('directory') ? 'directory' : (line.split(' ')[4] ?? ''));
  return new Map([...listing].map(([path, line]) => [path, hashOnly(line)]));
}
