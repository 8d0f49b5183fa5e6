// A cluster of `offshore serve` processes for tests. Each machine has its own loopback address and the same ports.

import { mustExist } from '../../src/base/assert.ts';
import { pause, type Ran, type RunOptions, startOffshore } from '../cluster/live-cluster.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { runInProcess } from '../support/in-process-shell.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';

export interface ServedMachine {
  readonly address: string;
  readonly process: ReturnType<typeof startOffshore>;
  /** What it printed when it was ready. */
  readonly welcome: string;
}

export class ServedCluster {
  readonly basePort: number;
  readonly #folder: string;
  readonly #machines = new Map<string, ServedMachine>();

  /** Starts the first machine, and lets the others join. */
  static async up(names: readonly string[] = ['pc1'], options: readonly string[] = []): Promise<ServedCluster> {
    const cluster = new ServedCluster(await makeTempFolder(), await freeBasePort());
    try {
      for (const name of names) await (name === names[0] ? cluster.start(name, options) : cluster.join(name, options));
      return cluster;
    } catch (error) {
      await cluster.down();
      throw error;
    }
  }

  private constructor(folder: string, basePort: number) {
    this.#folder = folder;
    this.basePort = basePort;
  }

  get trackerUrls(): readonly string[] {
    return [...this.#machines.values()].slice(0, 3).map(({ address }) => `http://${address}:${this.basePort + 1}`);
  }

  path(name: string): string {
    return `${this.#folder}/${name}`;
  }

  machine(name = [...this.#machines.keys()][0] ?? ''): ServedMachine {
    return mustExist(this.#machines.get(name), 'the machine was started');
  }

  gatewayUrl(name?: string): string {
    return `http://${this.machine(name).address}:${this.basePort + 200}`;
  }

  async join(name: string, options: readonly string[] = []): Promise<ServedMachine> {
    return this.start(name, ['--join', ...options], (await this.must(['invite', 'machine', name])).stdout);
  }

  /** Serves the directory `name`. `options` may name further directories, and another `--address=`. */
  async start(name: string, options: readonly string[] = [], stdin = '', env = {}): Promise<ServedMachine> {
    const requested = options.find((word) => word.startsWith('--address='))?.slice('--address='.length);
    const address = requested ?? this.#machines.get(name)?.address ?? `127.0.0.${this.#machines.size + 1}`;
    const args = [
      'serve',
      name,
      `--name=${name}`,
      `--address=${address}`,
      `--base-port=${this.basePort}`,
      '--capacity=1G',
      ...options,
    ];
    const process = startOffshore(args, { cwd: this.#folder, stdin, env, timeoutMs: 2 ** 31 - 1 });
    this.#machines.set(name, { address, process, welcome: '' });
    const welcome = await Promise.race([
      new Promise<string>((resolve) => process.child.stdout?.once('data', (text) => resolve(String(text)))),
      process.done.then(({ code, stderr }) => Promise.reject(new Error(`serve exited with ${code}: ${stderr}`))),
    ]);
    this.#machines.set(name, { address, process, welcome });
    return this.machine(name);
  }

  stop(name: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<Ran> {
    const { child, done } = this.machine(name).process;
    child.kill(signal);
    return done;
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    return runInProcess(args, {
      cwd: this.#folder,
      ...options,
      env: { OFFSHORE_TRACKER: this.trackerUrls.join(), ...options.env },
    });
  }

  /** Runs a command in its own process. */
  spawn(args: readonly string[], options: RunOptions = {}): ReturnType<typeof startOffshore> {
    return startOffshore(args, { ...options, env: { OFFSHORE_TRACKER: this.trackerUrls.join(), ...options.env } });
  }

  async must(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const ran = await this.run(args, options);
    if (ran.code !== 0) throw new Error(`offshore ${args.join(' ')} exited with ${ran.code}: ${ran.stderr}`);
    return ran;
  }

  /** Has no deadline of its own: the runner ends a test that hangs. */
  async waitForStatus(pattern: RegExp): Promise<void> {
    while (!pattern.test((await this.run(['status'])).stdout)) await pause(500);
  }

  async down(): Promise<void> {
    await Promise.all([...this.#machines.keys()].map((name) => this.stop(name)));
    await removeTempFolder(this.#folder);
  }
}
