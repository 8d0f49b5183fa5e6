// The base class for mounted reference systems. It owns their local daemons and their client mounts.

import type { Bench } from '../harness/bench.ts';
import { Mount, type MountOptions } from '../harness/mount.ts';
import type { Groups } from '../harness/process-usage.ts';
import { Service, type ServiceOptions } from '../harness/service.ts';

export interface ReferenceOptions {
  /** Must not exist yet. */
  readonly folder: string;
  /** Whether `close` waits until the data is stored, or leaves it to write-back, which is the systems' default. */
  readonly closedFiles: 'stored' | 'write-back';
}

export const copies = 3;

export abstract class MountedReference implements AsyncDisposable {
  protected readonly bench: Bench;
  protected readonly options: ReferenceOptions;
  readonly #daemons: Service[] = [];
  readonly #mounts = new Map<string, Mount>();

  protected constructor(bench: Bench, options: ReferenceOptions) {
    this.bench = bench;
    this.options = options;
  }

  get groups(): Groups {
    const services = [...this.#daemons, ...[...this.#mounts.values()].map(({ service }) => service)];
    return new Map(services.map(({ name, group }) => [name, group]));
  }

  /** Starts a new client, whose cache is empty, and returns its mount point. */
  async mount(name = 'mounted'): Promise<string> {
    const client = await this.mountOptionsFor(`${this.options.folder}/${name}`);
    const mount = await Mount.start({ ...client, name: `${client.name}-${this.#mounts.size + 1}` });
    this.#mounts.set(name, mount);
    return mount.point;
  }

  async unmount(name = 'mounted'): Promise<void> {
    await this.#mounts.get(name)?.unmount();
    this.#mounts.delete(name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const mount of this.#mounts.values()) await mount[Symbol.asyncDispose]();
    for (const daemon of this.#daemons.splice(0).reverse()) await daemon.stop();
  }

  /** Returns `this` once the daemons are running. On failure, stops any that have started. */
  protected async startOrDispose(): Promise<this> {
    try {
      await this.startDaemons();
      return this;
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }

  protected async startDaemon(options: ServiceOptions): Promise<void> {
    this.#daemons.push(await Service.start(options));
  }

  protected abstract startDaemons(): Promise<void>;
  protected abstract mountOptionsFor(point: string): Promise<MountOptions>;
}
