// A whole cluster of real processes for tests: the built executable, real disks, real sockets. Each test has its own folder and ports.
// By default, commands run as users run them: `offshore …` in a process of its own.

import { spawn, type ChildProcess } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { createReadStream, existsSync, readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { freeBasePort } from '../support/free-ports.ts';
import { textAt } from '../support/process-client.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';
import { unlessTold } from '../support/told-to-stop.ts';

export const executable = resolve('dist/offshore');

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  /** Default: the one that was built here. */
  readonly program?: string;
  readonly cwd?: string;
  readonly stdin?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** `own`: the terminal's Ctrl-C does not reach it. */
  readonly group?: 'ours' | 'own';
}

/** Starts the executable; the caller waits for it or kills it by its pid. */
export function startOffshore(args: readonly string[], options: RunOptions = {}): { readonly child: ChildProcess; readonly done: Promise<Ran> } {
  const child = spawn(process.execPath, [options.program ?? executable, ...args], {
    cwd: options.cwd, stdio: ['pipe', 'pipe', 'pipe'], env: { ...process.env, NO_COLOR: '1', ...options.env }, detached: options.group === 'own',
  });
  const output = { stdout: '', stderr: '' };
  child.stdout.on('data', (part: Buffer) => { output.stdout += part.toString(); });
  child.stderr.on('data', (part: Buffer) => { output.stderr += part.toString(); });
  child.stdin.on('error', () => undefined);
  child.stdin.end(options.stdin ?? '');
  const timer = setTimeout(() => child.kill('SIGKILL'), options.timeoutMs ?? 120_000);
  const done = new Promise<Ran>((settle) => {
    child.on('close', (code, signal) => {
      clearTimeout(timer);
      settle({ code: code ?? (signal === 'SIGKILL' ? 137 : 143), ...output });
    });
  });
  return { child, done };
}

export interface ClusterOptions extends Pick<RunOptions, 'program'> {
  readonly trackers?: number;
  readonly seeders?: number;
  /** Default: none. */
  readonly gateways?: number;
  readonly s3?: 0 | 1;
  /** Of each seeder, as `--capacity` takes it: small ones write small segments. */
  readonly capacity?: string;
  /** Where it lives, and stays afterwards; a cluster that is there is started again. Default: a temporary folder, removed at the end. */
  readonly folder?: string;
  /** Default: one that is free. */
  readonly basePort?: number;
  /** Default: closed, as `cluster up` founds it. */
  readonly access?: 'open' | 'closed';
  /** `in-process`: `up`, `cluster`, `run` and `must` use ../support/in-process-shell.ts where they can. `start` always starts a process. */
  readonly shell?: 'in-process';
  /** Runs before the first start, with the folder of the disks. */
  readonly prepare?: (dir: string) => Promise<void>;
  /** The tracker backup to start from, relative to the folder of the disks. */
  readonly restore?: string;
  /** The host name of links. */
  readonly domain?: string;
}

export class LiveCluster {
  readonly dir: string;
  readonly program: string;
  readonly #basePort: number;
  readonly #folder: string;
  readonly #commands = new Set<ChildProcess>();
  /** Of `cluster kill`, `start` and the like. */
  readonly #orders = new Set<Promise<Ran>>();
  #state: 'up' | 'going down' = 'up';
  #afterwards: 'remove' | 'keep';
  #shell: ClusterOptions['shell'];

