// A write-back buffer for rows that log entries have changed but that are not in the store yet. The entries are durable
// in the log, so a crash loses nothing: they are applied again. A row that changes many times between flushes is
// written once.

import type { KvWrite } from '../kv/kv.ts';
import type { RowChange } from './core/draft.ts';
import { type Key, toBytes } from './core/records/key.ts';
import { PackedRows } from './packed-rows.ts';

export class UnwrittenRows {
  #pending = new PackedRows();
  /** Pending rows that already exist in the store, or will after a write that is in flight. */
  #stored = new Set<Key>();
  /** Batches that are being written to the store, newest first. */
  #writing: readonly PackedRows[] = [];

  /** The number of rows not yet handed to the store. */
  get count(): number {
    return this.#pending.count;
  }

  /** Returns `null` if the row was removed, and `undefined` if the store has its newest value. */
  get(key: Key): Uint8Array | null | undefined {
    let value = this.#pending.get(key);
    for (const rows of this.#writing) if (value === undefined) value = rows.get(key);
    return value;
  }

  /** A row that is created and removed between two writes is never written. */
  set({ key, before, after }: RowChange): void {
    if (before !== undefined && !this.#pending.has(key)) this.#stored.add(key);
    if (after === undefined && !this.#stored.has(key)) this.#pending.delete(key);
    else this.#pending.set(key, after ?? null);
  }

  /** `store` must preserve the order of its calls. Rows that it fails to write remain readable. */
  async writeWith(store: (writes: KvWrite[]) => Promise<void>): Promise<void> {
    const rows = this.#pending;
    this.#pending = new PackedRows();
    this.#stored = new Set();
    this.#writing = [rows, ...this.#writing];
    const writes: KvWrite[] = [];
    rows.forEach((key, value) => void writes.push(toWrite(key, value ?? undefined)));
    await store(writes);
    this.#writing = this.#writing.filter((each) => each !== rows);
  }
}

export function toWrite(key: Key, value: Uint8Array | undefined): KvWrite {
  return value === undefined ? { kind: 'delete', key: toBytes(key) } : { kind: 'put', key: toBytes(key), value };
}
