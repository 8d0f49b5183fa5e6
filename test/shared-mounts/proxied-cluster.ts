// A live cluster whose trackers are behind the fault-injecting proxies of `test/chaos`, so that one mount can be
// partitioned from all trackers without affecting other clients.

import { GiB } from '../../src/base/limits.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { httpSend } from '../../src/platform/http-send.ts';
import { ChaosCluster } from '../chaos/cluster.ts';
import { Patience } from '../chaos/patience.ts';
import { pause } from '../cluster/live-cluster.ts';
import { freePorts } from '../support/free-ports.ts';
import { HandStarted } from '../support/hand-started.ts';
import { type ProcessClient, processClient } from '../support/process-client.ts';

const trackers = 3;
const seeders = ['seeder-1', 'seeder-2', 'seeder-3'] as const;
/** Seeders with a small capacity write small segments. */
const capacityBytes = 8 * GiB;
const readyMsMax = 120_000;

export interface ProxiedClusterDeps {
  readonly dir: string;
  readonly wrong: (what: string) => void;
}

export class ProxiedCluster implements AsyncDisposable {
  readonly client: ProcessClient;
  readonly #dir: string;
  readonly #trackers: ChaosCluster;
  readonly #ports: ReadonlyMap<string, number>;
  readonly #seeders = new Map<string, HandStarted>();
  readonly #closeSend: () => void;

  static async up({ dir, wrong }: ProxiedClusterDeps): Promise<ProxiedCluster> {
    const send = httpSend({}, { clock: nodeClock });
    const onFailure = (error: Error): void => wrong(`a helper process failed: ${error.stack ?? error.message}`);
    const proxied = await ChaosCluster.start({ trackers, dir }, { send, wrong, onFailure });
    const port = await freePorts(seeders.length);
    const ports = new Map(seeders.map((name, i) => [name, port + i] as const));
    const cluster = new ProxiedCluster({ dir, proxied, ports, closeSend: () => send.close() });
    try {
      for (const name of seeders) cluster.#startSeeder(name);
      await cluster.untilReady();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(parts: {
    readonly dir: string;
    readonly proxied: ChaosCluster;
    readonly ports: ReadonlyMap<string, number>;
    readonly closeSend: () => void;
  }) {
    this.#dir = parts.dir;
    this.#trackers = parts.proxied;
    this.#ports = parts.ports;
    this.#closeSend = parts.closeSend;
    this.client = processClient(this.urls);
  }

  /** The URLs of the trackers. */
  get urls(): readonly string[] {
    return this.#trackers.trackers.map(({ url }) => url);
  }

  get nodes(): readonly string[] {
    return [...this.#trackers.trackers.map(({ name }) => name), ...seeders];
  }

  async leader(): Promise<string> {
    const leader = await this.#trackers.leader(readyMsMax);
    if (leader === undefined) throw new Error('there is no leader');
    return leader.name;
  }

  /** Kills a node with SIGKILL. */
  async kill(node: string): Promise<void> {
    const tracker = this.#trackers.trackers.find(({ name }) => name === node);
    await (tracker === undefined ? this.#seeders.get(node)?.end() : tracker.end('SIGKILL'));
  }

  /** Restarts a node, and resolves when all nodes are ready. */
  async start(node: string): Promise<void> {
    const tracker = this.#trackers.trackers.find(({ name }) => name === node);
    if (tracker === undefined) this.#startSeeder(node);
    else tracker.start();
    await this.untilReady();
  }

  /** Registers a client process with the proxies, so that it can be partitioned. */
  async registerClient(name: string, pid: number): Promise<void> {
    await this.#trackers.network.ask({ kind: 'open', name, pid });
  }

  /** Holds back all traffic between the client and the trackers until `heal` is called. */
  async partition(name: string): Promise<void> {
    const link = { kind: 'cut' } as const;
    const links = this.#trackers.trackers.flatMap((tracker) => [
      { from: name, to: tracker.name, link },
      { from: tracker.name, to: name, link },
    ]);
    await this.#trackers.network.ask({ kind: 'shape', links });
  }

  async heal(): Promise<void> {
    await this.#trackers.network.ask({ kind: 'shape', links: [] });
  }

  async untilReady(): Promise<void> {
    const deadline = new Patience(readyMsMax);
    let missing: readonly string[] = [];
    while (!deadline.isOver) {
      missing = [...(await this.#trackers.unready()), ...(await this.#missingSeeders())];
      if (missing.length === 0) return;
      await pause(100);
    }
    throw new Error(`the cluster is not ready after ${readyMsMax / 1000} s: ${missing.join(', ')}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#seeders.values()].map((seeder) => seeder.end()));
    await this.#trackers[Symbol.asyncDispose]();
    // Not awaited, because no tracker is left to respond.
    void this.client.close().catch(() => undefined);
    this.#closeSend();
  }

  #startSeeder(name: string): void {
    this.#seeders.set(
      name,
      new HandStarted(name, [
        '--role=seeder',
        `--id=${name}`,
        `--listen=127.0.0.1:${this.#ports.get(name)}`,
        `--trackers=${this.urls.join(',')}`,
        `--host=${name}`,
        `--data=${this.#dir}/${name}`,
        `--capacity=${capacityBytes}`,
      ]),
    );
  }

  async #missingSeeders(): Promise<readonly string[]> {
    try {
      const status = await this.client.files.status(AbortSignal.timeout(5000));
      const up = status.seeders.filter(({ state }) => state === 'up').map(({ name }) => String(name));
      // Probe each seeder too, because the trackers report a killed seeder as up for a few more seconds.
      for (const [name, port] of this.#ports) {
        const response = await fetch(`http://127.0.0.1:${port}/readyz`, { signal: AbortSignal.timeout(5000) });
        await response.text();
        if (!response.ok) return [name];
      }
      return seeders.filter((name) => !up.includes(name));
    } catch {
      return ['no response'];
    }
  }
}
