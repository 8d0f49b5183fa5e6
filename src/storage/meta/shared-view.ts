// The pinned state that all queries at one index share, with the rows that they have decoded. Pinning, and decoding the
// same keys and directories, would otherwise take most of the time of a small request.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Kv, KvPin } from '../kv/kv.ts';
import { keyHeads } from './core/draft.ts';
import { type Key, toBytes } from './core/records/key.ts';
import { RowMemo } from './core/row-memo.ts';
import { type Table, tableNumbers } from './core/records/tables.ts';
import type { EmptyScans } from './empty-scans.ts';
import { type PinnedView, pinnedView, rangeName, type ScannedRow, type ScanRange } from './pinned-view.ts';

export interface SharedViewsDeps {
  readonly kv: Kv;
  readonly emptyScans: EmptyScans;
  readonly applied: () => LogIndex;
  /** Flushes the store up to `applied`. Returns undefined if it is already up to date. */
  readonly flush: () => Promise<void> | undefined;
  /** A row as of `applied`: `null` if it does not exist, `undefined` if it is not cached. */
  readonly cached: (key: Key) => Uint8Array | null | undefined;
}

interface SharedView {
  readonly pin: KvPin;
  readonly view: PinnedView;
  /** Reference count: one for each running query, plus one while this is the newest view. */
  references: number;
}

export class SharedViews {
  readonly #group: number;
  readonly #deps: SharedViewsDeps;
  #newest: SharedView | undefined;

  constructor({ group }: { readonly group: number }, deps: SharedViewsDeps) {
    this.#group = group;
    this.#deps = deps;
  }

  async read<Result>(query: (view: PinnedView, pin: KvPin) => Promise<Result>): Promise<Result> {
    const flushed = this.#deps.flush();
    if (flushed !== undefined) await flushed;
    return await this.readStored(query);
  }

  /** Without the batches that have not been written yet. */
  async readStored<Result>(query: (view: PinnedView, pin: KvPin) => Promise<Result>): Promise<Result> {
    this.#newest ??= this.#pin();
    const shared = this.#newest;
    shared.references += 1;
    try {
      return await query(shared.view, shared.pin);
    } finally {
      release(shared);
    }
  }

  /** Call when the store has changed, and before it is closed. */
  expire(): void {
    if (this.#newest !== undefined) release(this.#newest);
    this.#newest = undefined;
  }

  #pin(): SharedView {
    const { kv, emptyScans, applied, cached } = this.#deps;
    const pin = kv.pin();
    const plain = pinnedView(pin, this.#group, emptyScans);
    const heads = keyHeads(this.#group);
    const rows = new RowMemo<unknown>();
    const pages = new Map<string, readonly ScannedRow<unknown>[]>();
    let weight = 0;
    const charge = (bytes: number): void => {
      weight += bytes;
      if (weight <= limits.sharedViewBytesMax) return;
      rows.clear();
      pages.clear();
      weight = bytes;
    };
    const find = <K, V>(table: Table<K, V>, body: string): V | null => {
      const key = ((heads[table.number] as string) + body) as Key;
      const inMemory = plain.index === applied() ? cached(key) : undefined;
      const bytes = inMemory === undefined ? pin.get(toBytes(key)) : (inMemory ?? undefined);
      charge(rowOverheadBytes + (bytes?.length ?? 0));
      return bytes === undefined ? null : table.decode(bytes);
    };
    const get = <K, V>(table: Table<K, V>, name: K) => (rows.get(table, name, find) ?? undefined) as V | undefined;
    // Cache directory pages, because sync tools and file managers list the same directories repeatedly.
    const scan = async <K, V>(table: Table<K, V>, range: ScanRange, limit: number) => {
      if (table.number !== tableNumbers.dirent) return plain.scan(table, range, limit);
      const name = `${limit} ${range.order} ${rangeName(range)}`;
      const cachedPage = pages.get(name) as readonly ScannedRow<V>[] | undefined;
      if (cachedPage !== undefined) return cachedPage;
      const page = await plain.scan(table, range, limit);
      charge(page.reduce((sum, { body }) => sum + rowOverheadBytes + body.length, rowOverheadBytes + name.length));
      pages.set(name, page);
      return page;
    };
    return { pin, view: { ...plain, get, scan }, references: 1 };
  }
}

const rowOverheadBytes = 200;

function release(shared: SharedView): void {
  shared.references -= 1;
  // Releasing fails only if the store is closed.
  if (shared.references === 0) shared.pin.release().catch(() => undefined);
}
