// Simulates a home network with Linux namespaces. Each machine has an overlay root file system and its own address,
// processes and mounts. All of it is discarded when the creating process exits.

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export interface Printed {
  readonly code: number;
  readonly text: string;
}

/** A minimal environment that inherits nothing from the caller. */
const env = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root', LC_ALL: 'C.UTF-8' };

/** The init process. Every machine has the default host name of a new Debian system. */
const boot = `set -e
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$1/root"
mount --rbind /dev "$1/root/dev"
mount -t proc proc "$1/root/proc"
hostname debian
exec chroot "$1/root" sleep infinity`;

export function openNetwork(): void {
  for (const words of ['link set lo up', 'link add home type bridge', 'link set home up']) ip(words);
}

export class Machine {
  readonly name: string;
  readonly #address: string;
  readonly #disk: string;
  #boots = 0;
  #power: ChildProcess | undefined;
  /** The PID of the machine's init process, in our PID namespace. */
  #first = 0;

  constructor(name: string, address: string, folder: string) {
    this.name = name;
    this.#address = address;
    this.#disk = join(folder, name);
  }

  /** `files` are copied to root's home directory. */
  async switchOn(files: readonly string[] = []): Promise<void> {
    for (const folder of ['upper/root', 'upper/usr/bin', 'work', 'root'])
      mkdirSync(join(this.#disk, folder), { recursive: true });
    for (const file of files) copyFileSync(file, join(this.#disk, 'upper/root', file.replace(/^.*\//, '')));
    for (const tool of ['systemctl', 'journalctl']) {
      copyFileSync(`test/three-pcs/${tool}`, join(this.#disk, 'upper/usr/bin', tool));
      chmodSync(join(this.#disk, 'upper/usr/bin', tool), 0o755);
    }
    // In memory on a real machine.
    rmSync(join(this.#disk, 'upper/run'), { recursive: true, force: true });
    const spaces = ['--mount', '--net', '--uts', '--pid', '--fork', '--kill-child'];
    this.#power = spawn('unshare', [...spaces, 'bash', '-c', boot, this.name, this.#disk], {
      env,
      stdio: ['ignore', 'inherit', 'pipe'],
    });
    this.#power.stderr?.pipe(process.stderr);
    this.#first = await firstProcess(this.#power);
    this.#boots += 1;
    const wire = `${this.name}-${this.#boots}`;
    ip(`link add ${wire} type veth peer name eth0 netns ${this.#first}`);
    ip(`link set ${wire} master home up`);
    await this.must(
      `ip addr add ${this.#address}/24 dev eth0; ip link set eth0 up; ip link set lo up; systemctl start-enabled`,
    );
  }

  /** Kills every process of the machine. Its disk is kept. */
  async switchOff(): Promise<void> {
    if (this.#first === 0) return;
    const ended = new Promise((settle) => this.#power?.once('close', settle));
    // unshare prints an error when it tries to pass SIGKILL on to itself.
    this.#power?.stderr?.unpipe().resume();
    process.kill(this.#first, 'SIGKILL');
    this.#first = 0;
    await ended;
    // Closing sockets can keep the network namespace alive, and it would answer ARP requests for the address.
    spawnSync('ip', ['link', 'delete', `${this.name}-${this.#boots}`], { env });
  }

  loseDisk(): void {
    rmSync(this.#disk, { recursive: true, force: true });
  }

  /** Runs shell commands as root, and returns their exit code and combined output. */
  run(commands: string): Promise<Printed> {
    const spaces = ['--mount', '--net', '--uts', '--pid', '--root', '--wd'];
    const child = spawn('nsenter', ['--target', String(this.#first), ...spaces, 'bash', '-c', `cd\n${commands}`], {
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (text += part.toString()));
    return new Promise((settle) =>
      child.once('exit', (code) => setTimeout(() => settle({ code: code ?? 137, text }), 50)),
    );
  }

  async must(commands: string): Promise<string> {
    const { code, text } = await this.run(commands);
    if (code !== 0) throw new Error(`${this.name}: exit code ${code} from\n${commands}\n${text}`);
    return text;
  }
}

function ip(words: string): void {
  execFileSync('ip', words.split(' '), { env });
}

async function firstProcess(unshare: ChildProcess): Promise<number> {
  for (let waited = 0; waited < 30_000 && unshare.exitCode === null; waited += 50) {
    await new Promise((settle) => setTimeout(settle, 50));
    const child = Number(readFileSync(`/proc/${unshare.pid}/task/${unshare.pid}/children`, 'utf8').trim());
    if (child > 0 && readFileSync(`/proc/${child}/comm`, 'utf8') === 'sleep\n') return child;
  }
  throw new Error('a machine did not start');
}
