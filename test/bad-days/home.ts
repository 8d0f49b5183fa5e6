// A home with machines that run `offshore serve`, and a laptop from which its owner gives commands.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { pause } from '../cluster/live-cluster.ts';
import { Host, type Network, type Output, type Started, system } from './host.ts';

export interface HomeOptions {
  readonly encrypted: boolean;
  readonly unlockFile: boolean;
  readonly backup: boolean;
  /** Later starts have `--unattended` and the first `--address`, as the unit of a service has. */
  readonly asService: boolean;
}

const welcome = /\n\n {2}Console .*?(?:[\dA-F]{2}:){31}[\dA-F]{2}/gs;

export class Machine {
  name: string;
  readonly host: Host;
  /** `off` stays off until it is started. `away` is believed to be dead, but will return. */
  power: 'on' | 'off' | 'away' | 'dead' = 'on';
  process: Started | undefined;
  startedMs = 0;
  /** Set once the process has ended by itself. */
  exit: Output | undefined;
  readonly #options: HomeOptions;
  #addressOption = '';

  constructor(name: string, host: Host, options: HomeOptions) {
    this.name = name;
    this.host = host;
    this.#options = options;
    writeFileSync(`${host.home}/stick`, randomBytes(32), { mode: 0o600 });
  }

  get isRunning(): boolean {
    return this.process !== undefined && this.exit === undefined;
  }

  /** The options of a command that is typed now. */
  typedOptions(): readonly string[] {
    this.#addressOption = this.host.address;
    return [`--address=${this.host.address}`, ...this.#unlockOption()];
  }

  /** Resolves when it is ready or has ended, or after a while if it waits for other machines. */
  async serve(args: readonly string[], input = ''): Promise<void> {
    await this.stop();
    this.power = 'on';
    this.startedMs = Date.now();
    const process = this.host.start(['serve', ...args], input);
    this.process = process;
    void process.done.then((output) => {
      if (this.process === process) this.exit = output;
    });
    const isSettled = (): boolean => !this.isRunning || process.text().includes('OFFSHORE is running');
    const patienceMs = args.includes('--join') || args.includes('--recover') || input !== '' ? 120_000 : 5000;
    for (const endMs = Date.now() + patienceMs; !isSettled() && Date.now() < endMs; ) await pause(100);
  }

  boot(): Promise<void> {
    const options = this.#options.asService
      ? ['--unattended', `--address=${this.#addressOption}`, ...this.#unlockOption()]
      : this.typedOptions();
    return this.serve([...options, ...this.host.directories]);
  }

  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    [this.process, this.exit] = [undefined, undefined];
    await this.host.killAll(signal);
  }

  #unlockOption(): readonly string[] {
    return this.#options.unlockFile ? [`--unlock-file=${this.host.home}/stick`] : [];
  }
}

export class Home {
  readonly options: HomeOptions;
  readonly network: Network;
  /** What the owner did and saw. */
  readonly transcript: string[] = [];
  /** Those that the cluster should list, also dead ones that have not been removed. */
  machines: Machine[] = [];
  laptop!: Host;
  /** As the owner last saved it. */
  secret = '';
  recoveries = 0;
  readonly #hosts: Host[] = [];
  readonly #startMs = Date.now();
  #subnet = 1;
  #names = 0;
  #addresses = 0;

  constructor(network: Network, options: HomeOptions) {
    this.network = network;
    this.options = options;
    mkdirSync(network.directory);
    system('ip', 'link', 'add', network.bridge, 'up', 'type', 'bridge', 'mcast_snooping', '0');
  }

