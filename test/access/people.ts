// Users of a closed cluster of real processes. Each has a folder for keys of its own, as on another machine, and comes in as people do: by an invitation.

import { mustExist } from '../../src/base/assert.ts';
import type { Credential } from '../../src/model/access-strings.ts';
import { ownKeys } from '../../src/roles/shell/find-key.ts';
import type { LiveCluster, Ran, RunOptions } from '../cluster/live-cluster.ts';

export class Person {
  readonly env: Readonly<Record<string, string>>;
  readonly #cluster: LiveCluster;

  /** `options` are those of `user add`. */
  static async add(cluster: LiveCluster, name: string, ...options: readonly string[]): Promise<Person> {
    const person = new Person(cluster, name);
    await person.must(['login'], { stdin: (await cluster.must(['user', 'add', name, ...options])).stdout });
    return person;
  }

  /** Without a key, unless `env` has one. */
  constructor(cluster: LiveCluster, machine: string, env: Readonly<Record<string, string>> = {}) {
    this.#cluster = cluster;
    this.env = { XDG_CONFIG_HOME: cluster.path(`machine-${machine}`), ...env };
  }

  get credential(): Credential {
    return mustExist(ownKeys(this.env).forTrackers(this.#cluster.trackerUrls), 'the user has logged in').credential;
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    return this.#cluster.run(args, { ...options, env: { ...this.env, ...options.env } });
  }

  must(args: readonly string[], options: RunOptions = {}): Promise<Ran> {
    return this.#cluster.must(args, { ...options, env: { ...this.env, ...options.env } });
  }

  /** Lines of the shell in one process; answers what they print. */
  async script(lines: string): Promise<string> {
    return (await this.must(['shell', '--fail-fast'], { stdin: lines })).stdout;
  }

  /** A program with a new key of this user; `options` are those of `key add`. */
  async program(...options: readonly string[]): Promise<Person> {
    const key = (await this.must(['key', 'add', ...options])).stdout.trim();
    return new Person(this.#cluster, 'program', { OFFSHORE_KEY: key });
  }
}

/** With the key that `cluster up` gave the user of this process. */
export function rootOf(cluster: LiveCluster): Person {
  return new Person(cluster, 'root', {
    XDG_CONFIG_HOME: mustExist(process.env['XDG_CONFIG_HOME'], 'tests have keys apart'),
  });
}
