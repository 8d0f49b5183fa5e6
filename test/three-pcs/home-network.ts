// Simulates a home network with Linux namespaces. Each machine has an overlay root file system and its own address,
// processes and mounts. All of it is discarded when the creating process exits.

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export interface CommandResult {
  readonly code: number;
  readonly text: string;
}

/** A minimal environment that inherits nothing from the caller. */
const env = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root', LC_ALL: 'C.UTF-8' };

/** The init process. Every machine has the default host name of a new Debian system. */
const bootScript = `set -e
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$1/root"
mount --rbind /dev "$1/root/dev"
mount -t proc proc "$1/root/proc"
hostname debian
exec chroot "$1/root" sleep infinity`;

/** Links get no IPv6 address, because Chromium aborts the connections that it is opening when an address appears. */
export function createNetwork(): void {
  const bridge = ['link add home type bridge', 'link set home addrgenmode none', 'link set home up'];
  for (const command of ['link set lo up', ...bridge]) ip(command);
}

export class Machine {
  readonly name: string;
  readonly #address: string;
  readonly #disk: string;
  #boots = 0;
  #unshare: ChildProcess | undefined;
  /** The PID of the machine's init process, in our PID namespace. */
  #initPid = 0;

  constructor(name: string, address: string, directory: string) {
    this.name = name;
    this.#address = address;
    this.#disk = join(directory, name);
  }

  /** `files` are copied to root's home directory. */
  async powerOn(files: readonly string[] = []): Promise<void> {
    for (const directory of ['upper/root', 'upper/usr/bin', 'work', 'root'])
      mkdirSync(join(this.#disk, directory), { recursive: true });
    for (const file of files) copyFileSync(file, join(this.#disk, 'upper/root', file.replace(/^.*\//, '')));
    for (const tool of ['systemctl', 'journalctl']) {
      copyFileSync(`test/three-pcs/${tool}`, join(this.#disk, 'upper/usr/bin', tool));
      chmodSync(join(this.#disk, 'upper/usr/bin', tool), 0o755);
    }
    // In memory on a real machine.
    rmSync(join(this.#disk, 'upper/run'), { recursive: true, force: true });
    const namespaces = ['--mount', '--net', '--uts', '--pid', '--fork', '--kill-child'];
    this.#unshare = spawn('unshare', [...namespaces, 'bash', '-c', bootScript, this.name, this.#disk], {
      env,
      stdio: ['ignore', 'inherit', 'pipe'],
    });
    this.#unshare.stderr?.pipe(process.stderr);
    this.#initPid = await waitForInit(this.#unshare);
    this.#boots += 1;
    const veth = `${this.name}-${this.#boots}`;
    ip(`link add ${veth} type veth peer name eth0 netns ${this.#initPid}`);
    ip(`link set ${veth} addrgenmode none`);
    ip(`link set ${veth} master home up`);
    await this.must(
      `ip addr add ${this.#address}/24 dev eth0; ip link set eth0 up; ip link set lo up; systemctl start-enabled`,
    );
  }

  /** Kills every process of the machine. Its disk is kept. */
  async powerOff(): Promise<void> {
    if (this.#initPid === 0) return;
    const exited = new Promise((resolve) => this.#unshare?.once('close', resolve));
    // unshare prints an error when it tries to pass SIGKILL on to itself.
    this.#unshare?.stderr?.unpipe().resume();
    process.kill(this.#initPid, 'SIGKILL');
    this.#initPid = 0;
    await exited;
    // Closing sockets can keep the network namespace alive, and it would answer ARP requests for the address.
    spawnSync('ip', ['link', 'delete', `${this.name}-${this.#boots}`], { env });
  }

  wipeDisk(): void {
    rmSync(this.#disk, { recursive: true, force: true });
  }

  /** Runs shell commands as root, and returns their exit code and combined output. */
  run(commands: string): Promise<CommandResult> {
    const namespaces = ['--mount', '--net', '--uts', '--pid', '--root', '--wd'];
    const child = spawn(
      'nsenter',
      ['--target', String(this.#initPid), ...namespaces, 'bash', '-c', `cd\n${commands}`],
      {
        env,
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (text += part.toString()));
    return new Promise((resolve) =>
      child.once('exit', (code) => setTimeout(() => resolve({ code: code ?? 137, text }), 50)),
    );
  }

  async must(commands: string): Promise<string> {
    const { code, text } = await this.run(commands);
    if (code !== 0) throw new Error(`${this.name}: exit code ${code} from\n${commands}\n${text}`);
    return text;
  }
}

function ip(command: string): void {
  execFileSync('ip', command.split(' '), { env });
}

async function waitForInit(unshare: ChildProcess): Promise<number> {
  for (let waited = 0; waited < 30_000 && unshare.exitCode === null; waited += 50) {
    await new Promise((resolve) => setTimeout(resolve, 50));
    const child = Number(readFileSync(`/proc/${unshare.pid}/task/${unshare.pid}/children`, 'utf8').trim());
    if (child > 0 && readFileSync(`/proc/${child}/comm`, 'utf8') === 'sleep\n') return child;
  }
  throw new Error('a machine did not start');
}
