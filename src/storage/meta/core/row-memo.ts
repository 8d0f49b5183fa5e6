// Memoizes row lookups by row name. Building and hashing a key would cost more than the rest of most reads, and one
// operation reads the same directories a dozen times.

import type { DirentName } from './records/records-names.ts';
import { type Table, tableNumbers } from './records/tables.ts';

export class RowMemo<Found> {
  /** Indexed by table number. */
  #tables: (Map<unknown, Found> | undefined)[] = [];
  readonly #directories = new Map<number, Map<unknown, Found>>();

  /** Calls `find` with the body of the key, once for each row. */
  get<K, V>(table: Table<K, V>, name: K, find: (table: Table<K, V>, body: string) => Found): Found {
    const isDirent = table.number === tableNumbers.dirent;
    const isPlain = isDirent || (typeof name !== 'object' && table.number !== tableNumbers.facts);
    const id = isDirent ? (name as DirentName).name : isPlain ? name : table.key(name);
    const rows = isDirent ? this.#directory((name as DirentName).parent) : this.#table(table.number);
    const cached = rows.get(id);
    if (cached !== undefined) return cached;
    const found = find(table, isPlain ? table.key(name) : (id as string));
    rows.set(id, found);
    return found;
  }

  clear(): void {
    this.#tables = [];
    this.#directories.clear();
  }

  #table(number: number): Map<unknown, Found> {
    this.#tables[number] ??= new Map();
    return this.#tables[number];
  }

  #directory(parent: number): Map<unknown, Found> {
    const cached = this.#directories.get(parent);
    if (cached !== undefined) return cached;
    const names = new Map<unknown, Found>();
    this.#directories.set(parent, names);
    return names;
  }
}
