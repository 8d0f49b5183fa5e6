// How often rows of each table changed since this tracker opened the state. Work that depends on a few tables compares two counts and rests while
// they are equal. A count is never stored, and says nothing about another tracker.

import { bodyAt, type Key, tableAt, tablesMax } from './records/key.ts';
import { type Table, tableNumbers } from './records/tables.ts';

/** A table, or one of the rows that exist once. */
export type CountedTable = Pick<Table<never, unknown>, 'number' | 'key'>;

export class ChangeCounts {
  /** By number of the table; rows that exist once count for themselves, behind the tables. */
  readonly #counts = new Float64Array(tablesMax + 256);

  note(key: Key): void {
    const table = key.charCodeAt(tableAt);
    const place = table === tableNumbers.facts ? tablesMax + key.charCodeAt(bodyAt) : table;
    this.#counts[place] = (this.#counts[place] ?? 0) + 1;
  }

  /** It grows whenever a row of one of the tables changes. */
  of(tables: readonly CountedTable[]): number {
    return tables.reduce((sum, table) => sum + (this.#counts[placeOf(table)] ?? 0), 0);
  }
}

function placeOf({ number, key }: CountedTable): number {
  // The name of a row that exists once says nothing: its key is always the same.
  return number === tableNumbers.facts ? tablesMax + key('only' as never).charCodeAt(0) : number;
}
