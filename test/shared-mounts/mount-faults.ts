// Injects a fault into one mount while all mounts work concurrently in separate directories. The victim's synced
// changes must survive, along with a prefix of its unsynced changes. Once another client has accessed its directory,
// none of its stale changes may appear. The other mounts must see no errors and lose no data.

import { setTimeout as wait } from 'node:timers/promises';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { type TreeListing, listRemoteTree } from '../mount-steps/tree-listing.ts';
import { type FileTree, inDirectory, mergeTrees, predict } from '../mount-steps/file-tree.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { isReadOnly, isSync, type Step } from '../mount-steps/step.ts';
import { CrashStates } from '../mount-steps/crash-states.ts';
import type { MountWorker } from './mount-worker.ts';
import type { MountSlot, SharedMounts } from './shared-mounts.ts';

export const mountFaults = ['killed', 'partitioned', 'partitioned past lease expiry', 'suspended'] as const;
export type MountFault = (typeof mountFaults)[number];

/** Shorter than the timeout after which system calls fail. */
const partitionMsMax = 15_000;
const recheckDelayMs = 3000;
/** The errors by which a mount reports lost changes to an application. */
const lostWriteErrors = /^(?:close|fsync)-EIO$/;

interface MountWorkload {
  readonly slot: MountSlot;
  readonly worker: MountWorker;
  readonly steps: RandomSteps;
  readonly crashStates: CrashStates;
  readonly root: string;
  /** Every path that has ever existed. */
  readonly paths: Set<string>;
  /** Steps may fail only once this is `faulted`. */
  health: 'healthy' | 'faulted';
  state: 'running' | 'stopping';
  /** The most recent step and its result. It may have been in flight during the fault. */
  last: { readonly step: Step; readonly result: string } | undefined;
}

export interface FaultOptions {
  readonly fault: MountFault;
  readonly mounts: SharedMounts;
  readonly rng: Rng;
  /** A new, empty directory in the cluster. */
  readonly root: string;
  readonly tag: string;
  readonly trace: string[];
}

/** Returns the final tree. */
export async function runWithFault(options: FaultOptions): Promise<FileTree> {
  const { fault, mounts, rng, trace } = options;
  const workloads: MountWorkload[] = [];
  for (const slot of mounts.slots) workloads.push(await createWorkload(slot, options));
  const victim = workloads[randomInt(rng, 0, workloads.length - 1)] as MountWorkload;
  const running = new Map(workloads.map((each) => [each, runWorkload(each)] as const));
  const inject = async (): Promise<FileTree | undefined> => {
    await wait(randomInt(rng, 1, 3000));
    trace.push(`${victim.slot.name} is ${fault}`);
    if (fault === 'killed') return kill(victim, { mounts, running });
    if (fault === 'partitioned') return partitionBriefly(victim, { mounts, ms: randomInt(rng, 500, partitionMsMax) });
    return expireLease(victim, { mounts, running, fault, trace });
  };
  // A failure in any workload fails the whole run.
  const [after] = await Promise.all([
    inject().finally(() => {
      for (const each of workloads) each.state = 'stopping';
    }),
    ...running.values(),
  ]);
  const trees: FileTree[] = [];
  for (const each of workloads) {
    const tree = (each === victim ? after : undefined) ?? each.crashStates.latest;
    assertTree(tree, await listRemoteTree(mounts.files, each.root), `${each.slot.name} has an unexpected final tree`);
    trees.push(inDirectory(each.slot.name, tree));
    await mounts.stopWorker(each.worker);
  }
  return mergeTrees(trees);
}

async function createWorkload(
  slot: MountSlot,
  { mounts, rng, root, tag, trace }: FaultOptions,
): Promise<MountWorkload> {
  const directory = `${root}/${slot.name}`;
  await mounts.makeDirectory(directory);
  const steps = new RandomSteps({ rng: seededRng(randomInt(rng, 0, 2 ** 31)), tag: `${tag}.${slot.name}` });
  const worker = mounts.startWorker(slot, directory, trace);
  const initialState = { paths: new Set<string>(), health: 'healthy', state: 'running', last: undefined } as const;
  return { slot, worker, steps, crashStates: new CrashStates(), root: directory, ...initialState };
}

interface Deps {
  readonly mounts: SharedMounts;
  readonly running: ReadonlyMap<MountWorkload, Promise<void>>;
}

async function runWorkload(workload: MountWorkload): Promise<void> {
  const { worker, steps, crashStates } = workload;
  while (workload.state === 'running') {
    const step = steps.next(crashStates.latest);
    const expected = predict(crashStates.latest, step);
    const { result, output } = await worker.run(step);
    workload.last = { step, result };
    crashStates.add(expected.states);
    for (const path of crashStates.latest.entries.keys()) workload.paths.add(path);
    const matchesModel =
      result === expected.result && (expected.output === undefined || output.equals(expected.output));
    if (matchesModel && isSync(step) && result === 'ok') crashStates.markSynced();
    if (matchesModel) continue;
    if (workload.health === 'healthy')
      throw new Error(`${workload.slot.name}: the step does not match the model (expected ${expected.result})`);
    return;
  }
}

