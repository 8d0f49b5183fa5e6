// Injects a fault into one mount while all mounts work concurrently in separate directories. The victim's synced
// changes must survive, along with a prefix of its unsynced changes. Once another client has accessed its directory,
// none of its stale changes may appear. The other mounts must see no errors and lose no data.

import { setTimeout as wait } from 'node:timers/promises';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { type TreeListing, listRemoteTree } from '../mount-steps/facts.ts';
import { type FileTree, inDirectory, joined, predict } from '../mount-steps/file-tree.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { isReadOnly, isSync, type Step } from '../mount-steps/step.ts';
import { CrashStates } from '../mount-steps/trail.ts';
import type { MountWorker } from './player.ts';
import type { MountSlot, SharedMounts } from './shared-mounts.ts';

export const mountFaults = ['killed', 'partitioned', 'partitioned past lease expiry', 'suspended'] as const;
export type MountFault = (typeof mountFaults)[number];

/** Shorter than the timeout after which system calls fail. */
const partitionMsMax = 15_000;
const recheckDelayMs = 3000;
/** The errors by which a mount reports lost changes to an application. */
const lostWriteErrors = /^(?:close|fsync)-EIO$/;

interface Work {
  readonly slot: MountSlot;
  readonly worker: MountWorker;
  readonly steps: RandomSteps;
  readonly crashStates: CrashStates;
  readonly top: string;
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
  readonly top: string;
  readonly tag: string;
  readonly trace: string[];
}

/** Returns the final tree. */
export async function runWithFault(options: FaultOptions): Promise<FileTree> {
  const { fault, mounts, rng, trace } = options;
  const works: Work[] = [];
  for (const slot of mounts.slots) works.push(await workOf(slot, options));
  const victim = works[randomInt(rng, 0, works.length - 1)] as Work;
  const working = new Map(works.map((each) => [each, work(each)] as const));
  const inject = async (): Promise<FileTree | undefined> => {
    await wait(randomInt(rng, 1, 3000));
    trace.push(`${victim.slot.name} is ${fault}`);
    if (fault === 'killed') return kill(victim, { mounts, working });
    if (fault === 'partitioned') return partitionBriefly(victim, { mounts, ms: randomInt(rng, 500, partitionMsMax) });
    return replace(victim, { mounts, working, fault, trace });
  };
  // A failure in any workload fails the whole run.
  const [after] = await Promise.all([
    inject().finally(() => {
      for (const each of works) each.state = 'stopping';
    }),
    ...working.values(),
  ]);
  const trees: FileTree[] = [];
  for (const each of works) {
    const tree = (each === victim ? after : undefined) ?? each.crashStates.now;
    mustBe(tree, await listRemoteTree(mounts.files, each.top), `${each.slot.name} has an unexpected final tree`);
    trees.push(inDirectory(each.slot.name, tree));
    await mounts.leave(each.worker);
  }
  return joined(trees);
}

async function workOf(slot: MountSlot, { mounts, rng, top, tag, trace }: FaultOptions): Promise<Work> {
  const own = `${top}/${slot.name}`;
  await mounts.makeDirectory(own);
  const steps = new RandomSteps({ rng: seededRng(randomInt(rng, 0, 2 ** 31)), tag: `${tag}.${slot.name}` });
  const worker = mounts.worker(slot, own, trace);
  const begin = { paths: new Set<string>(), health: 'healthy', state: 'running', last: undefined } as const;
  return { slot, worker, steps, crashStates: new CrashStates(), top: own, ...begin };
}

interface Deps {
  readonly mounts: SharedMounts;
  readonly working: ReadonlyMap<Work, Promise<void>>;
}

async function work(own: Work): Promise<void> {
  const { worker, steps, crashStates } = own;
  while (own.state === 'running') {
    const step = steps.next(crashStates.now);
    const expected = predict(crashStates.now, step);
    const { result, seen } = await worker.run(step);
    own.last = { step, result };
    crashStates.take(expected.states);
    for (const path of crashStates.now.places.keys()) own.paths.add(path);
    const isRight = result === expected.result && (expected.seen === undefined || seen.equals(expected.seen));
    if (isRight && isSync(step) && result === 'ok') crashStates.synced();
    if (isRight) continue;
    if (own.health === 'healthy') throw new Error(`${own.slot.name}: the step does not match the model (expected ${expected.result})`);
    return;
  }
}

