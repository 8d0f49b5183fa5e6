// Counts row changes per table since this tracker opened the state. Work that depends on a few tables compares two
// counts, and stays idle while they are equal. Counts are never stored, and are not comparable between trackers.

import { bodyAt, type Key, tableAt, tablesMax } from './records/key.ts';
import { type Table, tableNumbers } from './records/tables.ts';

/** A table, or a singleton row. */
export type CountedTable = Pick<Table<never, unknown>, 'number' | 'key'>;

export class ChangeCounts {
  /** Indexed by table number. Singleton rows have their own counters, after the tables. */
  readonly #counts = new Float64Array(tablesMax + 256);

  record(key: Key): void {
    const table = key.charCodeAt(tableAt);
    const slot = table === tableNumbers.facts ? tablesMax + key.charCodeAt(bodyAt) : table;
    this.#counts[slot] = (this.#counts[slot] ?? 0) + 1;
  }

  /** Returns a number that grows whenever a row in one of the tables changes. */
  of(tables: readonly CountedTable[]): number {
    return tables.reduce((sum, table) => sum + (this.#counts[slotOf(table)] ?? 0), 0);
  }
}

function slotOf({ number, key }: CountedTable): number {
  // A singleton row's key does not depend on the name.
  return number === tableNumbers.facts ? tablesMax + key('only' as never).charCodeAt(0) : number;
}
