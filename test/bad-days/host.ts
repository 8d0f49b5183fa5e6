// One computer of a simulated home: its own network namespace, host name, clock and home directory, and a tmpfs for
// each disk. It must be created inside the namespaces of `inIsolatedNetwork`.

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, renameSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { pause } from '../cluster/live-cluster.ts';

export interface Output {
  readonly code: number;
  readonly stdout: string;
  /** Both streams. */
  readonly text: string;
}

export interface Started {
  readonly child: ChildProcess;
  readonly done: Promise<Output>;
  readonly text: () => string;
}

export interface Network {
  readonly directory: string;
  readonly bridge: string;
  readonly program: string;
  /** For tmpfs, such as `1g`. */
  readonly diskSize: string;
  /** For the environment of every program. */
  readonly variables?: NodeJS.ProcessEnv;
}

const path = `${dirname(process.execPath)}:/usr/sbin:/usr/bin:/sbin:/bin`;

/** Node.js reads the wall clock through `Date`. */
const clockShim = `const { readFileSync } = require('node:fs'), Real = Date;
let shift = 0, readMs = 0;
const now = () => {
  const ms = Real.now();
  if (ms - readMs > 200) [readMs, shift] = [ms, Number(readFileSync(__dirname + '/clock', 'utf8'))];
  return ms + shift;
};
globalThis.Date = new Proxy(Real, {
  construct: (_, args, target) => Reflect.construct(Real, args.length > 0 ? args : [now()], target),
  get: (_, key) => (key === 'now' ? now : Real[key]),
});`;

export function system(program: string, ...args: readonly string[]): void {
  execFileSync(program, args, { env: { PATH: path } });
}

export class Disk {
  /** The mount point. */
  readonly path: string;
  state: 'mounted' | 'unplugged' | 'full' = 'mounted';

  constructor(mountPoint: string, size: string) {
    this.path = mountPoint;
    mkdirSync(mountPoint, { recursive: true });
    system('mount', '-t', 'tmpfs', '-o', `size=${size},strictatime`, 'disk', mountPoint);
  }

  get directory(): string {
    return `${this.path}/offshore`;
  }

  erase(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Leaves an empty mount point in view. */
  unplug(): void {
    system('mount', '-t', 'tmpfs', 'empty', this.path);
    this.state = 'unplugged';
  }

  fill(): void {
    const filler = `${this.path}/other-program`;
    const bulk = `fallocate --length ${statfsSync(this.path).bfree * 4000} ${filler}`;
    system('sh', '-c', `${bulk}; cat /dev/zero >>${filler} 2>/dev/null; true`);
    this.state = 'full';
  }

  restore(): void {
    if (this.state === 'unplugged') system('umount', '--lazy', this.path);
    rmSync(`${this.path}/other-program`, { force: true });
    this.state = 'mounted';
  }
}

export class Host {
  readonly home: string;
  disks: readonly Disk[];
  address = '';
  clockShiftMs = 0;
  readonly #network: Network;
  readonly #holder: ChildProcess;
  readonly #running = new Set<ChildProcess>();

  static async create(id: string, network: Network, disks: number): Promise<Host> {
    const host = new Host(id, network, disks);
    const pid = String(host.#holder.pid);
    while (readFileSync(`/proc/${pid}/comm`, 'utf8') !== 'sleep\n') await pause(10);
    system('ip', 'link', 'add', `v${pid}`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', pid);
    system('ip', 'link', 'set', `v${pid}`, 'master', network.bridge, 'up');
    host.system('ip link set lo up; ip link set eth0 up; hostname debian');
    return host;
  }

  private constructor(id: string, network: Network, disks: number) {
    this.#network = network;
    this.home = `${network.directory}/${id}`;
    mkdirSync(`${this.home}/tmp`, { recursive: true });
    this.disks = Array.from({ length: disks }, (_, at) => new Disk(`${this.home}/disk${at + 1}`, network.diskSize));
    writeFileSync(`${this.home}/clock.cjs`, clockShim);
    this.setClock(0);
    this.#holder = spawn('unshare', ['--net', '--uts', 'sleep', 'infinity'], { env: { PATH: path }, stdio: 'ignore' });
  }

  get directories(): readonly string[] {
    return this.disks.map(({ directory }) => directory);
  }

  get receivedBytes(): number {
    return Number(/eth0:\s*(\d+)/.exec(readFileSync(`/proc/${this.#holder.pid}/net/dev`, 'utf8'))?.[1]);
  }

  system(commands: string): void {
    system('nsenter', ...this.#namespaces(), 'sh', '-ec', commands);
  }

  setAddress(address: string): void {
    this.address = address;
    this.system(`ip address flush dev eth0; ip address add ${address}/24 dev eth0`);
  }

  setClock(shiftMs: number): void {
    this.clockShiftMs = shiftMs;
    writeFileSync(`${this.home}/clock.new`, String(shiftMs));
    renameSync(`${this.home}/clock.new`, `${this.home}/clock`);
  }

  /** Starts `offshore` with these arguments. */
  start(args: readonly string[], input: string | Uint8Array = '', variables: NodeJS.ProcessEnv = {}): Started {
    const { home } = this;
    const env = { PATH: path, HOME: home, TMPDIR: `${home}/tmp`, NODE_OPTIONS: `--require ${home}/clock.cjs` };
    const child = spawn('nsenter', [...this.#namespaces(), this.#network.program, ...args], {
      cwd: home,
      env: {
        ...env,
        NODE_COMPILE_CACHE: `${dirname(this.#network.directory)}/compiled`,
        ...this.#network.variables,
        ...variables,
      },
    });
    let [stdout, text] = ['', ''];
    child.stdin.on('error', () => undefined).end(input);
    child.stdout.on('data', (part: Buffer) => (stdout += part.toString()));
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (text += part.toString()));
    this.#running.add(child);
    const done = once(child, 'close').then(([code]) => {
      this.#running.delete(child);
      return { code: code ?? 137, stdout, text };
    });
    return { child, done, text: () => text };
  }

  async killAll(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    for (const child of this.#running) child.kill(signal);
    await Promise.all([...this.#running].map((child) => once(child, 'close')));
  }

  async destroy(): Promise<void> {
    await this.killAll();
    if (this.#holder.killed) return;
    system('ip', 'link', 'delete', `v${this.#holder.pid}`);
    this.#holder.kill('SIGKILL');
    for (const disk of this.disks) this.removeDisk(disk);
  }

  removeDisk(disk: Disk): void {
    this.disks = this.disks.filter((each) => each !== disk);
    disk.restore();
    system('umount', '--lazy', disk.path);
  }

  #namespaces(): readonly string[] {
    return ['--target', String(this.#holder.pid), '--net', '--uts'];
  }
}
