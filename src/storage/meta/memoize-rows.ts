// Memoizes the row lookups of a pinned state, because facts and a node's ancestors are read repeatedly.

import type { Rows, Table } from './core/records/tables.ts';

export function memoizeRows(rows: Rows): Rows {
  const cache = new Map<string, unknown>();
  return {
    follower: rows.follower,
    get: <K, V>(table: Table<K, V>, name: K) => {
      const key = `${table.number} ${table.key(name)}`;
      if (!cache.has(key)) cache.set(key, rows.get(table, name));
      return cache.get(key) as V | undefined;
    },
  };
}
