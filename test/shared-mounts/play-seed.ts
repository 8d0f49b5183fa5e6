// Runs one seed: several mounts work in one directory, then every mount and the shell must show the expected tree.

import { join } from 'node:path';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { startOffshore } from '../cluster/live-cluster.ts';
import { differences, type TreeListing } from '../mount-steps/facts.ts';
import { listModelTree, type FileTree, inDirectory, joined } from '../mount-steps/file-tree.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import type { GatedCluster } from './gated-cluster.ts';
import { runWithFault, mountFaults } from './harm.ts';
import { killNodes } from './node-killer.ts';
import { workloads } from './plays.ts';
import type { Visibility } from './player.ts';
import { SharedDirectory } from './scene.ts';
import { SharedMounts } from './shared-mounts.ts';

export interface SeedOptions {
  readonly seed: number;
  readonly mounts: number;
  readonly seconds: number;
  readonly faults: boolean;
}

export interface SeedDeps {
  readonly cluster: GatedCluster;
  readonly mounts: Mounts;
  readonly folder: string;
}

export interface SeedSummary {
  readonly steps: number;
  readonly files: number;
  readonly nodesKilled: number;
  /** The faults that were injected into mounts. */
  readonly harmed: readonly string[];
}

const traceStepsMax = 6000;

/** Throws at the first difference, with a trace of the preceding steps. */
export async function playSeed(options: SeedOptions, deps: SeedDeps): Promise<SeedSummary> {
  const { seed, seconds, faults } = options;
  const rng = seededRng(seed);
  const trace: string[] = [];
  const visibility: Visibility = seed % 2 === 0 ? 'eventual' : 'immediate';
  const stopFaults = new AbortController();
  try {
    const folder = join(deps.folder, `mounts-${seed}`);
    const mounts = await SharedMounts.start({ count: options.mounts, visibility, folder }, deps);
    const top = `/seed-${seed}`;
    await mounts.makeDirectory(top);
    const killer = { ...deps, rng: seededRng(randomInt(rng, 0, 2 ** 31)), trace };
    const killing = faults ? killNodes(killer, stopFaults.signal) : Promise.resolve(0);
    const working = workFor(seconds, { seed, mounts, rng, top, trace, faults }).finally(() => stopFaults.abort());
    const [{ tree, harmed }, nodesKilled] = await Promise.all([working, killing]);
    await compareAll(tree, { mounts, top, trace, folder: deps.folder });
    await mounts.end();
    return { steps: trace.length, files: tree.files.size, nodesKilled, harmed };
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
  readonly top: string;
  readonly trace: string[];
  readonly faults: boolean;
}

/** Each round uses a new directory, because mounts avoid leasing a contended directory for up to a minute. */
async function workFor(
  seconds: number,
  context: SeedContext,
): Promise<{ readonly tree: FileTree; readonly harmed: readonly string[] }> {
  const { mounts, rng, top, trace, faults } = context;
  const endMs = performance.now() + seconds * 1000;
  const trees: FileTree[] = [];
  const harmed: string[] = [];
  for (let number = 1; performance.now() < endMs; number += 1) {
    const name = `round-${number}`;
    const path = `${top}/${name}`;
    const tag = `${top.slice(1)}.${number}`;
    trace.push(`${path}:`);
    await mounts.makeDirectory(path);
    // Rotate by seed, so that four consecutive seeds cover every fault even if a busy machine allows few rounds.
    if (faults && number % 2 === 1) {
      const fault = mountFaults[(context.seed + harmed.length) % mountFaults.length] as (typeof mountFaults)[number];
      trees.push(inDirectory(name, await runWithFault({ fault, mounts, rng, top: path, tag, trace })));
      harmed.push(fault);
    } else {
      trees.push(inDirectory(name, await runRound(path, tag, context)));
    }
  }
  return { tree: joined(trees), harmed };
}

async function runRound(path: string, tag: string, { mounts, rng, trace }: SeedContext): Promise<FileTree> {
  const workers = mounts.slots.map((slot) => mounts.worker(slot, path, trace));
  const shared = new SharedDirectory({ workers, rng, tag });
  for (let number = randomInt(rng, 1, 2); number > 0; number -= 1) {
    await shared.pick(workloads)(shared, number);
    await shared.mustBeSeen();
  }
  for (const worker of workers) await mounts.leave(worker);
  return shared.tree;
}

async function compareAll(
  tree: FileTree,
  { mounts, top, trace, folder }: Pick<SeedContext, 'mounts' | 'top' | 'trace'> & Pick<SeedDeps, 'folder'>,
): Promise<void> {
  for (const slot of mounts.slots) {
    const worker = mounts.worker(slot, top, trace);
    await worker.mustSee(tree);
    await mounts.leave(worker);
  }
  const copy = join(folder, `copy${top.replace('/', '-')}`);
  const env = { OFFSHORE_TRACKER: mounts.cluster.urls.join(',') };
  const { code, stderr } = await startOffshore(['get', '-r', top, copy], { env }).done;
  if (code !== 0) throw new Error(`the shell cannot fetch ${top}: ${stderr}`);
  const lines = differences(bytesIn(await mounts.factsIn(copy)), bytesIn(listModelTree(tree)));
  if (lines.length > 0) throw new Error(`the downloaded tree does not match the model: ${lines.slice(0, 20).join('\n')}`);
}

/** Keeps only the content hashes, because hard links and modes are not compared for the downloaded copy. */
function bytesIn(facts: TreeListing): TreeListing {
  const plain = (line: string): string => (line.startsWith('directory') ? 'directory' : (line.split(' ')[4] ?? ''));
  return new Map([...facts].map(([path, line]) => [path, plain(line)]));
}
