// Gives each program's changes one operation id, so that `undo` and `trash restore` restore everything that `rm -r`
// removed, not just one file. A run of changes ends after a pause, because programs such as file managers never exit.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { LruCache } from '../base/lru-cache.ts';
import type { Rng } from '../base/rng.ts';
import type { OperationId } from '../model/operation.ts';
import { generateOperationId, generateSessionTag } from '../model/operation-origin.ts';
import type { KernelDevice } from './device.ts';

export interface ProgramRunsDeps {
  readonly device: Pick<KernelDevice, 'processOf'>;
  readonly clock: Clock;
  readonly rng: Rng;
  /** Identifies a user on this machine, as the shell does. */
  readonly machineOf: (uid: number) => string;
}

interface ProgramRun {
  readonly operation: OperationId;
  lastMs: number;
}

export class ProgramRuns {
  readonly #deps: ProgramRunsDeps;
  readonly #session: string;
  /** Keyed by process. */
  readonly #runs = new LruCache<number, ProgramRun>(limits.mountRunsMax);

  constructor(deps: ProgramRunsDeps) {
    this.#deps = deps;
    this.#session = generateSessionTag(deps.rng);
  }

  /** The operation that a change of this thread belongs to. */
  operationOf({ thread, uid }: { readonly thread: number; readonly uid: number }): OperationId {
    const { device, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const process = device.processOf(thread);
    const previous = this.#runs.get(process);
    const isExpired = previous === undefined || nowMs - previous.lastMs > limits.mountRunPauseMs;
    const run = isExpired ? { operation: this.#generateId(uid), lastMs: nowMs } : previous;
    run.lastMs = nowMs;
    this.#runs.set(process, run);
    return run.operation;
  }

  #generateId(uid: number): OperationId {
    return generateOperationId(
      { machine: this.#deps.machineOf(uid), maker: 'program', session: this.#session },
      this.#deps.rng,
    );
  }
}
