// Whole states on the move: a pinned state page by page, and a received one checked against its own state hash before it may be opened.
// The hash covers every row, so a missing, doubled or altered one shows; progress is compared with what Raft expects.

import { compareBytes, equalBytes } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Kv, KvEntry, KvPin, KvReader, KvWrite } from '../kv/kv.ts';
import type { StagedPart, StatePin, StateProgress, StateStaging } from '../state-machine.ts';
import { type Bookmark, toBookmarkWrite } from './bookmark.ts';
import { keyHeads } from './core/draft.ts';
import { tableAt, toBytes } from './core/records/key.ts';
import { progressTable } from './core/records/records-local.ts';
import { changeRow, hasTable, rangeCount, type RangeSums, sumBytes } from './core/state-hash.ts';
import { firstHashedTable } from './core/records/tables.ts';
import { loadSums } from './stored-hash.ts';

/** Reading and packing a page holds the thread of a tracker that serves clients: a few milliseconds at this size. */
const pageEntriesMax = 4096;

export interface MetaPin extends StatePin {
  readonly reader: KvReader;
}

export function pinState(kv: Kv, state: { readonly group: number; readonly progress: StateProgress }): MetaPin {
  const pin: KvPin = kv.pin();
  return {
    progress: state.progress,
    reader: pin,
    page: (after, bytesMax) => pin.page(after === undefined ? {} : { from: behind(after) }, { entries: pageEntriesMax, bytes: bytesMax }),
    release: () => pin.release(),
  };
}

/** Adds the rows to the sums of what they should add up to. */
export function sumEntries(sums: RangeSums, entries: readonly KvEntry[]): void {
  for (const entry of entries) {
    if (hasTable(entry.key) && (entry.key[tableAt] as number) >= firstHashedTable) changeRow(sums, entry.key, { after: entry.value });
  }
}

function differing(computed: RangeSums, stored: RangeSums): number[] {
  const ranges = Array.from({ length: rangeCount }, (_, range) => range);
  return ranges.filter((range) => !equalBytes(sumBytes(computed, range), sumBytes(stored, range)));
}

export interface MetaStagingDeps {
  readonly kv: Kv;
  readonly remove: () => Promise<void>;
  /** Makes the name of the folder durable. */
  readonly syncName: () => Promise<void>;
}

/** Receives rows in key order into a store of its own, and notes in it how far it got. */
export class MetaStaging implements StateStaging {
  readonly #group: number;
  readonly #deps: MetaStagingDeps;
  #bookmark: Bookmark;

  /** `bookmark`: what the store holds already. */
  constructor(options: { readonly group: number; readonly bookmark: Bookmark }, deps: MetaStagingDeps) {
    this.#group = options.group;
    this.#bookmark = options.bookmark;
    this.#deps = deps;
  }

  get part(): StagedPart {
    return this.#bookmark;
  }

  async put(entries: readonly KvEntry[]): Promise<void> {
    const { source, sums } = this.#bookmark;
    let { last, bytes } = this.#bookmark;
    for (const { key, value } of entries) {
      if (last !== undefined && compareBytes(key, last) <= 0) throw damaged('rows out of order');
      if (!hasTable(key)) throw damaged('a row belongs to an unknown table');
      last = key;
      bytes += key.length + value.length;
    }
    sumEntries(sums, entries);
    const next = { source, sums, last, bytes, entries: this.#bookmark.entries + entries.length };
    await this.#deps.kv.write([...entries.map((entry): KvWrite => ({ kind: 'put', ...entry })), toBookmarkWrite(next)], 'unsynced');
    this.#bookmark = next;
  }

  async seal(expected: StateProgress): Promise<void> {
    const { kv, syncName } = this.#deps;
    const wrong = differing(this.#bookmark.sums, await loadSums(kv, this.#group));
    if (wrong.length > 0) throw damaged(`hash mismatch in ${wrong.length} of the key ranges`);
    this.#checkProgress(expected);
    await kv.flush();
    await kv.close();
    // Before the log names it as the current state: a power loss could take the whole folder.
    await syncName();
  }

  leave(): Promise<void> {
    return this.#deps.kv.close();
  }

  async discard(): Promise<void> {
    await this.#deps.kv.close();
    await this.#deps.remove();
  }

  #checkProgress(expected: StateProgress): void {
    const bytes = this.#deps.kv.get(toBytes(keyHeads(this.#group)[progressTable.number] as string));
    if (bytes === undefined) throw damaged('the progress row is missing');
    try {
      const found = progressTable.decode(bytes);
      if (found.index === expected.index && found.term === expected.term && equalBytes(found.confState, expected.confState)) return;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
    throw damaged('the progress row does not match the announced log position');
  }
}

function damaged(reason: string): OffshoreError {
  return new OffshoreError('state-damaged', { reason });
}

export function behind(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
