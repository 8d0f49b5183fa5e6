// A first site and its standby, each one `serve`, and what the tests do to them.

import { type ChildProcess, spawn } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { executable, pause, type Ran } from '../cluster/live-cluster.ts';

export interface Place {
  readonly address: string;
  /** The command that enters its network namespace. */
  readonly enter?: readonly string[];
}

export interface SitesOptions {
  readonly folder: string;
  readonly basePort: number;
  readonly first: Place;
  readonly second: Place;
  readonly target: { readonly url: string; readonly env: Readonly<Record<string, string>> };
  /** Of the standby. */
  readonly disks: number;
  /** Further options of the first site. */
  readonly options?: readonly string[];
  /** For every process. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

export class Started {
  readonly child: ChildProcess;
  readonly done: Promise<Ran>;
  readonly output = { stdout: '', stderr: '' };

  constructor([program = '', ...args]: readonly string[], cwd: string, env: object, stdin: string) {
    this.child = spawn(program, args, { cwd, env: { ...process.env, NO_COLOR: '1', ...env } });
    for (const name of ['stdout', 'stderr'] as const)
      this.child[name]?.on('data', (part: Buffer) => {
        this.output[name] += part;
      });
    this.child.stdin?.on('error', () => undefined).end(stdin);
    this.done = new Promise((resolve) =>
      this.child.on('close', (code) => resolve({ code: code ?? 137, ...this.output })),
    );
  }

  /** Has no deadline of its own. */
  async until(isDone: () => boolean, pollMs = 50): Promise<void> {
    while (!isDone()) {
      assert.is(this.child.exitCode, null, `it has exited:\n${this.output.stdout}${this.output.stderr}`);
      await pause(pollMs);
    }
  }

  says(pattern: RegExp): Promise<void> {
    return this.until(() => pattern.test(this.output.stdout + this.output.stderr));
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<Ran> {
    this.child.kill(signal);
    return this.done;
  }
}

export class Site {
  server: Started | undefined;
  readonly name: string;
  readonly address: string;
  readonly directories: readonly string[];
  readonly #options: SitesOptions;
  readonly #enter: readonly string[];

  constructor(name: 'first' | 'second', options: SitesOptions) {
    this.name = name;
    this.#options = options;
    this.address = options[name].address;
    this.#enter = options[name].enter ?? [];
    this.directories = Array.from(
      { length: name === 'first' ? 3 : options.disks },
      (_, at) => `${options.folder}/${name}/${at + 1}`,
    );
  }

  get home(): string {
    return this.directories[0] ?? '';
  }

  get trackerUrl(): string {
    return `http://${this.address}:${this.#options.basePort + 1}`;
  }

  start(args: readonly string[], { stdin = '', env = {} } = {}): Started {
    const { folder } = this.#options;
    const variables = {
      XDG_CONFIG_HOME: `${folder}/config`,
      OFFSHORE_TRACKER: this.trackerUrl,
      ...this.#options.env,
      ...env,
    };
    return new Started([...this.#enter, process.execPath, executable, ...args], folder, variables, stdin);
  }

  run(line: string, options?: Parameters<Site['start']>[1]): Promise<Ran> {
    return this.start(line.split(' '), options).done;
  }

  async must(line: string, options?: Parameters<Site['start']>[1]): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, options);
    assert.is(code, 0, `${line}\n${stdout}${stderr}`);
    return stdout;
  }

  shell(script: string, env = {}): Promise<string> {
    return this.must('shell --fail-fast', { stdin: script, env });
  }

  serve(words: readonly string[] = [], options?: Parameters<Site['start']>[1]): Started {
    const place = [`--name=${this.name}`, `--address=${this.address}`, `--base-port=${this.#options.basePort}`];
    this.server = this.start(['serve', ...this.directories, ...place, '--capacity=256M', ...words], options);
    return this.server;
  }
}

export class Sites implements AsyncDisposable {
  readonly first: Site;
  readonly second: Site;
  /** The digest of /files at each point. */
  readonly digests = new Map<number, string>();
  secret = '';
  readonly #options: SitesOptions;
  #generation = 0;

  constructor(options: SitesOptions) {
    this.#options = options;
    this.first = new Site('first', options);
    this.second = new Site('second', options);
    for (const name of ['first', 'second']) writeFileSync(this.path(`${name}.unlock`), randomBytes(32));
  }

  path(name: string): string {
    return `${this.#options.folder}/${name}`;
  }

  unlockOption({ name }: Site): string {
    return `--unlock-file=${this.path(`${name}.unlock`)}`;
  }

