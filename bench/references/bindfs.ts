// bindfs is a FUSE passthrough to a local directory, written in C. It measures the overhead of FUSE itself.

import { mkdir } from 'node:fs/promises';
import type { Bench } from '../harness/bench.ts';
import type { MountOptions } from '../harness/mount.ts';
import { MountedReference, type ReferenceOptions } from './mounted-reference.ts';

export const bindfsPackages = ['bindfs'] as const;

export class Bindfs extends MountedReference {
  static start(bench: Bench, options: ReferenceOptions): Promise<Bindfs> {
    return new Bindfs(bench, options).startOrDispose();
  }

  protected async startDaemons(): Promise<void> {
    await mkdir(this.#source, { recursive: true });
  }

  protected async mountOptionsFor(point: string): Promise<MountOptions> {
    // Use the same entry and attribute cache timeouts as our mount.
    const args = ['-f', '-o', 'attr_timeout=30,entry_timeout=30', this.#source, point];
    return { name: 'bindfs', point, program: 'bindfs', args };
  }

  get #source(): string {
    return `${this.options.folder}/source`;
  }
}
