// The entries of the folder on screen, their order, and the selection. A folder of up to 10,000 entries is loaded whole
// and can be sorted; a larger one is loaded as the user scrolls, in the cluster's order.

import { batch, computed, signal } from '@preact/signals';
import { isExtraFile, systemPath } from '../../../model/console.ts';
import type { Entry } from '../../api/file-calls.ts';
import { call, type Failure, stream, toFailure } from '../state/api.ts';
import { below } from '../state/place.ts';

export type Order = { readonly by: 'name' | 'mtimeMs' | 'bytes'; readonly sign: 1 | -1 };

export const sortedMax = 10_000;
/** Firefox draws 17.9 million pixels at most. */
export const rowsMax = 200_000;
const pageRows = 1200;
const collator = new Intl.Collator('en', { numeric: true });

export const order = signal<Order>({ by: 'name', sign: 1 });

export class Listing {
  readonly path: string;
  readonly at: string | undefined;
  readonly isLarge: boolean;
  readonly state = signal<'loading' | 'more' | 'whole'>('loading');
  readonly failure = signal<Failure | undefined>(undefined);
  readonly chosen = signal<ReadonlySet<string>>(new Set());
  /** The entry that has the keyboard focus. */
  readonly active = signal<string | undefined>(undefined);
  /** When viewing history: how each entry has changed since. */
  readonly marks = signal<ReadonlyMap<string, 'removed' | 'changed'>>(new Map());
  readonly #read = signal<readonly Entry[]>([]);
  readonly entries = computed(() =>
    this.#inOrder(this.#read.value.filter(({ name }) => !isExtraFile(name) && below(this.path, name) !== systemPath)),
  );
  #prefix = '';
  #reading: AbortController | undefined;
  #isStale = false;

  constructor(path: string, at: string | undefined, isLarge: boolean) {
    this.path = path;
    this.at = at;
    this.isLarge = isLarge;
  }

  /**
   * The old list stays on screen until the new one is complete. Calls during a load are coalesced into one more reload.
   */
  reload(): void {
    if (this.#reading !== undefined) this.#isStale = true;
    else
      void this.#load(
        [],
        this.isLarge ? Math.min(sortedMax, Math.max(pageRows, this.#read.peek().length)) : sortedMax + 1,
      );
  }

  more(): void {
    const read = this.#read.peek();
    if (this.#reading === undefined && this.state.peek() === 'more' && read.length < rowsMax)
      void this.#load(read, pageRows);
  }

  beginWith(prefix: string): void {
    this.close();
    this.#prefix = prefix;
    void this.#load([], pageRows);
  }

  toggle(name: string): void {
    const chosen = new Set(this.chosen.peek());
    if (!chosen.delete(name)) chosen.add(name);
    this.chosen.value = chosen;
    this.active.value = name;
  }

  choose(entries: readonly Entry[]): void {
    this.chosen.value = new Set(entries.slice(0, sortedMax).map(({ name }) => name));
  }

  /** The selected entries or, if there are none, the entry that has the keyboard focus. */
  meant(): readonly Entry[] {
    const chosen = this.chosen.value;
    return this.entries.value.filter(({ name }) => (chosen.size > 0 ? chosen.has(name) : name === this.active.peek()));
  }

  close(): void {
    this.#reading?.abort();
    this.#reading = undefined;
    this.#isStale = false;
  }

  async #load(before: readonly Entry[], limit: number): Promise<void> {
    const reading = new AbortController();
    this.#reading = reading;
    const ask = { path: this.path, at: this.at, after: before.at(-1)?.name, prefix: this.#prefix || undefined, limit };
    let read = before;
    try {
      for await (const part of stream('list', ask, reading.signal)) {
        read = read.concat(part);
        if (this.state.peek() === 'loading' && read.length > 2 * this.#read.peek().length) this.#read.value = read;
      }
      this.#show(read, read.length - before.length < limit ? 'whole' : 'more');
      if (this.at !== undefined) await this.#mark(read.slice(before.length), reading.signal);
    } catch (error) {
      if (!reading.signal.aborted) this.failure.value = toFailure(error);
    }
    if (reading.signal.aborted) return;
    if (this.#isStale) await new Promise((resolve) => setTimeout(resolve, 300));
    const isStale = this.#isStale;
    if (reading.signal.aborted) return;
    this.close();
    if (isStale) this.reload();
  }

  #show(read: readonly Entry[], state: 'more' | 'whole'): void {
    const chosen = this.chosen.peek();
    batch(() => {
      [this.#read.value, this.state.value, this.failure.value] = [read, state, undefined];
      if (chosen.size > 0) this.choose(read.filter(({ name }) => chosen.has(name)));
    });
  }

  async #mark(entries: readonly Entry[], abort: AbortSignal): Promise<void> {
    for (let at = 0; at < entries.length; at += pageRows) {
      const some = entries.slice(at, at + pageRows);
      const found = await call('existing', { folder: this.path, names: some.map(({ name }) => name) }, abort);
      const [now, marks] = [new Map(found.entries.map((entry) => [entry.name, entry])), new Map(this.marks.peek())];
      for (const { name, content, bytes } of some) {
        const present = now.get(name);
        if (present === undefined) marks.set(name, 'removed');
        else if (present.content !== content || present.bytes !== bytes) marks.set(name, 'changed');
        else marks.delete(name);
      }
      this.marks.value = marks;
    }
  }

  #inOrder(entries: Entry[]): readonly Entry[] {
    if (this.isLarge) return entries;
    const { by, sign } = order.value;
    const rank = ({ kind }: Entry): number => (kind === 'directory' ? 0 : 1);
    return entries.sort(
      (one, other) =>
        rank(one) - rank(other) ||
        sign * ((by === 'name' ? 0 : one[by] - other[by]) || collator.compare(one.name, other.name)),
    );
  }
}
