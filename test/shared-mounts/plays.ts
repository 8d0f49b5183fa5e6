// The workloads for a shared directory: sequential steps, concurrent steps on disjoint names, and races for one name.

import { randomInt, seededRng } from '../../src/base/rng.ts';
import { bodyAt, emptyTree, type FileTree, joined, withBody } from '../mount-steps/file-tree.ts';
import { RandomSteps } from '../mount-steps/random-steps.ts';
import { bytesOf, type Step } from '../mount-steps/step.ts';
import type { MountWorker } from './player.ts';
import type { SharedDirectory } from './scene.ts';

export type Workload = (shared: SharedDirectory, number: number) => Promise<void>;

/** The mounts take turns. The result of every step must reflect all earlier steps. */
const takeTurns: Workload = async (shared, number) => {
  const steps = new RandomSteps({ rng: shared.rng, tag: `${shared.tag}.${number}`, readsOneOf: 3 });
  for (let turn = 0; turn < 12; turn += 1) {
    const worker = shared.pick(shared.workers);
    for (let left = randomInt(shared.rng, 1, 10); left > 0; left -= 1)
      await shared.turn(worker, steps.next(shared.tree));
  }
  await holdOpen(shared, `held-${number}`, steps);
};

/** Other mounts see the synced content of an open file, and later writes only once it is closed. */
async function holdOpen(shared: SharedDirectory, path: string, steps: RandomSteps): Promise<void> {
  const writer = shared.pick(shared.workers);
  const reader = shared.pick(shared.workers.filter((worker) => worker !== writer));
  await shared.turn(writer, { kind: 'hold', path, text: steps.text() });
  await shared.turn(reader, { kind: 'read', path });
  const text = steps.text();
  await shared.turn(writer, { kind: 'append-held', path, text });
  await shared.turn(reader, { kind: 'read', path });
  await shared.turn(writer, { kind: 'close-held', path, text });
  await shared.turn(reader, { kind: 'read', path });
}

const workConcurrently: Workload = async (shared, number) => {
  const own = await Promise.all(
    shared.workers.map(async (worker) => {
      const tops = ['x', 'y', 'z'].map((name) => `${worker.name}-${number}${name}`);
      const tag = `${shared.tag}.${number}.${worker.name}`;
      // A separate generator per mount keeps the steps independent of timing.
      const rng = seededRng(randomInt(shared.rng, 0, 2 ** 31));
      const steps = new RandomSteps({ rng, tag, tops });
      let tree: FileTree = emptyTree;
      for (let left = 80; left > 0; left -= 1) tree = await worker.must(steps.next(tree), tree);
      return tree;
    }),
  );
  shared.tree = joined([shared.tree, ...own]);
};

interface Contest {
  readonly lost: string;
  step(worker: MountWorker, name: string, tag: string): Step;
}

/** Initially `NAME` is a file, `NAME-d` is an empty directory, and `NAME-new` does not exist. */
const contests: readonly Contest[] = [
  { lost: 'EEXIST', step: (_, name) => ({ kind: 'mkdir', path: `${name}-new` }) },
  {
    lost: 'EEXIST',
    step: ({ name: by }, name, tag) => {
      const text = { tag: `${tag}.${by}`, bytes: 100 };
      return { kind: 'create', path: `${name}-new`, text, closeMode: 'closed' };
    },
  },
  { lost: 'EEXIST', step: (_, name) => ({ kind: 'link', from: name, to: `${name}-new` }) },
  { lost: 'ENOENT', step: (worker, name) => ({ kind: 'rename', from: name, to: `${name}-${worker.name}` }) },
  { lost: 'ENOENT', step: (worker, name) => ({ kind: 'rename', from: `${name}-d`, to: `${name}-${worker.name}` }) },
  { lost: 'ENOENT', step: (_, name) => ({ kind: 'remove', path: name }) },
  { lost: 'ENOENT', step: (_, name) => ({ kind: 'rmdir', path: `${name}-d` }) },
];

/** All mounts race to make conflicting changes, and exactly one must succeed. */
const compete: Workload = async (shared, number) => {
  for (const [i, { lost, step }] of contests.entries()) {
    const name = `contest-${number}-${i}`;
    const first = shared.pick(shared.workers);
    const tag = `${shared.tag}.${name}`;
    await shared.turn(first, { kind: 'create', path: name, text: { tag, bytes: 50 }, closeMode: 'closed' });
    await shared.turn(first, { kind: 'mkdir', path: `${name}-d` });
    const results = await shared.together((worker) => step(worker, name, tag));
    const winner = shared.workers[results.indexOf('ok')];
    const others = results.filter((result) => result === lost).length;
    if (winner === undefined || others !== results.length - 1)
      throw new Error(`expected exactly one winner of ${name}: ${results.join(', ')}`);
    shared.take(step(winner, name, tag));
  }
  await appendConcurrently(shared, `appended-${number}`);
};

/** Each concurrent append must appear exactly once, in any order. */
async function appendConcurrently(shared: SharedDirectory, path: string): Promise<void> {
  const tag = `${shared.tag}.${path}`;
  await shared.turn(shared.pick(shared.workers), { kind: 'create', path, text: { tag, bytes: 50 }, closeMode: 'closed' });
  const textOf = (worker: MountWorker) => ({ tag: `${tag}.${worker.name}`, bytes: 200 });
  const results = await shared.together((worker) => ({ kind: 'append', path, text: textOf(worker), closeMode: 'closed' }));
  if (results.some((result) => result !== 'ok')) throw new Error(`a concurrent append failed: ${results.join(', ')}`);
  const texts = new Set(shared.workers.map((worker) => bytesOf(textOf(worker))));
  let body = bodyAt(shared.tree, path);
  const length = [...texts].reduce((sum, text) => sum + text.length, body.length);
  const seen = await shared.pick(shared.workers).read(path, length);
  while (texts.size > 0) {
    const next = [...texts].find((text) => text.equals(seen.subarray(body.length, body.length + text.length)));
    if (next === undefined) throw new Error(`a concurrent append was lost: ${seen}`);
    texts.delete(next);
    body = Buffer.concat([body, next]);
  }
  shared.tree = withBody(shared.tree, path, body);
}

export const workloads: readonly Workload[] = [takeTurns, workConcurrently, compete];