async function kill(victim: MountWorkload, { mounts, running }: Deps): Promise<FileTree> {
  victim.health = 'faulted';
  await mounts.kill(victim.slot);
  await running.get(victim);
  const tree = findCrashState(victim, await listRemoteTree(mounts.files, victim.root));
  await mounts.mount(victim.slot);
  return tree;
}

/** Partitions the mount while no other client accesses its directory. It must resume without errors. */
async function partitionBriefly(
  { slot }: MountWorkload,
  { mounts, ms }: { readonly mounts: SharedMounts; readonly ms: number },
): Promise<undefined> {
  await mounts.cluster.partition(slot.name);
  await wait(ms);
  await mounts.cluster.heal();
  await wait(1000);
}

/** Suspends or partitions the mount until its lease expires and another client has modified its directory. */
async function expireLease(
  victim: MountWorkload,
  { mounts, running, fault, trace }: Deps & { readonly fault: MountFault; readonly trace: string[] },
): Promise<FileTree> {
  victim.health = 'faulted';
  if (fault === 'suspended') victim.slot.process.suspend();
  else await mounts.cluster.partition(victim.slot.name);
  const found = findCrashState(victim, await listRemoteTree(mounts.files, victim.root));
  const other = mounts.slots.find((slot) => slot !== victim.slot) as MountSlot;
  const otherWorker = mounts.startWorker(other, victim.root, trace);
  const tree = await otherWorker.must({ kind: 'mkdir', path: 'let-in' }, found);
  await mounts.stopWorker(otherWorker);
  victim.state = 'stopping';
  if (fault === 'suspended') victim.slot.process.resume();
  else await mounts.cluster.heal();
  await running.get(victim);
  trace.push(`${victim.slot.name} is back`);
  return verifyResumed(victim, tree, mounts);
}

/** Checks that the victim sees the other client's changes, and can work in its directory again. */
async function verifyResumed(
  { worker, steps, root, last, paths }: MountWorkload,
  before: FileTree,
  mounts: SharedMounts,
): Promise<FileTree> {
  const listTree = (): Promise<TreeListing> => listRemoteTree(mounts.files, root);
  const isChange = last !== undefined && !isReadOnly(last.step);
  // The in-flight step may fail with any errno, because it applied to a state that was lost.
  let tree = isChange ? afterStep(last, { before, found: await listTree(), allowedErrors: /^\S*E[A-Z]+$/ }) : before;
  await wait(recheckDelayMs);
  assertTree(tree, await listTree(), 'a stale change was applied');
  await worker.waitUntilVisible(tree, [...paths, ...tree.entries.keys()]);
  await worker.mustSee(tree);
  for (let left = 20; left > 0; left -= 1) {
    const step = steps.next(tree);
    const { result, output } = await worker.run(step);
    const { output: expectedOutput = output } = predict(tree, step);
    if (result === 'ok' && !output.equals(expectedOutput))
      throw new Error(`after the lease was lost, ${worker.name} sees ${output}`);
    tree = afterStep({ step, result }, { before: tree, found: await listTree(), allowedErrors: lostWriteErrors });
  }
  return tree;
}

/** Returns the tree after a step. A step that failed with an `allowedErrors` error may be fully or partly applied. */
function afterStep(
  { step, result }: NonNullable<MountWorkload['last']>,
  {
    before,
    found,
    allowedErrors,
  }: { readonly before: FileTree; readonly found: TreeListing; readonly allowedErrors: RegExp },
): FileTree {
  const expected = predict(before, step);
  const crashStates = new CrashStates(before);
  crashStates.add(expected.states);
  if (result === expected.result) crashStates.markSynced();
  else if (!allowedErrors.test(result))
    throw new Error(`after the lease was lost, expected ${expected.result}, got ${result}`);
  const tree = crashStates.find(found);
  if (tree === undefined) throw new Error(`after the lease was lost, ${crashStates.describeClosest(found)}`);
  return tree;
}

function findCrashState({ crashStates, slot }: MountWorkload, found: TreeListing): FileTree {
  const tree = crashStates.find(found);
  if (tree === undefined)
    throw new Error(
      `${slot.name} left a tree that matches no valid crash state: ${crashStates.describeClosest(found)}`,
    );
  return tree;
}

function assertTree(tree: FileTree, found: TreeListing, what: string): void {
  const crashStates = new CrashStates(tree);
  if (crashStates.find(found) === undefined) throw new Error(`${what}: ${crashStates.describeClosest(found)}`);
}
