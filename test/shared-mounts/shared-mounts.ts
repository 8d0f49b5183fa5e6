// The mounts of a run. Each has a fixed name and mount point, which a new process reuses after a kill.

import { join } from 'node:path';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { TreeListing } from '../mount-steps/tree-listing.ts';
import type { MountProcess } from '../mount-steps/mount-process.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import type { ProxiedCluster } from './proxied-cluster.ts';
import { MountWorker, type Visibility } from './mount-worker.ts';

export interface MountSlot {
  readonly name: string;
  readonly directory: string;
  process: MountProcess;
}

export interface SharedMountsOptions {
  readonly count: number;
  readonly visibility: Visibility;
  /** The directory in which to create the mount points. */
  readonly mountsDir: string;
}

export class SharedMounts {
  readonly cluster: ProxiedCluster;
  readonly slots: readonly MountSlot[];
  readonly #mounts: Mounts;
  readonly #visibility: Visibility;

  static async start(
    { count, visibility, mountsDir }: SharedMountsOptions,
    deps: { readonly cluster: ProxiedCluster; readonly mounts: Mounts },
  ): Promise<SharedMounts> {
    const slots: MountSlot[] = [];
    for (let number = 1; number <= count; number += 1) {
      const name = `m${number}`;
      const directory = join(mountsDir, name);
      slots.push({ name, directory, process: await startMount({ name, directory }, visibility, deps) });
    }
    return new SharedMounts(slots, visibility, deps);
  }

  private constructor(
    slots: readonly MountSlot[],
    visibility: Visibility,
    { cluster, mounts }: { readonly cluster: ProxiedCluster; readonly mounts: Mounts },
  ) {
    this.slots = slots;
    this.#visibility = visibility;
    this.cluster = cluster;
    this.#mounts = mounts;
  }

  /** A client that accesses the cluster directly. */
  get files(): RemoteFiles {
    return this.cluster.client.files;
  }

  async makeDirectory(path: string): Promise<void> {
    const { signal } = new AbortController();
    const [outcome] = await this.files.run([{ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' }], {
      signal,
    });
    if (outcome?.ok !== true) throw new Error(`cannot create ${path}: ${outcome?.code}`);
  }

  /** Starts a worker in the cluster directory `path` on the given mount. */
  startWorker({ name, directory }: MountSlot, path: string, trace: string[]): MountWorker {
    return new MountWorker({
      name,
      visibility: this.#visibility,
      program: this.#mounts.startProgram(join(directory, path)),
      trace,
    });
  }

  async stopWorker({ program }: MountWorker): Promise<void> {
    await this.#mounts.stopProgram(program);
  }

  /** Describes the tree in a local directory. */
  async listLocalTree(directory: string): Promise<TreeListing> {
    const program = this.#mounts.startProgram(directory);
    const listing = await program.tree();
    await this.#mounts.stopProgram(program);
    return listing;
  }

  async kill(slot: MountSlot): Promise<void> {
    await this.#mounts.kill(slot.process);
  }

  /** Restarts a mount that was killed. */
  async mount(slot: MountSlot): Promise<void> {
    slot.process = await startMount(slot, this.#visibility, { cluster: this.cluster, mounts: this.#mounts });
  }

  async stop(): Promise<void> {
    await Promise.all(this.slots.map((slot) => this.#mounts.stop(slot.process)));
  }
}

async function startMount(
  { name, directory }: Pick<MountSlot, 'name' | 'directory'>,
  visibility: Visibility,
  { cluster, mounts }: { readonly cluster: ProxiedCluster; readonly mounts: Mounts },
): Promise<MountProcess> {
  const options = visibility === 'immediate' ? ['cache=0'] : [];
  const mount = await mounts.start({ trackers: cluster.urls, directory, options });
  await cluster.registerClient(name, mount.pid);
  return mount;
}
