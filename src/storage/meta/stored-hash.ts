// The state hash beside the state: kept in memory, and of each touched range in the same batch as the rows that changed it.

import { assert } from '../../base/assert.ts';
import { toHex } from '../../base/bytes.ts';
import type { Kv, KvReader, KvWrite } from '../kv/kv.ts';
import type { RowChange } from './core/draft.ts';
import { keyHead, tableAt, toBytes, toScratchBytes } from './core/records/key.ts';
import { hashTable } from './core/records/records-local.ts';
import { changeRow, emptySums, isEmptySum, rangeCount, type RangeSums, setSum, sumBytes, totalBytes } from './core/state-hash.ts';
import { firstHashedTable } from './core/records/tables.ts';

export class StoredHash {
  readonly #keys: readonly Uint8Array[];
  readonly #sums: RangeSums;
  readonly #touched = new Set<number>();

  private constructor(keys: readonly Uint8Array[], sums: RangeSums) {
    this.#keys = keys;
    this.#sums = sums;
  }

  static async load(kv: Kv, group: number): Promise<StoredHash> {
    return new StoredHash(rangeKeys(group), await loadSums(kv, group));
  }

  note(change: RowChange): void {
    const key = toScratchBytes(change.key);
    assert((key[tableAt] as number) >= firstHashedTable, 'apply writes hashed tables only');
    this.#touched.add(changeRow(this.#sums, key, change));
  }

  /** All ranges added up, 32 hex digits: equal states have equal totals. */
  total(): string {
    return toHex(totalBytes(this.#sums));
  }

  /** Rows of the ranges touched since the last call. An empty range has no row, so that equal states have equal rows. */
  takeWrites(): KvWrite[] {
    const writes = [...this.#touched].map((range): KvWrite => {
      const key = this.#keys[range] as Uint8Array;
      return isEmptySum(this.#sums, range) ? { kind: 'delete', key } : { kind: 'put', key, value: sumBytes(this.#sums, range) };
    });
    this.#touched.clear();
    return writes;
  }
}

/** Sums as they are stored; a range without a row is empty. */
export async function loadSums(reader: KvReader, group: number): Promise<RangeSums> {
  const sums = emptySums();
  const values = await reader.getMany(rangeKeys(group));
  values.forEach((value, range) => {
    if (value !== undefined) setSum(sums, range, value);
  });
  return sums;
}

function rangeKeys(group: number): readonly Uint8Array[] {
  const head = keyHead(group, hashTable.number);
  return Array.from({ length: rangeCount }, (_, range) => toBytes(head + hashTable.key(range)));
}
