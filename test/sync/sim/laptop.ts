// One simulated laptop: the product's FolderSync on a disk in memory, with a wrong clock, lost events and crashes.

import { isOffshoreError } from '../../../src/base/errors.ts';
import type { Rng } from '../../../src/base/rng.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { type FolderSettings, markerPath, ownDirectory } from '../../../src/model/synced-folder.ts';
import { openGuardedKv } from '../../../src/storage/kv/kv-guarded.ts';
import { FolderSync } from '../../../src/sync/folder-sync.ts';
import { MemoryKvDisk } from '../../doubles/storage/kv-memory.ts';
import { refuse } from './content.ts';
import { type MemoryCluster, type Node, topPath } from './memory-cluster.ts';
import { MemoryDisk } from './memory-disk.ts';

export interface Surroundings {
  readonly cluster: MemoryCluster;
  readonly rng: Rng;
  readonly nowMs: number;
  /** The chance of a lost event, a crash or a lost response, relative to the usual one. */
  readonly faults: number;
  /** The sync of this laptop is between two calls. */
  interleave(laptop: Laptop, call: string, path: string): void;
  check(laptop: Laptop, operation: Operation, operationId: string | undefined, node: Node | undefined): void;
  onCrash(laptop: Laptop): void;
  trace(text: string): void;
}

class Crash extends Error {}

export class Laptop {
  readonly name: string;
  readonly disk: MemoryDisk;
  readonly excluded: readonly string[];
  sync: FolderSync | undefined;
  clockOffsetMs = 0;
  trouble: 'unreachable' | 'permission-denied' | 'key-refused' | undefined;
  isRunning = false;
  readonly #world: Surroundings;
  #state = new MemoryKvDisk();
  /** Calls of an earlier process fail. */
  #process = 0;
  #operations = 0;

  constructor(
    name: string,
    options: { readonly isFolding: boolean; readonly excluded: readonly string[] },
    world: Surroundings,
  ) {
    this.name = name;
    this.excluded = options.excluded;
    this.#world = world;
    this.disk = new MemoryDisk(
      options,
      { wallMs: () => this.#wallMs },
      {
        before: (call, path) => world.interleave(this, call, path),
        onEvent: (path) => !path.startsWith(ownDirectory) && world.rng() >= 0.1 * world.faults && this.sync?.hint(path),
      },
    );
    this.disk.put(ownDirectory, this.disk.newInode('directory'));
    this.disk.put(markerPath, this.disk.newInode('file', name));
  }

  /** Returns when the next one is due, or undefined if it failed. */
  async round(): Promise<number | undefined> {
    this.isRunning = true;
    try {
      this.sync ??= await this.#open();
      return await this.sync.round(new AbortController().signal);
    } catch (error) {
      if (!(error instanceof Crash) && !isOffshoreError(error)) throw error;
      this.#world.trace(`${this.name}: the round ends with ${error.message || 'a crash'}`);
      await this.sync?.interrupt().catch(() => undefined);
      return undefined;
    } finally {
      this.isRunning = false;
    }
  }

  crash(how = this.#world.rng() < 0.5 ? 'power loss' : 'SIGKILL'): void {
    const { rng } = this.#world;
    const isPowerLoss = how === 'power loss';
    this.#world.trace(`${this.name}: ${how}`);
    this.#process += 1;
    this.sync = undefined;
    if (isPowerLoss) this.disk.losePower();
    const kept = isPowerLoss ? rng() * 30 : Infinity;
    this.#state.crashKeeping(({ durability }, index) => index < kept || durability === 'synced');
    this.#world.onCrash(this);
  }

  get #wallMs(): number {
    return 1_800_000_000_000 + this.#world.nowMs + this.clockOffsetMs;
  }

  async #open(): Promise<FolderSync> {
    const [world, process] = [this.#world, this.#process];
    const mustLive = (chance: number): void => {
      if (process === this.#process && world.rng() < chance * world.faults) this.crash();
      if (process !== this.#process) throw new Crash();
    };
    const mortal = <Port extends object>(port: Port): Port =>
      new Proxy(port, {
        get:
          (_, call: string) =>
          (...words: unknown[]) => {
            // Nothing can be done about a crash between moving a file to the trash and checking it there.
            mustLive(call === 'stat' || String(words[0]).includes('/trash/') ? 0 : 0.003);
            return Reflect.apply(Reflect.get(port, call) as () => unknown, port, words);
          },
      });
    const files = world.cluster.client({
      travel: async (call) => {
        for (let turns = world.rng() * 10; turns > 1; turns -= 1) await undefined;
        mustLive(0.003);
        world.interleave(this, call, '');
        if (this.trouble !== undefined) refuse(this.trouble);
        if (world.rng() < 0.005 * world.faults) refuse(call === 'run response' ? 'outcome-unknown' : 'timeout');
      },
      check: (...facts) => world.check(this, ...facts),
    });
    const open = () => openGuardedKv(this.#state.open, 'state');
    const kv = await open().catch(() => {
      this.#state = new MemoryKvDisk();
      return open();
    });
    const excluded = this.excluded.map((path) => ({ path, ino: 0 }));
    const settings: FolderSettings = {
      id: this.name,
      local: '/local',
      remote: topPath,
      trackers: [],
      cluster: 'cluster',
      ino: 2,
      excluded,
      isPaused: false,
    };
    return FolderSync.open(settings, {
      disk: mortal(this.disk),
      kv: mortal(kv),
      files,
      clock: { monotonicMs: () => world.nowMs, wallMs: () => this.#wallMs, schedule: () => () => undefined },
      machine: this.name,
      today: () => new Date(this.#wallMs).toISOString().slice(0, 10),
      newOperationId: () => `${this.name}-${++this.#operations}`,
      wake: () => undefined,
    });
  }
}
