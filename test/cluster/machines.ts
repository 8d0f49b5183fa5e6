// Simulates three machines on the loopback address. Each is one process with several roles, which the test starts
// directly instead of through `cluster up`.

import * as assert from 'uvu/assert';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import { freePorts } from '../support/free-ports.ts';
import { HandStarted } from '../support/hand-started.ts';
import { runInProcess } from '../support/in-process-shell.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';
import { until } from './cluster-status.ts';
import type { Ran, RunOptions } from './live-cluster.ts';

export const names = ['pc1', 'pc2', 'pc3'] as const;
type Name = (typeof names)[number];

export class Machines {
  readonly #directory: string;
  readonly #basePort: number;
  readonly #started: HandStarted[] = [];

  private constructor(directory: string, basePort: number) {
    this.#directory = directory;
    this.#basePort = basePort;
  }

  static async use(work: (machines: Machines) => Promise<void>): Promise<void> {
    const machines = new Machines(await makeTempFolder(), await freePorts(9));
    try {
      await work(machines);
    } finally {
      for (const each of machines.#started) await each.end();
      await removeTempFolder(machines.#directory);
    }
  }

  dataOf(name: Name): string {
    return `${this.#directory}/${name}`;
  }

  portOf(name: Name): number {
    return this.#basePort + 3 * names.indexOf(name);
  }

  start(name: Name, roles: string): HandStarted {
    const peers = names.map((each) => `${each}=http://127.0.0.1:${this.portOf(each)}`).join(',');
    const machine = new HandStarted(name, [
      `--role=${roles}`,
      `--id=${name}`,
      `--listen=127.0.0.1:${this.portOf(name)}`,
      `--peers=${peers}`,
      `--data=${this.dataOf(name)}`,
      `--seeder-host=${name}`,
    ]);
    this.#started.push(machine);
    return machine;
  }

  async must(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const result = await this.run(args, options);
    assert.is(result.code, 0, `offshore ${args.join(' ')}\n${result.stdout}${result.stderr}`);
    return result;
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const trackers = names.map((name) => `http://127.0.0.1:${this.portOf(name)}`).join(',');
    return runInProcess(args, { cwd: this.#directory, ...options, env: { OFFSHORE_TRACKER: trackers } });
  }

  async status(): Promise<ClusterStatus> {
    const { stdout } = await this.run(['status', '--json']);
    return JSON.parse(stdout.split('\n')[0] || '{}') as ClusterStatus;
  }

  async untilSeeders(): Promise<void> {
    await until('three seeders', 90, async () => {
      const { seeders = [] } = await this.status();
      return seeders.length === names.length || `${seeders.length} seeders`;
    });
  }

  async untilHealthy(): Promise<void> {
    await until('a healthy cluster', 90, async () => {
      const { code, stdout } = await this.run(['status']);
      return (code === 0 && /^OK/m.test(stdout)) || stdout;
    });
  }
}

/** Returns the `role` field of each logged `event`, in order. */
export function rolesOf(machine: HandStarted, event: string): readonly unknown[] {
  return machine
    .log()
    .filter((line) => line.event === event)
    .map((line) => line['role']);
}
