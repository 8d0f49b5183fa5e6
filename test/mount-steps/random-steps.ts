// Generates random steps, most of which are valid in the current tree. The same seed and trees give the same steps.

import { type Rng, randomInt } from '../../src/base/rng.ts';
import type { FileTree } from './file-tree.ts';
import type { Step, Text } from './step.ts';

export interface RandomStepsOptions {
  readonly rng: Rng;
  /** A prefix that makes the written data unique to this generator. */
  readonly tag: string;
  /** The top-level names that this generator may use. It does not touch any others. */
  readonly topLevelNames?: readonly string[];
  /** About one write in this many is followed by an fsync. Also sets the rate of directory syncs. */
  readonly syncOneIn?: number;
  /** One step in this many is read-only. */
  readonly readOneIn?: number;
}

const names = ['a', 'b', 'c', 'd'] as const;
const depthMax = 3;
/** Above this number of entries, the only changes generated are removals. */
const entriesMax = 40;

const creating = ['create', 'create', 'create', 'write', 'mkdir', 'mkdir', 'link'] as const;
const changing = ['write', 'append', 'append', 'truncate', 'chmod', 'rename', 'rename'] as const;
const removing = ['remove', 'remove', 'rmdir'] as const;
const reading = ['read', 'read', 'list', 'stat'] as const;

export class RandomSteps {
  readonly #options: Required<RandomStepsOptions>;
  #number = 0;

  constructor(options: RandomStepsOptions) {
    this.#options = { topLevelNames: names, syncOneIn: 30, readOneIn: 5, ...options };
  }

  next(tree: FileTree): Step {
    const { syncOneIn, readOneIn } = this.#options;
    const paths = this.#ownPaths(tree);
    if (this.#int(1, 2 * syncOneIn) === 1) return { kind: 'sync', path: '.' };
    if (this.#int(1, readOneIn) === 1) return { kind: this.#pick(reading), path: this.#existingPath(tree, 'any') };
    const kinds = paths.length > entriesMax ? removing : [...creating, ...changing, ...removing];
    const kind = this.#pick(kinds);
    switch (kind) {
      case 'create':
        return { kind, path: this.#unusedPath(tree), text: this.text(), closeMode: this.#closeMode() };
      case 'write':
      case 'append':
        return { kind, path: this.#existingPath(tree, 'file'), text: this.text(), closeMode: this.#closeMode() };
      case 'truncate':
        return { kind, path: this.#existingPath(tree, 'file'), bytes: this.#length() };
      case 'chmod':
        return { kind, path: this.#existingPath(tree, 'any'), mode: this.#pick([0o755, 0o700, 0o750]) };
      case 'mkdir':
        return { kind, path: this.#unusedPath(tree) };
      case 'rmdir':
        return { kind, path: this.#existingPath(tree, 'directory') };
      case 'remove':
        return { kind, path: this.#existingPath(tree, 'file') };
      case 'link':
        return { kind, from: this.#existingPath(tree, 'file'), to: this.#unusedPath(tree) };
      case 'rename': {
        const to = this.#int(0, 2) === 0 ? this.#existingPath(tree, 'any') : this.#unusedPath(tree);
        return { kind, from: this.#existingPath(tree, 'any'), to };
      }
    }
  }

  /** A path that usually does not exist. */
  #unusedPath(tree: FileTree): string {
    const path = this.#anyPath(tree);
    return tree.entries.has(path) ? this.#anyPath(tree) : path;
  }

  #existingPath(tree: FileTree, kind: 'file' | 'directory' | 'any'): string {
    const candidates = this.#ownPaths(tree).filter((path) => kind === 'any' || tree.entries.get(path)?.kind === kind);
    return candidates.length === 0 || this.#int(0, 20) === 0 ? this.#anyPath(tree) : this.#pick(candidates);
  }

  /** A path that may or may not exist. Occasionally its parent is not a directory. */
  #anyPath(tree: FileTree): string {
    const paths = this.#int(0, 30) === 0 ? this.#ownPaths(tree) : this.#directories(tree);
    const parent = this.#pick(['', '', ...paths]);
    return parent === '' ? this.#pick(this.#options.topLevelNames) : `${parent}/${this.#pick(names)}`;
  }

  #directories(tree: FileTree): readonly string[] {
    const isShallow = (path: string): boolean => path.split('/').length < depthMax;
    return this.#ownPaths(tree).filter((path) => tree.entries.get(path)?.kind === 'directory' && isShallow(path));
  }

  #ownPaths({ entries }: FileTree): readonly string[] {
    return [...entries.keys()].filter((path) => this.#options.topLevelNames.includes(path.split('/')[0] ?? ''));
  }

  text(): Text {
    this.#number += 1;
    return { tag: `${this.#options.tag}.${this.#number}`, bytes: this.#length() };
  }

  #closeMode(): 'closed' | 'synced' {
    return this.#int(1, this.#options.syncOneIn) === 1 ? 'synced' : 'closed';
  }

  /** Sizes that straddle the thresholds at which storage changes: 1 KiB, 64 KiB and 4 MiB. */
  #length(): number {
    const roll = this.#int(1, 2000);
    if (roll === 1) return this.#int(4_190_000, 4_300_000);
    return this.#int(0, roll < 100 ? 100_000 : roll < 1000 ? 5000 : 1100);
  }

  #int(low: number, high: number): number {
    return randomInt(this.#options.rng, low, high);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#int(0, choices.length - 1)] as T;
  }
}
