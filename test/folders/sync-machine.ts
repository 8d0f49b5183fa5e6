// A user's computer for tests of synced folders: its own settings and state, one folder, and stand-ins for the
// desktop's commands, which write their arguments to a log.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { FolderStatus } from '../../src/model/synced-folder.ts';
import { ShellUser } from '../access/shell-user.ts';
import { until } from '../cluster/cluster-status.ts';
import type { LiveCluster, Ran } from '../cluster/live-cluster.ts';

export class SyncMachine implements AsyncDisposable {
  readonly shell: ShellUser;
  readonly top: string;
  readonly home: string;
  readonly #cluster: LiveCluster;
  #running: ReturnType<LiveCluster['start']> | undefined;

  /** The user must exist. */
  static async logIn(cluster: LiveCluster, name: string, user: string, top?: string): Promise<SyncMachine> {
    const machine = new SyncMachine(cluster, name, top);
    await machine.shell.must(['login', `--name=${name}`], {
      stdin: (await cluster.must(['invite', 'user', user])).stdout,
    });
    return machine;
  }

  private constructor(cluster: LiveCluster, name: string, top?: string) {
    this.#cluster = cluster;
    this.home = cluster.path(`home-${name}`);
    this.top = top ?? `${this.home}/Documents`;
    mkdirSync(`${this.home}/bin`, { recursive: true });
    for (const program of ['notify-send', 'systemctl'])
      writeFileSync(`${this.home}/bin/${program}`, `#!/bin/sh\necho "$@" >> ${this.home}/${program}.log\n`, {
        mode: 0o755,
      });
    const env = { XDG_STATE_HOME: `${this.home}/state`, PATH: `${this.home}/bin:${process.env['PATH']}` };
    this.shell = new ShellUser(cluster, name, env);
  }

  /** Always in a process of its own. */
  folder(...words: readonly string[]): Promise<Ran> {
    return this.#cluster.start(['folder', ...words], { env: this.shell.env }).done;
  }

  async must(...words: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.folder(...words);
    if (code !== 0) throw new Error(`folder ${words.join(' ')} exited with ${code}: ${stdout}${stderr}`);
    return stdout + stderr;
  }

  async status(action = 'status'): Promise<FolderStatus> {
    return JSON.parse((await this.folder(action, '--json')).stdout);
  }

  async run(): Promise<void> {
    this.#running = this.#cluster.start(['folder', 'run'], { env: this.shell.env, timeoutMs: 600_000 });
    await until(
      'the start of the sync',
      60,
      async () => (await this.status()).state !== 'not-running' || 'not running',
    );
  }

  logOf(program: 'notify-send' | 'systemctl'): string {
    return existsSync(`${this.home}/${program}.log`) ? readFileSync(`${this.home}/${program}.log`, 'utf8') : '';
  }

  write(path: string, content: string | Uint8Array): void {
    mkdirSync(dirname(`${this.top}/${path}`), { recursive: true });
    writeFileSync(`${this.top}/${path}`, content);
  }

  tree(below = ''): Record<string, string> {
    return treeOf(`${this.top}${below}`);
  }

  /** Without any command that would make it scan. */
  async mustGet(expected: Record<string, string>): Promise<void> {
    const text = (tree: object): string => JSON.stringify(Object.entries(tree).sort());
    await until('the same files', 60, async () => text(this.tree()) === text(expected) || text(this.tree()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#running?.child.kill();
    await this.#running?.done;
    this.#running = undefined;
  }
}

/** The text of each short file, the hash of each longer one, and `/` for an empty directory. */
export function treeOf(top: string, prefix = ''): Record<string, string> {
  const entries = readdirSync(top, { withFileTypes: true }).filter(({ name }) => name !== '.offshore-sync');
  const tree: Record<string, string> = entries.length === 0 && prefix !== '' ? { [prefix.slice(0, -1)]: '/' } : {};
  for (const entry of entries)
    try {
      const path = `${top}/${entry.name}`;
      if (entry.isDirectory()) Object.assign(tree, treeOf(path, `${prefix}${entry.name}/`));
      else if (entry.isFile()) tree[prefix + entry.name] = summaryOf(readFileSync(path));
    } catch (error) {
      // The sync has just moved it.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  return tree;
}

export function summaryOf(bytes: Buffer): string {
  return bytes.length < 100 ? bytes.toString() : createHash('sha256').update(bytes).digest('hex');
}
