// A directory that all mounts share, and the model of its expected contents.

import { randomInt, type Rng } from '../../src/base/rng.ts';
import { emptyTree, type FileTree, predict } from '../mount-steps/file-tree.ts';
import type { Step } from '../mount-steps/step.ts';
import type { MountWorker } from './mount-worker.ts';

export interface SharedDirectoryOptions {
  readonly workers: readonly MountWorker[];
  readonly rng: Rng;
  /** The prefix of all data written in this directory. */
  readonly tag: string;
}

export class SharedDirectory {
  readonly workers: readonly MountWorker[];
  readonly rng: Rng;
  readonly tag: string;
  #tree: FileTree = emptyTree;
  /** Every path that has ever existed. */
  readonly #paths = new Set<string>();
  #lastWorker: MountWorker | undefined;

  constructor({ workers, rng, tag }: SharedDirectoryOptions) {
    this.workers = workers;
    this.rng = rng;
    this.tag = tag;
  }

  get tree(): FileTree {
    return this.#tree;
  }

  set tree(tree: FileTree) {
    this.#tree = tree;
    for (const path of tree.entries.keys()) this.#paths.add(path);
  }

  pick<T>(choices: readonly T[]): T {
    return choices[randomInt(this.rng, 0, choices.length - 1)] as T;
  }

  /** Runs one step, after the worker's mount has caught up with all earlier steps. */
  async runStep(worker: MountWorker, step: Step): Promise<void> {
    // Do not wait for a writer to match the model: its open file has writes that others cannot see yet.
    const isAhead = step.kind === 'append-held' || step.kind === 'close-held';
    if (worker !== this.#lastWorker && !isAhead) await worker.waitUntilVisible(this.#tree, this.#paths);
    this.#lastWorker = worker;
    this.tree = await worker.must(step, this.#tree);
  }

  /** Runs one step on every worker concurrently. Returns the results in worker order. */
  async runOnAll(stepOf: (worker: MountWorker) => Step): Promise<readonly string[]> {
    for (const worker of this.workers) await worker.waitUntilVisible(this.#tree, this.#paths);
    this.#lastWorker = undefined;
    const responses = await Promise.all(this.workers.map((worker) => worker.run(stepOf(worker))));
    return responses.map(({ result }) => result);
  }

  /** Applies a step to the model only, for the winner of a race. */
  applyToModel(step: Step): void {
    this.tree = predict(this.#tree, step).states.at(-1) ?? this.#tree;
  }

  async verifyAllMounts(): Promise<void> {
    for (const worker of this.workers) await worker.mustSee(this.#tree);
    this.#lastWorker = undefined;
  }
}
