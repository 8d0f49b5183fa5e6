// A workload process on one mount, in a directory shared with other mounts. It records its steps in a trace, and
// enforces a time limit on each system call.

import { setTimeout as wait } from 'node:timers/promises';
import { messageOf } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { differences, type TreeListing } from '../mount-steps/tree-listing.ts';
import { listModelTree, type FileTree, predict } from '../mount-steps/file-tree.ts';
import { type Step, formatStep } from '../mount-steps/step.ts';
import type { StepResult, StepProgram } from '../mount-steps/step-program.ts';

/**
 * When changes by other clients become visible. `immediate`: kernel caching is disabled (`-o cache=0`). `eventual`: names and
 * attributes are cached until the mount invalidates them.
 */
export type Visibility = 'immediate' | 'eventual';

/** System calls time out after 30 s. The margin allows for a busy machine. */
const callSecondsMax = limits.requestTimeoutMs / 1000 + 10;
/** The time allowed for a change to become visible on a busy machine. A lease holder flushes after one second. */
const visibleMsMax = 10_000;

export interface WorkerOptions {
  readonly name: string;
  readonly visibility: Visibility;
  readonly program: StepProgram;
  /** Shared by all workers. Steps are appended in order of completion. */
  readonly trace: string[];
}

export class MountWorker {
  readonly name: string;
  readonly program: StepProgram;
  readonly #visibility: Visibility;
  readonly #trace: string[];

  constructor({ name, visibility, program, trace }: WorkerOptions) {
    this.name = name;
    this.program = program;
    this.#visibility = visibility;
    this.#trace = trace;
  }

  async run(step: Step): Promise<StepResult> {
    const response = await this.program.run(step);
    this.#trace.push(`${this.name} ${formatStep(step)}: ${response.result}`);
    if (response.longestSeconds > callSecondsMax) throw new Error(`a call took ${response.longestSeconds} s`);
    return response;
  }

  /** Runs a step, checks its result against the model, and returns the resulting tree. */
  async must(step: Step, tree: FileTree): Promise<FileTree> {
    const expected = predict(tree, step);
    const { result, output } = await this.run(step);
    if (result !== expected.result) throw new Error(`expected ${expected.result}, got ${result}`);
    if (expected.output !== undefined && !output.equals(expected.output)) {
      throw new Error(`read ${output.subarray(0, 200)}, expected ${expected.output.subarray(0, 200)}`);
    }
    return expected.states.at(-1) ?? tree;
  }

  /** Waits until `stat` agrees with `tree` for all `paths`, which must include removed paths. */
  async waitUntilVisible(tree: FileTree, paths: Iterable<string>): Promise<void> {
    if (this.#visibility === 'immediate') return;
    const endMs = performance.now() + visibleMsMax;
    for (const path of paths) {
      const statStep = { kind: 'stat', path } as const;
      const { result: expected, output: expectedOutput = Buffer.alloc(0) } = predict(tree, statStep);
      for (;;) {
        const { result, output } = await this.program.run(statStep);
        if (result === expected && output.equals(expectedOutput)) break;
        if (performance.now() > endMs) throw new Error(`${this.name} has a stale view of ${path}: ${result} ${output}`);
        await wait(20);
      }
    }
  }

  /** Reads a file. If caching is enabled, retries until it has the expected length or the time limit passes. */
  async read(path: string, bytes: number): Promise<Buffer> {
    const endMs = performance.now() + visibleMsMax;
    for (;;) {
      const { output } = await this.run({ kind: 'read', path });
      if (output.length === bytes || this.#visibility === 'immediate' || performance.now() > endMs) return output;
      await wait(20);
    }
  }

  async mustSee(tree: FileTree): Promise<void> {
    const expected = listModelTree(tree);
    const endMs = performance.now() + visibleMsMax;
    for (;;) {
      const actual: TreeListing = await this.program.tree().catch((error: unknown) => {
        throw new Error(`${this.name}: ${messageOf(error)}`);
      });
      const lines = differences(actual, expected);
      if (lines.length === 0) return;
      if (this.#visibility === 'immediate' || performance.now() > endMs)
        throw new Error(`${this.name} does not match the model: ${lines.slice(0, 20).join('\n')}`);
      await wait(50);
    }
  }
}
