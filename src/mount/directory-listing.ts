// One open directory. The kernel asks for its entries piece by piece, and may take back a few that it was given; nothing is held but what it may ask for again.

import type { DirectoryEntry } from '../model/node-info.ts';
import type { Entries } from './leased/leased-files.ts';

type Rest = Iterator<DirectoryEntry> | AsyncIterator<DirectoryEntry>;

export class DirectoryListing {
  /** Of the `AttributeCache`, from before any entry was read. */
  readonly epoch: number;
  readonly #list: () => Promise<Entries>;
  #rest: Rest | undefined;
  /** Entries that were read, from this number on. */
  #first = 0;
  #held: DirectoryEntry[] = [];

  constructor(list: () => Promise<Entries>, epoch: number) {
    this.#list = list;
    this.epoch = epoch;
  }

  /** Visits the entries from a number on, until `visit` returns false. From the beginning it is the directory as it is now. */
  async visitFrom(number: number, visit: (entry: DirectoryEntry) => boolean): Promise<void> {
    const rest = number === 0 || number < this.#first || this.#rest === undefined ? await this.#restart() : this.#rest;
    const passed = Math.min(this.#held.length, number - this.#first);
    this.#held = this.#held.slice(passed);
    this.#first += passed;
    if (!this.#held.every(visit)) return;
    for (;;) {
      const pulled = rest.next();
      const next = 'then' in pulled ? await pulled.catch((error: unknown) => this.#fail(error)) : pulled;
      if (next.done === true) return;
      if (this.#first < number) {
        this.#first += 1;
        continue;
      }
      this.#held.push(next.value);
      if (!visit(next.value)) return;
    }
  }

  async close(): Promise<void> {
    await this.#rest?.return?.();
    this.#rest = undefined;
  }

  /** An iterator that has thrown would report the end of the directory to the next request. */
  #fail(error: unknown): never {
    this.#rest = undefined;
    throw error;
  }

  async #restart(): Promise<Rest> {
    await this.close();
    const entries = await this.#list();
    this.#rest = Symbol.iterator in entries ? entries[Symbol.iterator]() : entries[Symbol.asyncIterator]();
    this.#first = 0;
    this.#held = [];
    return this.#rest;
  }
}
