// A daemon of a reference: the first process of a group of its own, with its output in a file, ended by its pid.

import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { pause } from '../../test/cluster/live-cluster.ts';

export interface ServiceOptions {
  readonly name: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly log: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Asked until it says yes. */
  readonly isReady: () => Promise<boolean>;
}

const readyMsMax = 30_000;
const stopMsMax = 10_000;

export class Service {
  readonly name: string;
  readonly group: number;
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;

  static async start(options: ServiceOptions): Promise<Service> {
    const service = new Service(options);
    try {
      await service.#untilReady(options);
      return service;
    } catch (error) {
      await service.stop();
      throw error;
    }
  }

  private constructor({ name, program, args, log, env }: ServiceOptions) {
    const output = openSync(log, 'a');
    this.#child = spawn(program, args, { detached: true, stdio: ['ignore', output, output], env: { ...process.env, ...env } });
    closeSync(output);
    this.name = name;
    this.group = this.#child.pid ?? 0;
    this.#ended = new Promise((resolve) => {
      this.#child.once('exit', () => resolve());
      this.#child.once('error', () => resolve());
    });
  }

  kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    return this.#ended;
  }

  /** Comes back once it has ended by itself. */
  async untilEnded(msMax: number): Promise<void> {
    const how = await Promise.race([this.#ended, wait(msMax, 'late', { ref: false })]);
    if (how === 'late') throw new Error(`${this.name} is still running after ${msMax / 1000} s`);
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), stopMsMax);
    await this.#ended;
    clearTimeout(timer);
  }

  async #untilReady({ name, log, isReady }: ServiceOptions): Promise<void> {
    for (const endMs = performance.now() + readyMsMax; !(await isReady().catch(() => false)); await pause(50)) {
      const ended = this.#child.pid === undefined || this.#child.exitCode !== null || this.#child.signalCode !== null;
      if (ended || performance.now() > endMs) throw new Error(`${name} ${ended ? 'exited' : `is not ready after ${readyMsMax / 1000} s`}:\n${readFileSync(log, 'utf8').slice(-2000)}`);
    }
  }
}

/** Whether somebody answers HTTP there, whatever the answer is. */
export async function answers(url: string): Promise<boolean> {
  return fetch(url, { signal: AbortSignal.timeout(1000) }).then(async (answer) => {
    await answer.body?.cancel();
    return true;
  });
}
