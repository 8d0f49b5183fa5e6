// A home for the proofs of synced folders: one `serve`, and two laptops of an ordinary user, each in a network
// namespace. All their files are on a real disk. This process runs inside `inIsolatedNetwork`.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import type { FolderStatus } from '../../../src/model/synced-folder.ts';
import { system } from '../../bad-days/host.ts';
import { executable, pause, startOffshore } from '../../cluster/live-cluster.ts';
import { UnprivilegedUser } from '../../support/unprivileged-user.ts';

const serverAddress = '10.77.0.1';
export const remotePath = '/home/anna/Documents';

export function createLaptopNetwork(): void {
  const laptop = (number: number): string =>
    `ip netns add sync${number}; ip link add to${number} type veth peer name eth0 netns sync${number}
ip link set to${number} master sync up
ip netns exec sync${number} sh -ec 'ip link set lo up; ip address add 10.77.0.1${number}/24 dev eth0; ip link set eth0 up'`;
  const bridge = `mount -t tmpfs none /run; ip link add sync type bridge; ip address add ${serverAddress}/24 dev sync; ip link set sync up`;
  system('sh', '-ec', [bridge, laptop(1), laptop(2)].join('\n'));
}

export class Laptop {
  readonly user: UnprivilegedUser;
  readonly address: string;
  readonly top: string;
  pid = 0;

  constructor(user: UnprivilegedUser, number: number) {
    this.user = user;
    this.address = `10.77.0.1${number}`;
    this.top = `${user.home}/Documents`;
  }

  async sh(script: string, variables: Readonly<Record<string, string>> = {}): Promise<string> {
    const { code, stdout, stderr } = await this.user.bash(
      `set -euo pipefail; ${script}`,
      { LC_ALL: 'C.UTF-8', ...variables },
      3_600_000,
    );
    assert.equal(code, 0, `${script}\nexited with ${code}:\n${stdout.slice(-3000)}${stderr.slice(-3000)}`);
    return stdout;
  }

  async run(): Promise<void> {
    this.pid = Number(await this.sh('offshore folder run >> run.log 2>&1 & echo $!'));
  }

  async runAndWait(): Promise<void> {
    await this.run();
    while ((await this.status()).state === 'not-running') await pause(100);
  }

  async kill(): Promise<void> {
    assert.ok(
      isAlive(this.pid),
      `the sync has exited:\n${readFileSync(`${this.user.home}/run.log`, 'utf8').slice(-3000)}`,
    );
    process.kill(this.pid, 'SIGKILL');
    while (isAlive(this.pid)) await pause(5);
    this.pid = 0;
  }

  async status(action = 'status'): Promise<FolderStatus> {
    return JSON.parse(await this.sh(`offshore folder ${action} --json || true`));
  }

  /** What its network card has sent and received. */
  async bytes(): Promise<number> {
    const [{ stats64 }] = JSON.parse(await this.sh('ip -j -s link show eth0'));
    return stats64.rx.bytes + stats64.tx.bytes;
  }