  async startFirst(): Promise<void> {
    await this.first
      .serve([this.unlockOption(this.first), ...(this.#options.options ?? [])])
      .says(/OFFSHORE is running/);
    // Replacing the secret revokes root's first key.
    await this.first.must('login', { stdin: await this.first.must('key add owner') });
    await this.#saveSecret();
    await this.first.shell(
      'mkdir -p /files/coded /files/single\npolicy set ec=2+1 /files/coded\npolicy set copies=1 /files/single',
    );
  }

  async encrypt(): Promise<void> {
    while ((await this.first.run('encrypt on --yes')).code !== 0) await pause(300);
    const old = this.secret;
    while ((await this.first.must('secret show')) === old) await pause(300);
    await this.#saveSecret();
    await this.first.must('encrypt wait');
  }

  async addTarget(): Promise<void> {
    const { url, env } = this.#options.target;
    await this.first.must(`backup add cloud ${url} --every 1h`, { env });
  }

  /** Returns the number of the point. */
  async backUp(): Promise<number> {
    const { point } = JSON.parse(await this.first.must('backup now cloud --json'));
    this.digests.set(point, digestOf(this.path('files')));
    return point;
  }

  /** Replaces or deletes two thirds of the files, whose old chunks the first site then forgets. Returns the new bytes. */
  async change(fileBytes: number): Promise<number> {
    let bytes = 0;
    this.#generation += 1;
    for (const directory of ['.', 'coded', 'single']) {
      const root = this.path(`files/${directory}`);
      mkdirSync(root, { recursive: true });
      rmSync(`${root}/new-${this.#generation - 2}`, { force: true });
      for (const [name, length] of [
        [`new-${this.#generation}`, fileBytes],
        ['edited', fileBytes],
        ['small', 3000],
      ] as const) {
        writeFileSync(`${root}/${name}`, randomBytes(length));
        bytes += length;
      }
    }
    await this.first.shell('sync -qf --checksum --delete local:files /files\ntrash empty --yes\ngc run --now');
    return bytes;
  }

  startStandby(words: readonly string[] = []): Started {
    const { url, env } = this.#options.target;
    return this.second.serve([`--standby=${url}`, ...words], { stdin: this.secret, env });
  }

  /** Returns the point that the standby then has. */
  async update(): Promise<number> {
    return JSON.parse(await this.second.must(`standby update --json ${this.second.home}`)).proof.point;
  }

  /** Reads all files with this key, and returns the point that they equal. */
  async pointOfSecond(key: string): Promise<number | undefined> {
    rmSync(this.path('read'), { recursive: true, force: true });
    await this.second.must('get -qr /files read', { env: { OFFSHORE_KEY: key } });
    const digest = digestOf(this.path('read'));
    return [...this.digests].findLast(([, each]) => each === digest)?.[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.first.server?.kill(), this.second.server?.kill()]);
  }

  async #saveSecret(): Promise<void> {
    this.secret = await this.first.must('secret show');
    await this.first.must('secret check', { stdin: this.secret });
  }
}

/** The steps of a cycle, by what appears in the standby's first directory. Each is entered after the one before. */
export function stepsOf(home: string): Readonly<Record<string, () => () => boolean>> {
  const has = (name: string): boolean => existsSync(`${home}/${name}`);
  const changes = (name: string) => () => {
    const before = statSync(`${home}/${name}`).ino;
    return () => statSync(`${home}/${name}`).ino !== before;
  };
  return {
    'fetching metadata': () => () => !has('standby/update'),
    'loading the state': () => () => !has('tracker/raft-log'),
    'building the tracker': () => () => has('tracker/states'),
    'starting the roles': () => () => has('seeder-1/invitation'),
    'fetching chunks': () => () => !has('seeder-1/invitation'),
    'keeping the point': changes('standby/disk.key'),
    'collecting garbage': changes('standby/status.json'),
  };
}

/** Requests a cycle, and kills the standby when it has reached the step. */
export async function killAt(step: string, { home, server }: Site): Promise<void> {
  writeFileSync(`${home}/standby/update`, '');
  for (const [name, watch] of Object.entries(stepsOf(home))) {
    await server?.until(watch(), 2);
    if (name === step) break;
  }
  await server?.kill();
}

export function filesBelow(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .sort()
    .filter((name) => statSync(`${directory}/${name}`, { throwIfNoEntry: false })?.isFile());
}

function digestOf(directory: string): string {
  return filesBelow(directory)
    .map((name) => `${name} ${hash('sha256', readFileSync(`${directory}/${name}`))}`)
    .join('\n');
}
