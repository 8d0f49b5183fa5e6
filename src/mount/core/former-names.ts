// The names that directories had before. The watch reports a change by the path that it had then, and the mount may
// already have applied a later move: its own, or one that a lookup found. Those paths must still reach the directory.

import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { KernelNode, Place } from './node-table.ts';

export class FormerNames {
  /** Holds node ids, so that the nodes can be forgotten. */
  readonly #ids = new LruCache<string, readonly number[]>(limits.mountFormerNamesMax);
  readonly #nodeOf: (id: number) => KernelNode | undefined;

  constructor(nodeOf: (id: number) => KernelNode | undefined) {
    this.#nodeOf = nodeOf;
  }

  add(place: Place, directory: KernelNode): void {
    const others = (this.#ids.peek(keyOf(place)) ?? []).filter((id) => id !== directory.id);
    this.#ids.set(keyOf(place), [...others, directory.id].slice(-limits.mountFormerHoldersMax));
  }

  /** The places along a path that can be reached only through a former name. `isLast` marks the path's own name. */
  *along(root: KernelNode, names: readonly string[]): Iterable<Place & { readonly isLast: boolean }> {
    let current: KernelNode | undefined = root;
    let former = new Set<KernelNode>();
    for (const [at, name] of names.entries()) {
      const next = new Set<KernelNode>();
      for (const parent of former) {
        yield { parent, name, isLast: at === names.length - 1 };
        const child = parent.children.get(name);
        if (child !== undefined) next.add(child);
      }
      for (const parent of current === undefined ? former : [current, ...former]) {
        for (const id of this.#ids.peek(keyOf({ parent, name })) ?? []) {
          const holder = this.#nodeOf(id);
          if (holder !== undefined) next.add(holder);
        }
      }
      current = current?.children.get(name);
      if (current !== undefined) next.delete(current);
      former = next;
    }
  }
}

function keyOf({ parent, name }: Place): string {
  return `${parent.id}/${name}`;
}
