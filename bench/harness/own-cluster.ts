// Our side of every row: a cluster of processes as users start it, and the commands that they type.

import { rm } from 'node:fs/promises';
import { LiveCluster, writeRandomFile, type ClusterOptions } from '../../test/cluster/live-cluster.ts';
import type { Bench } from './bench.ts';
import type { ClientCommand } from './clients.ts';
import { Mount } from './mount.ts';
import type { Groups } from './process-usage.ts';
import { isProfiling } from './profiles.ts';

/** Most of what runs often is compiled by then. More would take room on the disks that what is measured needs. */
const warmUpMiB = 512;

export class OwnCluster {
  readonly live: LiveCluster;
  readonly #bench: Bench;
  #mounted: Mount | undefined;

  constructor(live: LiveCluster, bench: Bench) {
    this.live = live;
    this.#bench = bench;
  }

  /** Every node leads a process group, and so does the mount. */
  get groups(): Groups {
    const mounts = this.#mounted === undefined ? [] : [this.#mounted.service];
    return new Map([...this.live.pids, ...mounts.map(({ name, group }) => [name, group] as const)]);
  }

  /** One command in a process of its own, as from a terminal; what it remembers between two runs goes with the cluster. */
  async command(...args: readonly string[]): Promise<string> {
    return this.#bench.clients.run({ name: `offshore ${args[0]}`, ...this.#program(...args) });
  }

  /** For all users, and by a fresh process. Answers where. */
  async mount(): Promise<string> {
    // Others than root cannot reach the folder of the cluster.
    const point = `${this.#bench.folder}/mounted`;
    this.#mounted = await Mount.start({ name: 'offshore mount', point, ...this.#program('mount', '-o', 'allow_other', point) });
    return point;
  }

  /** Comes back when everything is stored. */
  async unmount(): Promise<void> {
    await this.#mounted?.unmount();
    this.#mounted = undefined;
  }

  /** Whatever uses the mount. */
  async leave(): Promise<void> {
    await this.#mounted?.[Symbol.asyncDispose]();
  }

  #program(...args: readonly string[]): Pick<ClientCommand, 'program' | 'args' | 'env'> {
    const env = { OFFSHORE_TRACKER: this.live.trackerUrls.join(','), HOME: this.live.path('home'), XDG_CACHE_HOME: this.live.path('cache'), XDG_STATE_HOME: this.live.path('state'), XDG_CONFIG_HOME: this.live.path('config'), OFFSHORE_DISKS: this.live.dir };
    return { program: process.execPath, args: [this.live.program, ...args], env };
  }

  /** Processes of the cluster, by name. Nobody waits for a node that did not start. */
  async nodes(verb: 'kill' | 'stop' | 'start', ...args: readonly string[]): Promise<void> {
    const { code, stderr } = await this.live.cluster(verb, ...args);
    if (code !== 0) throw new Error(`offshore cluster ${verb} ${args.join(' ')}: ${stderr}`);
  }

  /** The runtime compiles what runs often: nobody measures a cluster that has just been started. */
  async warmUp(directory = ''): Promise<void> {
    const [source, target] = [this.live.path('warm-up'), this.live.path('warm-up-back')];
    await writeRandomFile(source, Math.min(warmUpMiB, this.#bench.sizes.mib) * 1024 * 1024);
    await this.command('put', '-q', source, `${directory}/warm-up`);
    await this.command('get', '-q', `${directory}/warm-up`, target);
    for (const path of [source, target]) await rm(path);
  }
}

export async function withOwnCluster(bench: Bench, options: ClusterOptions, use: (cluster: OwnCluster) => Promise<void>): Promise<void> {
  bench.signal.throwIfAborted();
  const live = await LiveCluster.up({ basePort: bench.basePort, ...options });
  const cluster = new OwnCluster(live, bench);
  try {
    await use(cluster);
  } finally {
    await cluster.leave();
    // A node that is killed writes no profile.
    if (isProfiling()) await live.cluster('stop', ...live.pids.keys());
    await live.down();
  }
}
