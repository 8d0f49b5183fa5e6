// The valid states of a tree after a crash: every state that the workload has reached since its last sync, in order.

import { differences, type TreeListing } from './facts.ts';
import { emptyTree, listModelTree, type FileTree } from './file-tree.ts';

export class CrashStates {
  #states: FileTree[];

  constructor(start: FileTree = emptyTree) {
    this.#states = [start];
  }

  /** The latest state, which the workload sees. */
  get now(): FileTree {
    return this.#states.at(-1) as FileTree;
  }

  /** The number of valid states. */
  get length(): number {
    return this.#states.length;
  }

  take(states: readonly FileTree[]): void {
    this.#states.push(...states);
  }

  /** Records a sync, after which only the latest state is valid. */
  synced(): void {
    this.#states = this.#states.slice(-1);
  }

  /** Returns the latest state that matches `found`. */
  find(found: TreeListing): FileTree | undefined {
    return this.#states.findLast((state) => {
      const facts = listModelTree(state);
      return facts.size === found.size && [...facts].every(([path, line]) => found.get(path) === line);
    });
  }

  /** Describes how `found` differs from the closest valid state, for failure messages. */
  nearest(found: TreeListing): string {
    const all = this.#states.map((state) => differences(found, listModelTree(state)));
    const least = Math.min(...all.map(({ length }) => length));
    const at = all.findLastIndex(({ length }) => length === least);
    return [
      `the closest state is ${all.length - 1 - at} changes before the last one (of ${all.length - 1} since the last sync):`,
      ...(all[at] ?? []).slice(0, 20).map((line) => `  ${line}`),
    ].join('\n');
  }
}
