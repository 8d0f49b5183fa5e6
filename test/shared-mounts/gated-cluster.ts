// A cluster of real processes whose trackers are behind gates (`test/chaos`), so that a mount can be cut off from all of them while everybody else goes on.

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
/** Small ones write small segments. */
const capacityBytes = 8 * GiB;
const wholeMsMax = 120_000;

export interface GatedClusterDeps {
  readonly dir: string;
  readonly wrong: (what: string) => void;
}

export class GatedCluster implements AsyncDisposable {
  readonly client: ProcessClient;
  readonly #dir: string;
  readonly #trackers: ChaosCluster;
  readonly #ports: ReadonlyMap<string, number>;
  readonly #seeders = new Map<string, HandStarted>();
  readonly #closeSend: () => void;

  static async up({ dir, wrong }: GatedClusterDeps): Promise<GatedCluster> {
    const send = httpSend({}, { clock: nodeClock });
    const onFailure = (error: Error): void => wrong(`a process of the test failed: ${error.stack ?? error.message}`);
    const gated = await ChaosCluster.start({ trackers, dir }, { send, wrong, onFailure });
    const port = await freePorts(seeders.length);
    const ports = new Map(seeders.map((name, i) => [name, port + i] as const));
    const cluster = new GatedCluster({ dir, gated, ports, closeSend: () => send.close() });
    try {
      for (const name of seeders) cluster.#startSeeder(name);
      await cluster.untilWhole();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(parts: {
    readonly dir: string;
    readonly gated: ChaosCluster;
    readonly ports: ReadonlyMap<string, number>;
    readonly closeSend: () => void;
  }) {
    this.#dir = parts.dir;
    this.#trackers = parts.gated;
    this.#ports = parts.ports;
    this.#closeSend = parts.closeSend;
    this.client = processClient(this.urls);
  }

  /** Of the trackers. */
  get urls(): readonly string[] {
    return this.#trackers.trackers.map(({ url }) => url);
  }

  get nodes(): readonly string[] {
    return [...this.#trackers.trackers.map(({ name }) => name), ...seeders];
  }

  async leader(): Promise<string> {
    const leader = await this.#trackers.leader(wholeMsMax);
    if (leader === undefined) throw new Error('no tracker leads');
    return leader.name;
  }

  /** With SIGKILL. */
  async kill(node: string): Promise<void> {
    const tracker = this.#trackers.trackers.find(({ name }) => name === node);
    await (tracker === undefined ? this.#seeders.get(node)?.end() : tracker.end('SIGKILL'));
  }

  /** Answers when the cluster is whole again. */
  async start(node: string): Promise<void> {
    const tracker = this.#trackers.trackers.find(({ name }) => name === node);
    if (tracker === undefined) this.#startSeeder(node);
    else tracker.start();
    await this.untilWhole();
  }

  /** A client that can be cut off. */
  async introduce(name: string, pid: number): Promise<void> {
    await this.#trackers.network.ask({ kind: 'open', name, pid });
  }

  /** What it sends to the trackers, and they to it, waits until `heal`. */
  async cut(name: string): Promise<void> {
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

  async untilWhole(): Promise<void> {
    const patience = new Patience(wholeMsMax);
    let missing: readonly string[] = [];
    while (!patience.isOver) {
      missing = [...(await this.#trackers.unready()), ...(await this.#missingSeeders())];
      if (missing.length === 0) return;
      await pause(100);
    }
    throw new Error(`the cluster is not whole after ${wholeMsMax / 1000} s: ${missing.join(', ')}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#seeders.values()].map((seeder) => seeder.end()));
    await this.#trackers[Symbol.asyncDispose]();
    // Nobody answers it any more.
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
      // The trackers call a killed seeder up for a few seconds more.
      for (const [name, port] of this.#ports) {
        const answer = await fetch(`http://127.0.0.1:${port}/readyz`, { signal: AbortSignal.timeout(5000) });
        await answer.text();
        if (!answer.ok) return [name];
      }
      return seeders.filter((name) => !up.includes(name));
    } catch {
      return ['an answer'];
    }
  }
}
