// Test users for a closed cluster of real processes. Each has a separate configuration directory, as if on another
// machine, and logs in with an invitation.

import { mustExist } from '../../src/base/assert.ts';
import type { Credential } from '../../src/model/access-strings.ts';
import { userKeyStore } from '../../src/roles/shell/find-key.ts';
import type { LiveCluster, Ran, RunOptions } from '../cluster/live-cluster.ts';

/** A cluster whose commands run as root by default. */
export type ShellHost = Pick<LiveCluster, 'run' | 'must' | 'path' | 'trackerUrls'>;

export class ShellUser {
  readonly env: Readonly<Record<string, string>>;
  readonly #cluster: ShellHost;

  /** Creates a user and logs in. `options` are passed to `user add`. */
  static async add(cluster: ShellHost, name: string, ...options: readonly string[]): Promise<ShellUser> {
    const user = new ShellUser(cluster, name);
    await user.must(['login'], { stdin: (await cluster.must(['user', 'add', name, ...options])).stdout });
    return user;
  }

  /** Does not log in. The key, if any, comes from `env` or from an earlier login on `machine`. */
  constructor(cluster: ShellHost, machine: string, env: Readonly<Record<string, string>> = {}) {
    this.#cluster = cluster;
    this.env = { XDG_CONFIG_HOME: cluster.path(`machine-${machine}`), ...env };
  }

  get credential(): Credential {
    return mustExist(userKeyStore(this.env).forTrackers(this.#cluster.trackerUrls), 'the user has logged in')
      .credential;
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    return this.#cluster.run(args, { ...options, env: { ...this.env, ...options.env } });
  }

  must(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    return this.#cluster.must(args, { ...options, env: { ...this.env, ...options.env } });
  }

  /** Runs shell commands in one process, and returns their standard output. */
  async script(lines: string): Promise<string> {
    return (await this.must(['shell', '--fail-fast'], { stdin: lines })).stdout;
  }

  /** Returns a client that uses a new key of this user. `options` are passed to `key add`. */
  async withNewKey(...options: readonly string[]): Promise<ShellUser> {
    const key = (await this.must(['key', 'add', ...options])).stdout.trim();
    return new ShellUser(this.#cluster, 'program', { OFFSHORE_KEY: key });
  }
}

/** Returns root, authenticated with the key that `cluster up` saved for the test process. */
export function rootOf(cluster: ShellHost): ShellUser {
  return new ShellUser(cluster, 'root', {
    XDG_CONFIG_HOME: mustExist(process.env['XDG_CONFIG_HOME'], 'tests must use a separate key directory'),
  });
}