  /** Of the process that syncs. */
  usage(): { readonly cpuSeconds: number; readonly residentMiB: number; readonly peakMiB: number } {
    const fields = readFileSync(`/proc/${this.pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
    const mebibytes = (name: string) =>
      Number(new RegExp(`${name}:\\s+(\\d+)`).exec(readFileSync(`/proc/${this.pid}/status`, 'utf8'))?.[1]) / 1024;
    return {
      cpuSeconds: (Number(fields[11]) + Number(fields[12])) / 100,
      residentMiB: mebibytes('VmRSS'),
      peakMiB: mebibytes('VmHWM'),
    };
  }
}

export class Home implements AsyncDisposable {
  readonly directory = mkdtempSync('/var/tmp/offshore-folders-');
  laptops = [] as unknown as readonly [Laptop, Laptop];
  #serve: ChildProcess | undefined;

  /** Both laptops log in as anna. */
  async start(): Promise<void> {
    chmodSync(this.directory, 0o755);
    await this.serve();
    await this.must('login', await this.must('secret show'));
    await this.must('user add anna');
    const laptops: Laptop[] = [];
    for (const number of [1, 2]) {
      mkdirSync(`${this.directory}/laptop${number}`);
      const user = await UnprivilegedUser.start(`${this.directory}/laptop${number}`, [
        'ip',
        'netns',
        'exec',
        `sync${number}`,
      ]);
      laptops.push(new Laptop(user, number));
      await laptops
        .at(-1)
        ?.sh('echo "$INVITATION" | offshore login', { INVITATION: await this.must('invite user anna') });
    }
    this.laptops = laptops as [Laptop, Laptop];
  }

  async addFolders(): Promise<void> {
    for (const laptop of this.laptops) await laptop.sh(`offshore folder add Documents ${remotePath}`);
    await Promise.all(this.laptops.map((laptop) => laptop.runAndWait()));
  }

  async serve(words: readonly string[] = [`${this.directory}/disk`], stdin = '\n'): Promise<void> {
    const path = `${this.directory}/serve.log`;
    const log = openSync(path, 'w');
    const options = { env: { ...process.env, ...this.#variables() }, cwd: this.directory };
    const serve = spawn(executable, ['serve', '--name=pc1', `--address=${serverAddress}`, ...words], {
      ...options,
      stdio: ['pipe', log, log],
    });
    this.#serve = serve;
    serve.stdin?.end(stdin);
    while (!readFileSync(path, 'utf8').includes('OFFSHORE is running'))
      await pause(serve.exitCode === null ? 100 : assert.fail(readFileSync(path, 'utf8')));
  }

  async killServe(): Promise<void> {
    if (this.#serve?.kill('SIGKILL')) await once(this.#serve, 'exit');
  }

  /** As root. */
  async must(command: string, stdin = ''): Promise<string> {
    const options = { cwd: this.directory, env: this.#variables(), stdin, timeoutMs: 3_600_000 };
    const { code, stdout, stderr } = await startOffshore(command.split(' '), options).done;
    assert.equal(code, 0, `${command}\nexited with ${code}:\n${stdout}${stderr}`);
    return stdout;
  }

  /** Syncs until both laptops are up to date, and compares them with each other and with the cluster. */
  async mustConverge(ignored: readonly string[] = []): Promise<void> {
    const [one, two] = this.laptops;
    for (const laptop of [one, two, one, two, one]) await laptop.sh('offshore folder confirm');
    const diff = `diff -r ${['.offshore-sync', ...ignored].map((pattern) => `-x '${pattern}'`).join(' ')}`;
    await one.sh(
      `${diff} Documents ${two.top}; rm -rf copy; offshore get -qr ${remotePath} copy; ${diff} Documents copy`,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const laptop of this.laptops) {
      if (laptop.pid !== 0 && isAlive(laptop.pid)) await laptop.kill();
      await laptop.user[Symbol.asyncDispose]();
    }
    await this.killServe();
    system('rm', '-rf', this.directory);
  }

  #variables(): Record<string, string> {
    return {
      HOME: this.directory,
      XDG_CONFIG_HOME: `${this.directory}/.config`,
      OFFSHORE_TRACKER: `http://${serverAddress}:7001`,
    };
  }
}

/** Returns the seconds that it took. */
export async function secondsUntil(
  what: string,
  isDone: () => boolean | Promise<boolean>,
  secondsMax = 120,
): Promise<number> {
  const startMs = performance.now();
  while (!(await isDone()))
    await pause(
      performance.now() - startMs < secondsMax * 1000 ? 25 : assert.fail(`not within ${secondsMax} s: ${what}`),
    );
  return (performance.now() - startMs) / 1000;
}

/** This process is the first of its namespace, and reaps no orphans. */
export function isAlive(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}
