// One seed's access to the real system: its processes on the mounts, the shell, and a client for inspection. It also
// maps the model's inodes to real inode numbers, and knows which names a mount may still have cached.

import { setTimeout as wait } from 'node:timers/promises';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { Ran } from '../cluster/live-cluster.ts';
import { type CallResult, FileWorker } from '../mount-files/file-worker.ts';
import { loadAdjustedClock } from '../support/load-adjusted-clock.ts';
import type { Client, MountName } from './contents.ts';
import { type Actor, type Inode, nodeAt, type Place, type Process, pathOf, routeTo, type World } from './world.ts';

export interface StageDeps {
  readonly mountPoints: Readonly<Record<MountName, string>>;
  /** Runs a shell command, and throws if it fails. */
  readonly shell: (args: readonly string[], stdin?: string) => Promise<Ran>;
  readonly files: RemoteFiles;
}

/** A call fails after 30 s without the cluster, so one that takes this long is hung. */
const callMsMax = 120_000;
/** The load-adjusted time in which a change must become visible. It is shorter than the 30 s of the kernel's caches. */
const visibleMsMax = 15_000;

export class Stage {
  readonly world: World;
  /** The seed's directory in the cluster. */
  readonly root: string;
  readonly deps: StageDeps;
  readonly #workers = new Map<Process, FileWorker>();
  readonly #inos = new Map<Inode, string>();
  /** Names that another client changed since the mount last resolved them. */
  readonly #stale = new Set<string>();

  constructor(world: World, root: string, deps: StageDeps) {
    this.world = world;
    this.root = root;
    this.deps = deps;
  }

  async attempt(process: Process, args: readonly (string | number)[], bytes = ''): Promise<CallResult> {
    const worker = this.#workers.get(process) ?? new FileWorker('/');
    this.#workers.set(process, worker);
    const answered = new AbortController();
    const hung = wait(callMsMax, undefined, answered).then(() => Promise.reject(new Error(`${args[0]} hangs`)));
    return Promise.race([worker.call(args, Buffer.from(bytes)), hung]).finally(() => answered.abort());
  }

  /** Makes a system call that must succeed. */
  async call(process: Process, args: readonly (string | number)[], bytes = ''): Promise<CallResult> {
    const response = await this.attempt(process, args, bytes);
    if (!/^\d/.test(response.result)) throw new Error(`${args[0]} fails with ${response.result}`);
    return response;
  }

  /**
   * Returns the paths by which an actor refers to places: relative ones if all are below its working directory. The
   * kernel caches names, so this first waits for the components that another client has changed, and for nothing else.
   */
  async pathsFor(by: Actor, ...places: readonly Place[]): Promise<readonly string[]> {
    const { root } = this.world;
    if (by.client === 'shell') return places.map((place) => this.clusterPath(place));
    const { cwd } = by;
    const top = cwd !== undefined && places.every((place) => routeTo(place, cwd) !== undefined) ? cwd : root;
    const prefix = top === root ? `${this.deps.mountPoints[by.client]}${this.root}/` : '';
    const routes = places.map((place) => routeTo(place, top) ?? []);
    for (const route of routes) {
      for (const [depth, place] of route.entries()) {
        if (!this.#stale.delete(keyOf(by.client, place))) continue;
        await this.#waitForName(by, `${prefix}${pathOf(route.slice(0, depth + 1))}`, nodeAt(place));
      }
    }
    return routes.map((route) => `${prefix}${pathOf(route)}`);
  }

  clusterPath(place: Place): string {
    return `${this.root}/${pathOf(routeTo(place, this.world.root) ?? [])}`;
  }

  /** Changes a name in the model. */
  assign(client: Client, place: Place, node: Inode | undefined): void {
    if (node === undefined) place.folder.entries.delete(place.name);
    else place.folder.entries.set(place.name, node);
    for (const mount of ['A', 'B'] as const) if (mount !== client) this.#stale.add(keyOf(mount, place));
  }

  /** An inode keeps the number that was first seen for it, and shares it with no other. */
  identify(node: Inode, ino: string): void {
    const [other] = [...this.#inos].find(([each, known]) => known === ino && each !== node) ?? [];
    if (other !== undefined) throw new Error(`found ${other.label} instead of ${node.label}`);
    const known = this.#inos.get(node) ?? ino;
    if (known !== ino) throw new Error(`${node.label} has inode number ${ino} instead of ${known}`);
    this.#inos.set(node, ino);
  }

  /** Resolves when the processes have exited, which a hung mount prevents until it is killed. */
  async stop(processes: readonly Process[]): Promise<void> {
    const workers = processes.flatMap((process) => this.#workers.get(process) ?? []);
    for (const process of processes) this.#workers.delete(process);
    await Promise.all(workers.map((worker) => worker.stop()));
  }

  #waitForName(process: Process, path: string, node: Inode | undefined): Promise<void> {
    return eventually(async () => {
      const { result } = await this.attempt(process, ['stat', path]);
      if (node === undefined ? result !== 'ENOENT' : !/^\d/.test(result))
        throw new Error(`stat ${path} returns ${result}, expected ${node?.label ?? 'ENOENT'}`);
      if (node !== undefined) this.identify(node, result.split(':')[0] ?? '');
    });
  }
}

/** Repeats a check until it passes, and throws its last error after the time limit. */
export async function eventually(check: () => Promise<void>, msMax = visibleMsMax): Promise<void> {
  const elapsedMs = loadAdjustedClock();
  for (let delayMs = 10; ; delayMs = Math.min(2 * delayMs, 1000)) {
    try {
      return await check();
    } catch (error) {
      if (elapsedMs() > msMax) throw error;
    }
    await wait(delayMs);
  }
}

function keyOf(mount: MountName, { folder, name }: Place): string {
  return `${mount} ${folder.label} ${name}`;
}
