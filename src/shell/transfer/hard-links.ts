// Tracks hard links in the source. The first name found is transferred, and the others become hard links to it at the
// target.

import type { Planned } from './carrier.ts';
import type { TreeNode } from './tree-side.ts';

interface FirstLink {
  readonly planned: Planned;
  /** `same`: the target already has the file. */
  readonly how: 'transferred' | 'same';
  /** The number of names not seen yet. */
  remaining: number;
}

export class HardLinks {
  readonly #firstLinks = new Map<string, FirstLink>();
  /** First names whose transfer failed. */
  readonly #failedPaths = new Set<string>();

  /** Returns the first name of a file that was already seen under another name. Call it once per name. */
  firstOf(node: TreeNode): Pick<FirstLink, 'planned' | 'how'> | undefined {
    const key = keyOf(node);
    const first = key === undefined ? undefined : this.#firstLinks.get(key);
    if (key === undefined || first === undefined) return undefined;
    first.remaining -= 1;
    // Drop finished entries, so that a tree with millions of hard links is not held in memory.
    if (first.remaining === 0) this.#firstLinks.delete(key);
    return first;
  }

  recordFirst(planned: Planned, how: FirstLink['how']): void {
    const key = keyOf(planned.node);
    if (key !== undefined) this.#firstLinks.set(key, { planned, how, remaining: planned.node.links - 1 });
  }

  recordFailure({ below, node }: Pick<Planned, 'below' | 'node'>): void {
    if (keyOf(node) !== undefined) this.#failedPaths.add(below);
  }

  wasTransferred(below: string): boolean {
    return !this.#failedPaths.has(below);
  }
}

export function isSameInode(one: TreeNode | undefined, other: TreeNode | undefined): boolean {
  return one !== undefined && other !== undefined && one.ino === other.ino && one.dev === other.dev;
}

/** Undefined for directories and for nodes with a single name. */
function keyOf({ kind, links, ino, dev }: TreeNode): string | undefined {
  return kind !== 'directory' && links > 1 ? `${dev ?? ''}:${ino}` : undefined;
}
