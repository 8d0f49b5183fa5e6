// What the references that are mounted have in common: daemons on this machine, and directories where a client of theirs is mounted.

import type { Bench } from '../harness/bench.ts';
import { Mount, type MountOptions } from '../harness/mount.ts';
import type { Groups } from '../harness/process-usage.ts';
import { Service, type ServiceOptions } from '../harness/service.ts';

export interface ReferenceOptions {
  /** Not there yet. */
  readonly folder: string;
  /** When a program has closed a file: its bytes are on the disks, or on their way there, as they are unless the system is told otherwise. */
  readonly closedFiles: 'stored' | 'under way';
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

  /** By a fresh client, which has nothing in memory. Answers where. */
  async mount(name = 'mounted'): Promise<string> {
    const client = await this.clientAt(`${this.options.folder}/${name}`);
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

  /** Answers itself once its daemons run. Otherwise nothing of it stays. */
  protected async started(): Promise<this> {
    try {
      await this.startDaemons();
      return this;
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }

  protected async serve(options: ServiceOptions): Promise<void> {
    this.#daemons.push(await Service.start(options));
  }

  protected abstract startDaemons(): Promise<void>;
  protected abstract clientAt(point: string): Promise<MountOptions>;
}
