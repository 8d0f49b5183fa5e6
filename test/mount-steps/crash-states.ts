// The valid states of a tree after a crash: every state that the workload has reached since its last sync, in order.

import { differences, type TreeListing } from './tree-listing.ts';
import { emptyTree, listModelTree, type FileTree } from './file-tree.ts';

export class CrashStates {
  #states: FileTree[];

  constructor(start: FileTree = emptyTree) {
    this.#states = [start];
  }

  /** The latest state, which the workload sees. */
  get latest(): FileTree {
    return this.#states.at(-1) as FileTree;
  }

  /** The number of valid states. */
  get length(): number {
    return this.#states.length;
  }

  add(states: readonly FileTree[]): void {
    this.#states.push(...states);
  }

  /** Records a sync, after which only the latest state is valid. */
  markSynced(): void {
    this.#states = this.#states.slice(-1);
  }

  /** Returns the latest state that matches `actual`. */
  find(actual: TreeListing): FileTree | undefined {
    return this.#states.findLast((state) => {
      const listing = listModelTree(state);
      return listing.size === actual.size && [...listing].every(([path, line]) => actual.get(path) === line);
    });
  }

  /** Describes how `actual` differs from the closest valid state, for failure messages. */
  describeClosest(actual: TreeListing): string {
    const all = this.#states.map((state) => differences(actual, listModelTree(state)));
    const least = Math.min(...all.map(({ length }) => length));
    const at = all.findLastIndex(({ length }) => length === least);
    return [
      `the closest state is ${all.length - 1 - at} changes before the last one (of ${all.length - 1} since the last sync):`,
      ...(all[at] ?? []).slice(0, 20).map((line) => `  ${line}`),
    ].join('\n');
  }
}
