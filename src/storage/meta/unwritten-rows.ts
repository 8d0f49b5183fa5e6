// Rows that entries have changed and that the store does not have yet. The log holds those entries durably, so a crash
// loses nothing: they are applied again. A row that changes many times in between is written once.

import type { KvWrite } from '../kv/kv.ts';
import type { Key } from './core/key.ts';

export class UnwrittenRows {
  #waiting = new Map<Key, KvWrite>();
  /** Waiting rows that the store does not have, and will not get from a write under way. */
  #new = new Set<Key>();
  /** Handed to the store, newest first. */
  #writing: ReadonlyMap<Key, KvWrite>[] = [];

  /** Of the rows that were not handed to the store yet. */
  get count(): number {
    return this.#waiting.size;
  }

  /** `null`: the row was removed. `undefined`: the store has its newest value. */
  get(key: Key): Uint8Array | null | undefined {
    let write = this.#waiting.get(key);
    for (const rows of this.#writing) write ??= rows.get(key);
    return write === undefined ? undefined : write.kind === 'put' ? write.value : null;
  }

  /** A row that is created and removed between two writes is never written. */
  set(key: Key, write: KvWrite, row: 'new' | 'existing'): void {
    if (row === 'new' && !this.#waiting.has(key)) this.#new.add(key);
    if (write.kind === 'delete' && this.#new.delete(key)) this.#waiting.delete(key);
    else this.#waiting.set(key, write);
  }

  /** `store` must keep the order of its calls. Rows that it fails to write stay readable. */
  async writeWith(store: (writes: Iterable<KvWrite>) => Promise<void>): Promise<void> {
    const rows = this.#waiting;
    this.#waiting = new Map();
    this.#new = new Set();
    this.#writing = [rows, ...this.#writing];
    await store(rows.values());
    this.#writing = this.#writing.filter((each) => each !== rows);
  }
}
