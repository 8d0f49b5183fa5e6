// One open directory. The kernel asks for its entries piece by piece, and may take back a few that it was given; nothing is held but what it may ask for again.

import type { DirectoryEntry } from '../model/node-info.ts';

export class DirectoryListing {
  /** Of the `AttributeCache`, from before any entry was read. */
  readonly epoch: number;
  readonly #list: () => AsyncIterable<DirectoryEntry>;
  #rest: AsyncIterator<DirectoryEntry> | undefined;
  /** Entries that were read, from this number on. */
  #first = 0;
  #held: DirectoryEntry[] = [];

  constructor(list: () => AsyncIterable<DirectoryEntry>, epoch: number) {
    this.#list = list;
    this.epoch = epoch;
  }

  /** Entries from a number on, until the caller has enough. From the beginning it is the directory as it is now. */
  async *from(number: number): AsyncGenerator<DirectoryEntry, void, undefined> {
    if (number === 0 || number < this.#first || this.#rest === undefined) await this.#restart();
    while (this.#first < number) {
      if (this.#held.length === 0 && !await this.#pull()) return;
      const passed = Math.min(this.#held.length, number - this.#first);
      this.#held = this.#held.slice(passed);
      this.#first += passed;
    }
    for (let at = 0; ; at += 1) {
      const entry = this.#held[at] ?? (await this.#pull() ? this.#held[at] : undefined);
      if (entry === undefined) return;
      yield entry;
    }
  }

  async close(): Promise<void> {
    await this.#rest?.return?.();
    this.#rest = undefined;
  }

  async #restart(): Promise<void> {
    await this.close();
    this.#rest = this.#list()[Symbol.asyncIterator]();
    this.#first = 0;
    this.#held = [];
  }

  async #pull(): Promise<boolean> {
    const next = await this.#rest?.next();
    if (next === undefined || next.done === true) return false;
    this.#held.push(next.value);
    return true;
  }
}
