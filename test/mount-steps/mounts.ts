// Tracks the mounts and workload processes of a proof, so that all of them can be stopped before the cluster is.

import { MountProcess, type MountOptions } from './mount-process.ts';
import { StepProgram } from './step-program.ts';

export class Mounts {
  readonly #mounts = new Set<MountProcess>();
  readonly #programs = new Set<StepProgram>();
  readonly #starting = new Set<Promise<unknown>>();
  #state: 'open' | 'closing' = 'open';

  async start(options: MountOptions): Promise<MountProcess> {
    if (this.#state === 'closing') throw new Error('cannot start a mount during shutdown');
    const starting = MountProcess.start(options).then((mount) => {
      this.#mounts.add(mount);
      return mount;
    });
    this.#starting.add(starting);
    return starting.finally(() => this.#starting.delete(starting));
  }

  /** Starts a workload process in `directory`. */
  startProgram(directory: string): StepProgram {
    const program = new StepProgram(directory);
    this.#programs.add(program);
    return program;
  }

  async stopProgram(program: StepProgram): Promise<void> {
    await program.stop();
    this.#programs.delete(program);
  }

  async kill(mount: MountProcess): Promise<void> {
    await mount.kill();
    this.#mounts.delete(mount);
  }

  async stop(mount: MountProcess): Promise<void> {
    await mount.stop();
    this.#mounts.delete(mount);
  }

  /** Kills all mounts and workload processes, even in the middle of a call. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#state = 'closing';
    await Promise.allSettled(this.#starting);
    // Kill the mounts first, because a process that is blocked on a mount cannot exit until then.
    await Promise.all([...this.#mounts].map((mount) => mount.kill()));
    await Promise.all([...this.#programs].map((program) => program.stop()));
  }
}