  /** One machine for each number of disks. */
  async setUp([firstDisks = 1, ...others]: readonly number[]): Promise<void> {
    this.laptop = await this.newHost(0);
    const first = await this.newMachine(firstDisks);
    await first.serve([`--name=${first.name}`, ...first.typedOptions(), ...first.host.directories], '\n');
    const tracker = `--tracker=http://${first.host.address}:7001`;
    const shown = await first.host.start([tracker, 'secret', 'show']).done;
    assert.equal(shown.code, 0, `${first.process?.text()}${shown.text}`);
    this.secret = shown.stdout;
    await this.must([tracker, 'login'], this.secret);
    for (const disks of others) await this.grow(disks);
    await this.must(['secret', 'check'], this.secret);
    if (this.options.encrypted) {
      await this.must(['encrypt', 'on', '--yes']);
      while ((await this.run(['encrypt', 'wait'])).code !== 0) await this.saveSecret();
    }
    if (this.options.backup) await this.must(['backup', 'add', 'nas', `${this.network.directory}/nas`]);
  }

  get running(): readonly Machine[] {
    return this.machines.filter(({ isRunning }) => isRunning);
  }

  get diskCount(): number {
    return this.machines.reduce((sum, { host }) => sum + host.disks.length, 0);
  }

  note(text: string): void {
    this.transcript.push(
      `[${((Date.now() - this.#startMs) / 1000).toFixed(0)} s] ${text.replace(welcome, '').trimEnd()}`,
    );
  }

  async newHost(disks: number): Promise<Host> {
    const host = await Host.create(`host${this.#hosts.length}`, this.network, disks);
    this.#hosts.push(host);
    this.renumber(host);
    return host;
  }

  newName(): string {
    return `pc${++this.#names}`;
  }

  async newMachine(disks: number, name = this.newName()): Promise<Machine> {
    const machine = new Machine(name, await this.newHost(disks), this.options);
    this.machines.push(machine);
    return machine;
  }

  async grow(disks: number): Promise<void> {
    const machine = await this.newMachine(disks);
    const invitation = await this.must(['invite', 'machine', machine.name]);
    await machine.serve(['--join', ...machine.typedOptions(), ...machine.host.directories], invitation.stdout);
    assert.ok(machine.isRunning, `${machine.name} could not join: ${machine.exit?.text}`);
  }

  async discard(machine: Machine): Promise<void> {
    this.machines = this.machines.filter((each) => each !== machine);
    await machine.stop();
    await machine.host.destroy();
  }

  renumber(host: Host): void {
    host.setAddress(`192.168.${this.#subnet}.${10 + ++this.#addresses}`);
  }

  replaceRouter(): void {
    this.#subnet += 1;
    for (const host of [this.laptop, ...this.machines.map((each) => each.host)]) this.renumber(host);
  }

  /** Runs a command on the laptop. */
  run(args: readonly string[], input: string | Uint8Array = ''): Promise<Output> {
    return this.laptop.start(args, input).done;
  }

  /** Also saves the secret again when the output says so. */
  async must(args: readonly string[], input = ''): Promise<Output> {
    const output = await this.run(args, input);
    this.note(`$ offshore ${args.join(' ')}\n${output.text.replace(/OFS[\w.-]{20,}/g, 'OFS…')}`);
    assert.equal(output.code, 0, `offshore ${args.join(' ')} failed: ${output.text}`);
    if (/[Ss]ave .*offshore secret show/.test(output.text)) await this.saveSecret();
    return output;
  }

  async saveSecret(): Promise<void> {
    this.secret = (await this.must(['secret', 'show'])).stdout;
    await this.must(['secret', 'check'], this.secret);
  }

  /** With fewer than three disks, the best status is `DEGRADED`. */
  async waitUntilHealthy(): Promise<void> {
    const pattern = this.diskCount < 3 ? /^(?:OK|DEGRADED)/ : /^OK/;
    while (!pattern.test((await this.run(['status', '--timeout=5s'])).stdout)) await pause(1000);
  }

  async close(): Promise<void> {
    for (const host of this.#hosts) await host.destroy();
    system('ip', 'link', 'delete', this.network.bridge);
    rmSync(this.network.directory, { recursive: true, force: true });
  }
}