  /** Brings a cluster up in `dir`, or in a fresh temporary folder. */
  static async up(options: ClusterOptions = {}): Promise<LiveCluster> {
    const folder = options.folder ?? await makeTempFolder();
    const cluster = new LiveCluster(folder, options.basePort ?? basePortIn(folder) ?? await freeBasePort(), options.folder === undefined ? 'remove' : 'keep', options.program ?? executable);
    cluster.#shell = options.shell;
    await options.prepare?.(cluster.dir);
    const up = await cluster.#manage([
      'up', '--detach', '--base-port', String(cluster.#basePort),
      '--trackers', String(options.trackers ?? 3), '--seeders', String(options.seeders ?? 3), '--gateways', String(options.gateways ?? 0), '--s3', String(options.s3 ?? 0), ...(options.capacity === undefined ? [] : ['--capacity', options.capacity]),
      ...(options.access === 'open' ? ['--open'] : []),
      ...(options.domain === undefined ? [] : ['--domain', options.domain]),
      ...(options.restore === undefined ? [] : ['--restore', join(cluster.dir, options.restore)]),
      // What is there already may be large: every tracker checks all of it first.
      ...(options.folder === undefined ? [] : ['--timeout', '600s']),
    ], options.folder === undefined ? {} : { timeoutMs: 620_000 });
    if (up.code !== 0) {
      await cluster.down();
      throw new Error(`cluster did not come up (${up.code}): ${up.stderr}`);
    }
    return cluster;
  }

  private constructor(folder: string, basePort: number, afterwards: 'remove' | 'keep', program: string) {
    this.program = program;
    this.#folder = folder;
    this.#afterwards = process.env['OFFSHORE_TEST_KEEP'] === undefined ? afterwards : 'keep';
    this.dir = join(folder, 'disks');
    this.#basePort = basePort;
  }

  /** Scratch space beside the disks, removed with the cluster. */
  path(name: string): string {
    return join(this.#folder, name);
  }

  get trackerUrls(): readonly string[] {
    return (JSON.parse(readFileSync(join(this.dir, 'cluster.json'), 'utf8')) as { trackerUrls: string[] }).trackerUrls;
  }

  url(node: string): string {
    const { nodes } = JSON.parse(readFileSync(join(this.dir, 'cluster.json'), 'utf8')) as { nodes: { name: string; url: string }[] };
    const found = nodes.find((each) => each.name === node);
    if (found === undefined) throw new Error(`no node ${node}`);
    return found.url;
  }

  /** Of the nodes that run, as far as the cluster knows: none when it never came up. */
  get pids(): ReadonlyMap<string, number> {
    if (!existsSync(join(this.dir, 'cluster.json'))) return new Map();
    const { nodes } = JSON.parse(readFileSync(join(this.dir, 'cluster.json'), 'utf8')) as { nodes: { name: string; pid?: number }[] };
    return new Map(nodes.flatMap(({ name, pid }) => (pid === undefined ? [] : [[name, pid]])));
  }

  pid(node: string): number | undefined {
    return this.pids.get(node);
  }

  /** What a node answers to root. */
  get(node: string, path: string, signal?: AbortSignal): Promise<string> {
    return textAt(this.trackerUrls, this.url(node), path, signal);
  }

  start(args: readonly string[], options: RunOptions = {}): ReturnType<typeof startOffshore> {
    const command = startOffshore(args, this.#withDefaults(options));
    this.#commands.add(command.child);
    if (this.#state === 'going down') command.child.kill('SIGKILL');
    void command.done.then(() => this.#commands.delete(command.child));
    return command;
  }

  /** One command of the shell, or any other word of the executable. */
  async run(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    if (this.#shell === undefined || (options.program ?? this.program) !== executable) return this.start(args, options).done;
    return (await import('../support/in-process-shell.ts')).runInProcess(args, this.#withDefaults(options), this.start.bind(this));
  }

  #withDefaults(options: RunOptions): RunOptions {
    return { program: this.program, cwd: this.#folder, ...options, env: { OFFSHORE_TRACKER: this.trackerUrls.join(','), ...options.env } };
  }

  /** Like `run`, and throws when the exit code is not 0. */
  async must(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const ran = await this.run(args, options);
    if (ran.code !== 0) throw new Error(`offshore ${args.join(' ')} exited ${ran.code}\n${ran.stdout}${ran.stderr}`);
    return ran;
  }

  /** Runs it until it exits and says so: silence is noticed after seconds, and reports come with heartbeats. */
  async comesToSay(args: readonly string[], code: number, pattern: RegExp): Promise<void> {
    const endMs = Date.now() + 180_000;
    for (;;) {
      const ran = await this.run(args);
      if (ran.code === code && pattern.test(ran.stdout)) return;
      if (Date.now() > endMs) throw new Error(`offshore ${args.join(' ')} exits ${ran.code} and does not come to say ${String(pattern)}\n${ran.stdout}${ran.stderr}`);
      await pause(1500);
    }
  }

  async cluster(verb: 'kill' | 'stop' | 'start' | 'status', ...nodes: readonly string[]): Promise<Ran> {
    // A test that was given up may still want nodes back: nobody would end them.
    if (this.#state === 'going down') return { code: 1, stdout: '', stderr: 'the cluster is going down' };
    const order = this.#manage([verb, ...nodes]);
    this.#orders.add(order);
    return order.finally(() => this.#orders.delete(order));
  }

  async #manage(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    const command = ['cluster', ...args, '--dir', this.dir];
    if (this.#shell === undefined || this.program !== executable) return startOffshore(command, { ...options, program: this.program }).done;
    return (await import('../support/in-process-shell.ts')).runInProcess(command, options);
  }

  async leader(): Promise<string> {
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const ran = await this.run(['status', '--json']);
      const leader = ran.stdout.trim() === '' ? undefined : (JSON.parse(ran.stdout.trim().split('\n')[0] ?? '{}') as { leader?: string }).leader;
      if (leader !== undefined) return leader;
      await new Promise((settle) => setTimeout(settle, 200));
    }
    throw new Error('no leader within 20 s');
  }

  /** Something is wrong with it: disks and logs stay for whoever looks into it. */
  keep(): void {
    this.#afterwards = 'keep';
  }

  /** Ends what still runs, commands too. Nodes whose disks are removed afterwards need not write down anything. */
  async down(): Promise<void> {
    this.#state = 'going down';
    for (const command of this.#commands) command.kill('SIGKILL');
    await Promise.all(this.#orders);
    const nodes = [...this.pids.keys()];
    const command = this.#afterwards === 'remove' ? ['kill', ...nodes] : ['down'];
    if (nodes.length > 0) mustHaveEnded(this.dir, await this.#manage(command, { group: 'own' }));
    if (this.#afterwards === 'remove') await removeTempFolder(this.#folder);
    else process.stderr.write(`kept ${this.#folder}\n`);
  }
}

/** Ctrl-C does not interrupt it. Throws when nodes may be left: the folder says which. */
export async function endNodes(dir: string): Promise<void> {
  mustHaveEnded(dir, await startOffshore(['cluster', 'down', '--dir', dir], { group: 'own' }).done);
}

function mustHaveEnded(dir: string, { code, stderr }: Ran): void {
  if (code !== 0) throw new Error(`stopping the nodes in ${dir} exited ${code}: ${stderr}`);
}

/** Runs `use` on a fresh cluster and takes it down whatever happens, Ctrl-C included. */
export async function withCluster<T>(options: ClusterOptions, use: (cluster: LiveCluster, over: AbortSignal) => Promise<T>): Promise<T> {
  const coming = LiveCluster.up(options);
  return unlessTold(async (over) => {
    const cluster = await coming;
    try {
      return await use(cluster, over);
    } catch (error) {
      process.stderr.write(lastLogLines(cluster.dir));
      throw error;
    }
  // One that does not come up ends by itself what it began.
  }, () => coming.then((cluster) => cluster.down(), () => undefined));
}

function lastLogLines(dir: string): string {
  return [...nodeNames, 's3-1'].map((name) => {
    try {
      return `--- ${name}\n${readFileSync(join(dir, 'logs', `${name}.log`), 'utf8').split('\n').slice(-12).join('\n')}\n`;
    } catch {
      return '';
    }
  }).join('');
}

/** Of the cluster that is there already. */
function basePortIn(folder: string): number | undefined {
  try {
    return (JSON.parse(readFileSync(join(folder, 'disks', 'cluster.json'), 'utf8')) as { basePort: number }).basePort;
  } catch {
    return undefined;
  }
}

/** Writes `bytes` random bytes; answers their SHA-256. */
export async function writeRandomFile(path: string, bytes: number): Promise<string> {
  const file = await open(path, 'w');
  const hash = createHash('sha256');
  for (let written = 0; written < bytes;) {
    const part = randomBytes(Math.min(4 * 1024 * 1024, bytes - written));
    hash.update(part);
    await file.write(part);
    written += part.length;
  }
  await file.close();
  return hash.digest('hex');
}

export async function hashFile(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of createReadStream(path, { highWaterMark: 1024 * 1024 })) hash.update(part as Buffer);
  return hash.digest('hex');
}

/** Peak resident memory of a process so far, in MiB. */
export function peakMemoryMiB(pid: number): number {
  const line = /^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return Number(line?.[1] ?? 0) / 1024;
}

export const nodeNames = ['tracker-1', 'tracker-2', 'tracker-3', 'seeder-1', 'seeder-2', 'seeder-3'] as const;

export function pause(ms: number): Promise<void> {
  return new Promise((settle) => setTimeout(settle, ms));
}

/** Bytes for a test that scales: small in CI, `OFFSHORE_TEST_MIB=1024` for the figure an issue asks for. */
export function scaledBytes(defaultMiB: number): number {
  return Number(process.env['OFFSHORE_TEST_MIB'] ?? defaultMiB) * 1024 * 1024;
}
