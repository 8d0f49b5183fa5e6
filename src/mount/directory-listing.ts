// One open directory. The kernel asks for its entries piece by piece, and may take back a few that it was given; nothing is held but what it may ask for again.

import type { DirectoryEntry } from '../model/node-info.ts';

type Page = Iterable<DirectoryEntry>;

export class DirectoryListing {
  /** Of the `AttributeCache`, from before any entry was read. */
  readonly epoch: number;
  readonly #list: () => AsyncIterable<Page>;
  #rest: AsyncIterator<Page> | undefined;
  #page: Iterator<DirectoryEntry> = [].values();
  /** Entries that were read, from this number on. */
  #first = 0;
  #held: DirectoryEntry[] = [];

  constructor(list: () => AsyncIterable<Page>, epoch: number) {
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
      const next = this.#page.next();
      if (next.done === true) {
        const page = await rest.next().catch((error: unknown) => this.#fail(error));
        if (page.done === true) return;
        this.#page = page.value[Symbol.iterator]();
        continue;
      }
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

  async #restart(): Promise<AsyncIterator<Page>> {
    await this.close();
    this.#rest = this.#list()[Symbol.asyncIterator]();
    this.#page = [].values();
    this.#first = 0;
    this.#held = [];
    return this.#rest;
  }
}
