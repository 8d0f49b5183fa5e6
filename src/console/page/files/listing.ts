// The entries of the folder on screen, their order, and the selection. A folder of up to 10,000 entries is loaded whole
// and can be sorted; a larger one is loaded as the user scrolls, in the cluster's order.

import { batch, computed, signal } from '@preact/signals';
import { isOsMetadataFile, systemPath } from '../../../model/console.ts';
import type { FolderEntry } from '../../api/file-calls.ts';
import type { Audience } from '../sharing/audience.ts';
import { call, type ApiError, stream, toApiError } from '../state/api.ts';
import { childPath } from '../state/router.ts';

export type ListingOrder = { readonly by: 'name' | 'mtimeMs' | 'bytes'; readonly sign: 1 | -1 };

export const sortedMax = 10_000;
/** Firefox draws 17.9 million pixels at most. */
export const rowsMax = 200_000;
const pageRows = 1200;
const collator = new Intl.Collator('en', { numeric: true });

export const order = signal<ListingOrder>({ by: 'name', sign: 1 });

export class FolderListing {
  /** Who can see an entry. Undefined until that is known. */
  readonly audienceOf = signal<((entry: FolderEntry) => Audience) | undefined>(undefined);
  readonly path: string;
  readonly at: string | undefined;
  readonly isLarge: boolean;
  readonly state = signal<'loading' | 'more' | 'whole'>('loading');
  readonly failure = signal<ApiError | undefined>(undefined);
  readonly selected = signal<ReadonlySet<string>>(new Set());
  /** The entry that has the keyboard focus. */
  readonly active = signal<string | undefined>(undefined);
  /** When viewing history: how each entry has changed since. */
  readonly marks = signal<ReadonlyMap<string, 'removed' | 'changed'>>(new Map());
  readonly #loaded = signal<readonly FolderEntry[]>([]);
  readonly entries = computed(() =>
    this.#sorted(
      this.#loaded.value.filter(({ name }) => !isOsMetadataFile(name) && childPath(this.path, name) !== systemPath),
    ),
  );
  #prefix = '';
  #loading: AbortController | undefined;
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
    if (this.#loading !== undefined) this.#isStale = true;
    else
      void this.#load(
        [],
        this.isLarge ? Math.min(sortedMax, Math.max(pageRows, this.#loaded.peek().length)) : sortedMax + 1,
      );
  }

  loadMore(): void {
    const loaded = this.#loaded.peek();
    if (this.#loading === undefined && this.state.peek() === 'more' && loaded.length < rowsMax)
      void this.#load(loaded, pageRows);
  }

  filterByPrefix(prefix: string): void {
    this.close();
    this.#prefix = prefix;
    void this.#load([], pageRows);
  }

  toggle(name: string): void {
    const selected = new Set(this.selected.peek());
    if (!selected.delete(name)) selected.add(name);
    this.selected.value = selected;
    this.active.value = name;
  }

  select(entries: readonly FolderEntry[]): void {
    this.selected.value = new Set(entries.slice(0, sortedMax).map(({ name }) => name));
  }

  /** The selected entries or, if there are none, the entry that has the keyboard focus. */
  selectedOrFocused(): readonly FolderEntry[] {
    const selected = this.selected.value;
    return this.entries.value.filter(({ name }) =>
      selected.size > 0 ? selected.has(name) : name === this.active.peek(),
    );
  }

  close(): void {
    this.#loading?.abort();
    this.#loading = undefined;
    this.#isStale = false;
  }

  async #load(before: readonly FolderEntry[], limit: number): Promise<void> {
    const loading = new AbortController();
    this.#loading = loading;
    const params = {
      path: this.path,
      at: this.at,
      after: before.at(-1)?.name,
      prefix: this.#prefix || undefined,
      limit,
    };
    let loaded = before;
    try {
      for await (const part of stream('list', params, loading.signal)) {
        loaded = loaded.concat(part);
        if (this.state.peek() === 'loading' && loaded.length > 2 * this.#loaded.peek().length)
          this.#loaded.value = loaded;
      }
      this.#show(loaded, loaded.length - before.length < limit ? 'whole' : 'more');
      if (this.at !== undefined) await this.#markChanges(loaded.slice(before.length), loading.signal);
    } catch (error) {
      if (!loading.signal.aborted) this.failure.value = toApiError(error);
    }
    if (loading.signal.aborted) return;
    if (this.#isStale) await new Promise((resolve) => setTimeout(resolve, 300));
    const isStale = this.#isStale;
    if (loading.signal.aborted) return;
    this.close();
    if (isStale) this.reload();
  }

  #show(loaded: readonly FolderEntry[], state: 'more' | 'whole'): void {
    const selected = this.selected.peek();
    batch(() => {
      [this.#loaded.value, this.state.value, this.failure.value] = [loaded, state, undefined];
      if (selected.size > 0) this.select(loaded.filter(({ name }) => selected.has(name)));
    });
  }

  async #markChanges(entries: readonly FolderEntry[], abort: AbortSignal): Promise<void> {
    for (let at = 0; at < entries.length; at += pageRows) {
      const page = entries.slice(at, at + pageRows);
      const found = await call('existing', { folder: this.path, names: page.map(({ name }) => name) }, abort);
      const [currentEntries, marks] = [
        new Map(found.entries.map((entry) => [entry.name, entry])),
        new Map(this.marks.peek()),
      ];
      for (const { name, content, bytes } of page) {
        const current = currentEntries.get(name);
        if (current === undefined) marks.set(name, 'removed');
        else if (current.content !== content || current.bytes !== bytes) marks.set(name, 'changed');
        else marks.delete(name);
      }
      this.marks.value = marks;
    }
  }

  #sorted(entries: FolderEntry[]): readonly FolderEntry[] {
    if (this.isLarge) return entries;
    const { by, sign } = order.value;
    const rank = ({ kind }: FolderEntry): number => (kind === 'directory' ? 0 : 1);
    return entries.sort(
      (one, other) =>
        rank(one) - rank(other) ||
        sign * ((by === 'name' ? 0 : one[by] - other[by]) || collator.compare(one.name, other.name)),
    );
  }
}
