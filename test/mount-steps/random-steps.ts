// Generates random steps, most of which are valid in the current tree. The same seed and trees give the same steps.

import { type Rng, randomInt } from '../../src/base/rng.ts';
import type { FileTree } from './file-tree.ts';
import type { Step, Text } from './step.ts';

export interface RandomStepsOptions {
  readonly rng: Rng;
  /** A prefix that makes the written data unique to this generator. */
  readonly tag: string;
  /** The top-level names that this generator may use. It does not touch any others. */
  readonly tops?: readonly string[];
  /** About one write in this many is followed by an fsync. Also sets the rate of directory syncs. */
  readonly syncsOneOf?: number;
  /** One step in this many is read-only. */
  readonly readsOneOf?: number;
}

const names = ['a', 'b', 'c', 'd'] as const;
const depthMax = 3;
/** Above this number of entries, the only changes generated are removals. */
const placesMax = 40;

const creating = ['create', 'create', 'create', 'write', 'mkdir', 'mkdir', 'link'] as const;
const changing = ['write', 'append', 'append', 'truncate', 'chmod', 'rename', 'rename'] as const;
const removing = ['remove', 'remove', 'rmdir'] as const;
const reading = ['read', 'read', 'list', 'stat'] as const;

export class RandomSteps {
  readonly #options: Required<RandomStepsOptions>;
  #number = 0;

  constructor(options: RandomStepsOptions) {
    this.#options = { tops: names, syncsOneOf: 30, readsOneOf: 5, ...options };
  }

  next(tree: FileTree): Step {
    const { syncsOneOf, readsOneOf } = this.#options;
    const paths = this.#ownPaths(tree);
    if (this.#int(1, 2 * syncsOneOf) === 1) return { kind: 'sync', path: '.' };
    if (this.#int(1, readsOneOf) === 1) return { kind: this.#pick(reading), path: this.#taken(tree, 'any') };
    const kinds = paths.length > placesMax ? removing : [...creating, ...changing, ...removing];
    const kind = this.#pick(kinds);
    switch (kind) {
      case 'create':
        return { kind, path: this.#free(tree), text: this.text(), closeMode: this.#closeMode() };
      case 'write':
      case 'append':
        return { kind, path: this.#taken(tree, 'file'), text: this.text(), closeMode: this.#closeMode() };
      case 'truncate':
        return { kind, path: this.#taken(tree, 'file'), bytes: this.#length() };
      case 'chmod':
        return { kind, path: this.#taken(tree, 'any'), mode: this.#pick([0o755, 0o700, 0o750]) };
      case 'mkdir':
        return { kind, path: this.#free(tree) };
      case 'rmdir':
        return { kind, path: this.#taken(tree, 'directory') };
      case 'remove':
        return { kind, path: this.#taken(tree, 'file') };
      case 'link':
        return { kind, from: this.#taken(tree, 'file'), to: this.#free(tree) };
      case 'rename': {
        const to = this.#int(0, 2) === 0 ? this.#taken(tree, 'any') : this.#free(tree);
        return { kind, from: this.#taken(tree, 'any'), to };
      }
    }
  }

  /** A path that usually does not exist. */
  #free(tree: FileTree): string {
    const path = this.#any(tree);
    return tree.places.has(path) ? this.#any(tree) : path;
  }

  #taken(tree: FileTree, kind: 'file' | 'directory' | 'any'): string {
    const fitting = this.#ownPaths(tree).filter((path) => kind === 'any' || tree.places.get(path)?.kind === kind);
    return fitting.length === 0 || this.#int(0, 20) === 0 ? this.#any(tree) : this.#pick(fitting);
  }

  /** A path that may or may not exist. Occasionally its parent is not a directory. */
  #any(tree: FileTree): string {
    const paths = this.#int(0, 30) === 0 ? this.#ownPaths(tree) : this.#directories(tree);
    const above = this.#pick(['', '', ...paths]);
    return above === '' ? this.#pick(this.#options.tops) : `${above}/${this.#pick(names)}`;
  }

  #directories(tree: FileTree): readonly string[] {
    const isShallow = (path: string): boolean => path.split('/').length < depthMax;
    return this.#ownPaths(tree).filter((path) => tree.places.get(path)?.kind === 'directory' && isShallow(path));
  }

  #ownPaths({ places }: FileTree): readonly string[] {
    return [...places.keys()].filter((path) => this.#options.tops.includes(path.split('/')[0] ?? ''));
  }

  text(): Text {
    this.#number += 1;
    return { tag: `${this.#options.tag}.${this.#number}`, bytes: this.#length() };
  }

  #closeMode(): 'closed' | 'synced' {
    return this.#int(1, this.#options.syncsOneOf) === 1 ? 'synced' : 'closed';
  }

  /** Sizes that straddle the thresholds at which storage changes: 1 KiB, 64 KiB and 4 MiB. */
  #length(): number {
    const most = this.#int(1, 2000);
    if (most === 1) return this.#int(4_190_000, 4_300_000);
    return this.#int(0, most < 100 ? 100_000 : most < 1000 ? 5000 : 1100);
  }

  #int(low: number, high: number): number {
    return randomInt(this.#options.rng, low, high);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#int(0, choices.length - 1)] as T;
  }
}
