// Numbers for things that occur again and again: states of a member, messages, histories. A state of the whole group is then a
// handful of numbers. Each thing is known by 64 bits under every renaming of the nodes, so that the hash of a group is a sum
// over its parts, and its smallest hash over all renamings stands for all groups that differ by names only.

import { PairTable } from './pair-table.ts';
import { Words } from './words.ts';
import type { Renaming } from './words.ts';

export class Registry<T> {
  readonly #write: (words: Words, value: T) => void;
  readonly #renamings: readonly Renaming[];
  readonly #words = new Words();
  readonly #known = new PairTable();
  /** Position 0 is unused: numbers start at 1. */
  readonly #values: (T | undefined)[] = [undefined];
  /** Two numbers for every renaming of every value. */
  hashes: Int32Array;

  constructor(renamings: readonly Renaming[], write: (words: Words, value: T) => void) {
    this.#renamings = renamings;
    this.#write = write;
    this.hashes = new Int32Array(2 * renamings.length * 1024);
  }

  get size(): number {
    return this.#values.length - 1;
  }

  of(number: number): T {
    return this.#values[number] as T;
  }

  /** The same number for whatever is written alike. */
  number(value: T): number {
    this.#hash(value, this.#renamings[0] ?? []);
    const { low, high } = this.#words;
    const known = this.#known.get(low, high);
    if (known !== 0) return known;
    const number = this.#values.length;
    this.#values.push(value);
    this.#known.set(low, high, number);
    this.#remember(value, number);
    return number;
  }

  #remember(value: T, number: number): void {
    const width = 2 * this.#renamings.length;
    if (width * (number + 1) > this.hashes.length) {
      const longer = new Int32Array(2 * this.hashes.length);
      longer.set(this.hashes);
      this.hashes = longer;
    }
    this.#renamings.forEach((names, i) => {
      // `number` has just hashed the value under the first renaming.
      if (i > 0) this.#hash(value, names);
      this.hashes[width * number + 2 * i] = this.#words.low;
      this.hashes[width * number + 2 * i + 1] = this.#words.high;
    });
  }

  #hash(value: T, names: Renaming): void {
    this.#words.start(names);
    this.#write(this.#words, value);
    this.#words.hash();
  }
}
