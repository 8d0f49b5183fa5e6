// Caches row ranges that a scan found empty, until their table changes. To find that a range is empty, LevelDB steps
// over every tombstone after it, which takes milliseconds after a large tree was removed. An idle cluster scans almost
// only empty ranges.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import { type Key, tableAt, tablesMax } from './core/records/key.ts';

export class EmptyScans {
  /** By table number: the newest entry that changed one of its rows since the state was opened. */
  readonly #changedAt = new Float64Array(tablesMax);
  /** By range: the index at which it was found empty. */
  readonly #foundAt = new LruCache<string, LogIndex>(limits.emptyScansMax);
  #recordedThrough: LogIndex;

  constructor(index: LogIndex) {
    this.#recordedThrough = index;
  }

  /** Records that these rows were changed by the entries up to `index`. */
  record(keys: readonly Key[], index: LogIndex): void {
    for (const key of keys) this.#changedAt[key.charCodeAt(tableAt)] = index;
    this.#recordedThrough = index;
  }

  /**
   * `at` is the index of the view that would be scanned. It can be ahead of the recorded changes while a write is in
   * flight.
   */
  has(table: number, range: string, at: LogIndex): boolean {
    const foundAt = this.#foundAt.peek(`${table} ${range}`);
    return (
      foundAt !== undefined && foundAt <= at && at <= this.#recordedThrough && (this.#changedAt[table] ?? 0) <= foundAt
    );
  }

  add(table: number, range: string, at: LogIndex): void {
    this.#foundAt.set(`${table} ${range}`, at);
  }
}
