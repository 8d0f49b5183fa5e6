// An `offshore mount` process that a proof can kill, suspend or stop. Killing or stopping it also unmounts it.

import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { executable, type Ran, startOffshore } from '../cluster/live-cluster.ts';

export interface MountOptions {
  readonly trackers: readonly string[];
  /** The mount point, which is created if it is missing. */
  readonly directory: string;
  /** Mount options, each passed with `-o`. */
  readonly options?: readonly string[];
  /** The executable. Default: the one that was built here. */
  readonly program?: string;
}

/** The longest possible timeout: the mount runs until it is stopped. */
const noTimeoutMs = 2 ** 31 - 1;

export class MountProcess {
  readonly directory: string;
  readonly #child: ReturnType<typeof startOffshore>['child'];
  readonly #done: Promise<Ran>;

  private constructor(directory: string, { child, done }: ReturnType<typeof startOffshore>) {
    this.directory = directory;
    this.#child = child;
    this.#done = done;
  }

  /** Resolves once the mount is ready. */
  static async start({ trackers, directory, options = [], program = executable }: MountOptions): Promise<MountProcess> {
    await mkdir(directory, { recursive: true });
    const args = ['mount', ...options.flatMap((option) => ['-o', option]), directory];
    const env = { OFFSHORE_TRACKER: trackers.join(',') };
    const started = startOffshore(args, { env, program, timeoutMs: noTimeoutMs });
    const isReady = new Promise<boolean>((resolve) => {
      started.child.stderr?.on('data', (part: Buffer) => {
        if (part.includes('The cluster is mounted at')) resolve(true);
      });
      void started.done.then(() => resolve(false));
    });
    if (!(await isReady)) throw new Error(`the mount exited during startup: ${(await started.done).stderr}`);
    return new MountProcess(directory, started);
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  /** Resolves with the standard error of the process, once it has exited. */
  async log(): Promise<string> {
    return (await this.#done).stderr;
  }

  /** Simulates a crash. Further system calls on the mount fail. */
  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#done;
    await new Promise<void>((resolve) => execFile('umount', ['-i', '-l', this.directory], () => resolve()));
  }

  /** Simulates a suspended machine until `resume` is called. */
  suspend(): void {
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  /** Sends SIGTERM, as at shutdown, so that the mount flushes its changes. Returns its standard error. */
  async stop(): Promise<string> {
    this.#child.kill('SIGTERM');
    const { code, stderr } = await this.#done;
    await new Promise<void>((resolve) => execFile('umount', ['-i', '-l', this.directory], () => resolve()));
    if (code !== 143) throw new Error(`the mount exited with ${code}: ${stderr}`);
    return stderr;
  }
}
