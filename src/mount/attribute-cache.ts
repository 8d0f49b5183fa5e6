// Tracks which attributes the kernel may have cached, and invalidates only those.
// The kernel discards a response that an invalidation has overtaken, and then checks permissions against the attributes
// that it had before. A node that others change constantly would never get new ones.

import { invalidateInode } from './core/answer.ts';
import type { KernelNode } from './core/node-table.ts';
import type { KernelDevice } from './device.ts';

export class AttributeCache {
  readonly #device: Pick<KernelDevice, 'notify'>;
  readonly #invalidating = new WeakMap<KernelNode, Promise<void>>();
  #epoch = 0;

  constructor(device: Pick<KernelDevice, 'notify'>) {
    this.#device = device;
  }

  /** Read it before the attributes, and pass it to `admit`. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Whether the kernel may cache attributes that were read at `epoch`. False if the node has changed since. */
  admit(node: KernelNode, epoch: number): boolean {
    if (node.invalidatedAt > epoch) return false;
    node.hasCachedAttributes = true;
    return true;
  }

  /** Resolves when the kernel will request the attributes again. Never waits for another request. */
  async invalidate(node: KernelNode): Promise<void> {
    node.invalidatedAt = this.#epoch += 1;
    if (node.hasCachedAttributes)
      this.#invalidating.set(node, this.#device.notify(invalidateInode(node.id, undefined)));
    node.hasCachedAttributes = false;
    await this.#invalidating.get(node);
  }
}
