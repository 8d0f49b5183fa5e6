// Detects a program that lists the subdirectories of a directory in order, as `rm -r` does, and predicts the next ones.

import { limits } from '../../../base/limits.ts';
import type { CachedNode } from './tree-cache.ts';

interface Sibling {
  readonly name: string;
  readonly next: Sibling | undefined;
  /** The sibling before it has been listed. */
  isExpected: boolean;
}

export class WalkPredictor {
  readonly #siblings = new WeakMap<CachedNode, Sibling>();

  /** `names`: the subdirectories of `directory`, in the order of a listing. */
  recordListing(directory: CachedNode, names: readonly string[]): void {
    let next: Sibling | undefined;
    for (const name of names.toReversed()) {
      const node = directory.entries.get(name)?.node;
      if (node === undefined) continue;
      next = { name, next, isExpected: false };
      this.#siblings.set(node, next);
    }
  }

  /** Called when a program lists this directory. Returns the names of the siblings that are worth prefetching. */
  visit(directory: CachedNode): readonly string[] {
    const sibling = this.#siblings.get(directory);
    if (sibling?.next === undefined) return [];
    sibling.next.isExpected = true;
    const names: string[] = [];
    for (let at = sibling.isExpected ? sibling.next : undefined; at !== undefined; at = at.next)
      if (names.push(at.name) === limits.mountListingsAhead) break;
    return names;
  }
}
