// Ranges of rows in which a scan found nothing, and whose table has not changed since. To learn that a range is empty, LevelDB steps over every deleted
// row behind it, which takes milliseconds after a large tree was removed; and an idle cluster asks for nothing but what is not there.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { type Key, tableAt, tablesMax } from './core/records/key.ts';

export class EmptyScans {
  /** By number of the table: the newest entry that changed a row of it since the state was opened. */
  readonly #changedAt = new Float64Array(tablesMax);
  /** By range: the index as of which it was found empty. */
  readonly #foundAt = new Map<string, LogIndex>();
  #notedThrough: LogIndex;

  constructor(index: LogIndex) {
    this.#notedThrough = index;
  }

  /** These rows changed with the entries up to `index`. */
  note(keys: readonly Key[], index: LogIndex): void {
    for (const key of keys) this.#changedAt[key.charCodeAt(tableAt)] = index;
    this.#notedThrough = index;
  }

  /** `at`: the index of the view that would be scanned. It can be ahead of what was noted, for as long as a write takes to be answered. */
  has(table: number, range: string, at: LogIndex): boolean {
    const foundAt = this.#foundAt.get(`${table} ${range}`);
    return (
      foundAt !== undefined && foundAt <= at && at <= this.#notedThrough && (this.#changedAt[table] ?? 0) <= foundAt
    );
  }

  add(table: number, range: string, at: LogIndex): void {
    const name = `${table} ${range}`;
    // Behind all others, also when it was there already.
    this.#foundAt.delete(name);
    this.#foundAt.set(name, at);
    const [oldest] = this.#foundAt.keys();
    if (this.#foundAt.size > limits.emptyScansMax && oldest !== undefined) this.#foundAt.delete(oldest);
  }
}
