// A read-only key-value store over the blocks of a backup. Opening it takes no time, whereas loading a large state into
// LevelDB takes minutes.

import { compareBytes, emptyBytes, equalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import { decodeShape } from '../../base/shape.ts';
import { blockRowsShape } from '../../model/backup.ts';
import type { Kv, KvEntry, KvReader } from './kv.ts';

export interface BlockSource {
  /** In order. */
  readonly lastKeys: readonly Uint8Array[];
  rowsOf(position: number): Uint8Array;
}

export function blockKv({ lastKeys, rowsOf }: BlockSource): Kv {
  const cache = new LruCache<number, readonly KvEntry[]>(limits.backupCacheBytes / limits.backupBlockBytes / 4);
  const blockAt = (position: number): readonly KvEntry[] => {
    const cached = position < lastKeys.length ? cache.get(position) : [];
    const rows = cached ?? decodeShape(blockRowsShape, rowsOf(position));
    if (cached === undefined) cache.set(position, rows);
    return rows;
  };
  const positionOf = (key: Uint8Array): number => firstAtOrAfter(lastKeys, key, (each) => each);
  const rowOf = (rows: readonly KvEntry[], key: Uint8Array): number => firstAtOrAfter(rows, key, (each) => each.key);
  const get = (key: Uint8Array): Uint8Array | undefined => {
    const rows = blockAt(positionOf(key));
    const row = rows[rowOf(rows, key)];
    return row !== undefined && equalBytes(row.key, key) ? row.value : undefined;
  };
  const reader: KvReader = {
    get,
    getMany: async (keys) => keys.map(get),
    async page({ from = emptyBytes, to, order }, limit) {
      const [first, last] = [positionOf(from), to === undefined ? lastKeys.length : positionOf(to)];
      const page: KvEntry[] = [];
      for (let step = 0; step <= last - first && page.length < limit.entries; step += 1) {
        const rows = blockAt(order === 'descending' ? last - step : first + step);
        const part = rows.slice(rowOf(rows, from), to && rowOf(rows, to));
        page.push(...(order === 'descending' ? part.reverse() : part));
      }
      return page.slice(0, limit.entries);
    },
  };
  const nothing = async (): Promise<void> => undefined;
  return {
    ...reader,
    pin: () => ({ ...reader, release: nothing }),
    write: () => Promise.reject(new OffshoreError('permission-denied')),
    flush: nothing,
    close: nothing,
  };
}

function firstAtOrAfter<Item>(items: readonly Item[], key: Uint8Array, keyOf: (item: Item) => Uint8Array): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareBytes(keyOf(items[middle] as Item), key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
