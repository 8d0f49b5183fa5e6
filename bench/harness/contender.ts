// One side of a comparison: runs its turns and records their results and resource usage. Only `work` is timed. Disks
// and memory settle before it, and its result is verified afterwards.

import type { Bench } from './bench.ts';
import { cpuSecondsHere, cpuSecondsOf, forgetPeaks, type Groups, peaksOf } from './process-usage.ts';
import type { Side } from './result.ts';
import { summarize } from './statistics.ts';

export interface Trial {
  /** The process groups to measure. Called after `prepare`, which may start new processes. */
  readonly groups: () => Groups;
  readonly prepare?: () => Promise<void>;
  /** May return the measurement. The default is the amount divided by the elapsed time. */
  readonly work: (() => Promise<number>) | (() => Promise<void>);
  /** Overrides the task's amount, to give a much slower contender less work. */
  readonly amount?: number;
  readonly check?: () => Promise<void>;
}

export interface Task {
  /** The work done in one turn, such as megabytes if the unit is MB/s. */
  readonly amount: number;
  /** Payload bytes per turn, used to report CPU time per GB. */
  readonly bytes?: number;
}

export class Contender {
  readonly name: string;
  readonly samples: number[] = [];
  readonly #task: Task;
  readonly #bench: Bench;
  readonly #cpuSeconds: number[] = [];
  readonly #peaks = new Map<string, number>();

  constructor(name: string, task: Task, bench: Bench) {
    this.name = name;
    this.#task = task;
    this.#bench = bench;
  }

  async measure({ groups: groupsOf, prepare, work, check, amount = this.#task.amount }: Trial): Promise<void> {
    const { signal, clients } = this.#bench;
    await prepare?.();
    await this.#bench.settle();
    signal.throwIfAborted();
    const groups = groupsOf();
    forgetPeaks(groups);
    clients.takePeaks();
    const [cpuBefore, ownCpuBefore, startMs] = [cpuSecondsOf(groups), cpuSecondsHere(), performance.now()];
    const sample = await work();
    const seconds = (performance.now() - startMs) / 1000;
    // Scale the CPU time to the task's full amount.
    this.#cpuSeconds.push(
      ((cpuSecondsOf(groups) - cpuBefore + cpuSecondsHere() - ownCpuBefore) * this.#task.amount) / amount,
    );
    this.samples.push(sample ?? amount / seconds);
    for (const [name, mib] of [...clients.takePeaks(), ...peaksOf(groups)])
      this.#peaks.set(name, Math.max(mib, this.#peaks.get(name) ?? 0));
    await check?.();
  }

  /** Requires at least one completed turn. */
  side(): Side {
    const gigabytes = (this.#task.bytes ?? 0) / 1e9;
    return {
      name: this.name,
      figures: this.samples,
      ...(gigabytes === 0 ? {} : { cpuSecondsPerGB: summarize(this.#cpuSeconds).median / gigabytes }),
      peakMiB: Object.fromEntries(this.#peaks),
    };
  }
}