async function kill(victim: Work, { mounts, working }: Deps): Promise<FileTree> {
  victim.health = 'faulted';
  await mounts.kill(victim.slot);
  await working.get(victim);
  const tree = mustFind(victim, await listRemoteTree(mounts.files, victim.top));
  await mounts.mount(victim.slot);
  return tree;
}

/** Partitions the mount while no other client accesses its directory. It must resume without errors. */
async function partitionBriefly(
  { slot }: Work,
  { mounts, ms }: { readonly mounts: SharedMounts; readonly ms: number },
): Promise<undefined> {
  await mounts.cluster.cut(slot.name);
  await wait(ms);
  await mounts.cluster.heal();
  await wait(1000);
}

/** Suspends or partitions the mount until its lease expires and another client has modified its directory. */
async function replace(
  victim: Work,
  { mounts, working, fault, trace }: Deps & { readonly fault: MountFault; readonly trace: string[] },
): Promise<FileTree> {
  victim.health = 'faulted';
  if (fault === 'suspended') victim.slot.process.sleep();
  else await mounts.cluster.cut(victim.slot.name);
  const found = mustFind(victim, await listRemoteTree(mounts.files, victim.top));
  const other = mounts.slots.find((slot) => slot !== victim.slot) as MountSlot;
  const guest = mounts.worker(other, victim.top, trace);
  const tree = await guest.must({ kind: 'mkdir', path: 'let-in' }, found);
  await mounts.leave(guest);
  victim.state = 'stopping';
  if (fault === 'suspended') victim.slot.process.wake();
  else await mounts.cluster.heal();
  await working.get(victim);
  trace.push(`${victim.slot.name} is back`);
  return verifyResumed(victim, tree, mounts);
}

/** Checks that the victim sees the other client's changes, and can work in its directory again. */
async function verifyResumed(
  { worker, steps, top, last, paths }: Work,
  before: FileTree,
  mounts: SharedMounts,
): Promise<FileTree> {
  const look = (): Promise<TreeListing> => listRemoteTree(mounts.files, top);
  const isChange = last !== undefined && !isReadOnly(last.step);
  // The in-flight step may fail with any errno, because it applied to a state that was lost.
  let tree = isChange ? afterStep(last, { before, found: await look(), excused: /^\S*E[A-Z]+$/ }) : before;
  await wait(recheckDelayMs);
  mustBe(tree, await look(), 'a stale change was applied');
  await worker.waitUntilVisible(tree, [...paths, ...tree.places.keys()]);
  await worker.mustSee(tree);
  for (let left = 20; left > 0; left -= 1) {
    const step = steps.next(tree);
    const { result, seen } = await worker.run(step);
    const { seen: expectedOutput = seen } = predict(tree, step);
    if (result === 'ok' && !seen.equals(expectedOutput)) throw new Error(`after the lease was lost, ${worker.name} sees ${seen}`);
    tree = afterStep({ step, result }, { before: tree, found: await look(), excused: lostWriteErrors });
  }
  return tree;
}

/** Returns the tree after a step. A step that failed with an `excused` error may be fully or partly applied. */
function afterStep(
  { step, result }: NonNullable<Work['last']>,
  { before, found, excused }: { readonly before: FileTree; readonly found: TreeListing; readonly excused: RegExp },
): FileTree {
  const expected = predict(before, step);
  const crashStates = new CrashStates(before);
  crashStates.take(expected.states);
  if (result === expected.result) crashStates.synced();
  else if (!excused.test(result)) throw new Error(`after the lease was lost, expected ${expected.result}, got ${result}`);
  const tree = crashStates.find(found);
  if (tree === undefined) throw new Error(`after the lease was lost, ${crashStates.nearest(found)}`);
  return tree;
}

function mustFind({ crashStates, slot }: Work, found: TreeListing): FileTree {
  const tree = crashStates.find(found);
  if (tree === undefined) throw new Error(`${slot.name} left a tree that matches no valid crash state: ${crashStates.nearest(found)}`);
  return tree;
}

function mustBe(tree: FileTree, found: TreeListing, what: string): void {
  const crashStates = new CrashStates(tree);
  if (crashStates.find(found) === undefined) throw new Error(`${what}: ${crashStates.nearest(found)}`);
}
