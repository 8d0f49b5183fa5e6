// The workloads for a shared directory: sequential steps, concurrent steps on disjoint names, and races for one name.

import { randomInt, seededRng } from '../../src/base/rng.ts';
import { bodyAt, emptyTree, type FileTree, mergeTrees, withBody } from '../mount-steps/file-tree.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { bytesOf, type Step } from '../mount-steps/step.ts';
import type { MountWorker } from './mount-worker.ts';
import type { SharedDirectory } from './shared-directory.ts';

export type Workload = (shared: SharedDirectory, number: number) => Promise<void>;

/** The mounts take turns. The result of every step must reflect all earlier steps. */
const takeTurns: Workload = async (shared, number) => {
  const steps = new RandomSteps({ rng: shared.rng, tag: `${shared.tag}.${number}`, readOneIn: 3 });
  for (let turn = 0; turn < 12; turn += 1) {
    const worker = shared.pick(shared.workers);
    for (let left = randomInt(shared.rng, 1, 10); left > 0; left -= 1)
      await shared.runStep(worker, steps.next(shared.tree));
  }
  await holdOpen(shared, `held-${number}`, steps);
};

/** Other mounts see the synced content of an open file, and later writes only once it is closed. */
async function holdOpen(shared: SharedDirectory, path: string, steps: RandomSteps): Promise<void> {
  const writer = shared.pick(shared.workers);
  const reader = shared.pick(shared.workers.filter((worker) => worker !== writer));
  await shared.runStep(writer, { kind: 'hold', path, text: steps.text() });
  await shared.runStep(reader, { kind: 'read', path });
  const text = steps.text();
  await shared.runStep(writer, { kind: 'append-held', path, text });
  await shared.runStep(reader, { kind: 'read', path });
  await shared.runStep(writer, { kind: 'close-held', path, text });
  await shared.runStep(reader, { kind: 'read', path });
}

const workConcurrently: Workload = async (shared, number) => {
  const trees = await Promise.all(
    shared.workers.map(async (worker) => {
      const topLevelNames = ['x', 'y', 'z'].map((name) => `${worker.name}-${number}${name}`);
      const tag = `${shared.tag}.${number}.${worker.name}`;
      // A separate generator per mount keeps the steps independent of timing.
      const rng = seededRng(randomInt(shared.rng, 0, 2 ** 31));
      const steps = new RandomSteps({ rng, tag, topLevelNames });
      let tree: FileTree = emptyTree;
      for (let left = 80; left > 0; left -= 1) tree = await worker.must(steps.next(tree), tree);
      return tree;
    }),
  );
  shared.tree = mergeTrees([shared.tree, ...trees]);
};

interface Race {
  readonly loserErrno: string;
  step(worker: MountWorker, name: string, tag: string): Step;
}

/** Initially `NAME` is a file, `NAME-d` is an empty directory, and `NAME-new` does not exist. */
const races: readonly Race[] = [
  { loserErrno: 'EEXIST', step: (_, name) => ({ kind: 'mkdir', path: `${name}-new` }) },
  {
    loserErrno: 'EEXIST',
    step: ({ name: workerName }, name, tag) => {
      const text = { tag: `${tag}.${workerName}`, bytes: 100 };
      return { kind: 'create', path: `${name}-new`, text, closeMode: 'closed' };
    },
  },
  { loserErrno: 'EEXIST', step: (_, name) => ({ kind: 'link', from: name, to: `${name}-new` }) },
  { loserErrno: 'ENOENT', step: (worker, name) => ({ kind: 'rename', from: name, to: `${name}-${worker.name}` }) },
  {
    loserErrno: 'ENOENT',
    step: (worker, name) => ({ kind: 'rename', from: `${name}-d`, to: `${name}-${worker.name}` }),
  },
  { loserErrno: 'ENOENT', step: (_, name) => ({ kind: 'remove', path: name }) },
  { loserErrno: 'ENOENT', step: (_, name) => ({ kind: 'rmdir', path: `${name}-d` }) },
];

/** All mounts race to make conflicting changes, and exactly one must succeed. */
const compete: Workload = async (shared, number) => {
  for (const [i, { loserErrno, step }] of races.entries()) {
    const name = `contest-${number}-${i}`;
    const first = shared.pick(shared.workers);
    const tag = `${shared.tag}.${name}`;
    await shared.runStep(first, { kind: 'create', path: name, text: { tag, bytes: 50 }, closeMode: 'closed' });
    await shared.runStep(first, { kind: 'mkdir', path: `${name}-d` });
    const results = await shared.runOnAll((worker) => step(worker, name, tag));
    const winner = shared.workers[results.indexOf('ok')];
    const others = results.filter((result) => result === loserErrno).length;
    if (winner === undefined || others !== results.length - 1)
      throw new Error(`expected exactly one winner of ${name}: ${results.join(', ')}`);
    shared.applyToModel(step(winner, name, tag));
  }
  await appendConcurrently(shared, `appended-${number}`);
};

/** Each concurrent append must appear exactly once, in any order. */
async function appendConcurrently(shared: SharedDirectory, path: string): Promise<void> {
  const tag = `${shared.tag}.${path}`;
  await shared.runStep(shared.pick(shared.workers), {
    kind: 'create',
    path,
    text: { tag, bytes: 50 },
    closeMode: 'closed',
  });
  const textOf = (worker: MountWorker) => ({ tag: `${tag}.${worker.name}`, bytes: 200 });
  const results = await shared.runOnAll((worker) => ({
    kind: 'append',
    path,
    text: textOf(worker),
    closeMode: 'closed',
  }));
  if (results.some((result) => result !== 'ok')) throw new Error(`a concurrent append failed: ${results.join(', ')}`);
  const texts = new Set(shared.workers.map((worker) => bytesOf(textOf(worker))));
  let body = bodyAt(shared.tree, path);
  const length = [...texts].reduce((sum, text) => sum + text.length, body.length);
  const content = await shared.pick(shared.workers).read(path, length);
  while (texts.size > 0) {
    const next = [...texts].find((text) => text.equals(content.subarray(body.length, body.length + text.length)));
    if (next === undefined) throw new Error(`a concurrent append was lost: ${content}`);
    texts.delete(next);
    body = Buffer.concat([body, next]);
  }
  shared.tree = withBody(shared.tree, path, body);
}

export const workloads: readonly Workload[] = [takeTurns, workConcurrently, compete];
