// Rows of a pinned state, each looked up once: facts, and the directories above a node, are asked for again and again.

import type { Rows, Table } from './core/records/tables.ts';

export function once(rows: Rows): Rows {
  const known = new Map<string, unknown>();
  return {
    follower: rows.follower,
    get: <K, V>(table: Table<K, V>, name: K) => {
      const key = `${table.number} ${table.key(name)}`;
      if (!known.has(key)) known.set(key, rows.get(table, name));
      return known.get(key) as V | undefined;
    },
  };
}
