// In-memory rows whose values are packed into one array, so that the garbage collector only has to trace the keys.
// Bytes are never overwritten: a replaced value occupies its space until all rows are dropped.

import { getU32, putU32 } from '../../base/codec.ts';
import { type Key, tableAt, tablesMax } from './core/records/key.ts';

const noRow = -1;
/** Each value is prefixed with its length. */
const lengthBytes = 4;
const initialBytes = 4096;

export class PackedRows {
  #memory = new Uint8Array(0);
  #end = 0;
  /**
   * One map per table, because a lookup in a large map causes several CPU cache misses, and most tables have few rows
   * here.
   */
  readonly #offsets = new Array<Map<Key, number> | undefined>(tablesMax).fill(undefined);

  get count(): number {
    return this.#offsets.reduce((sum, offsets) => sum + (offsets?.size ?? 0), 0);
  }

  has(key: Key): boolean {
    return this.#offsets[key.charCodeAt(tableAt)]?.has(key) === true;
  }

  /** Returns `null` if the row is known not to exist, and `undefined` if it is unknown here. */
  get(key: Key): Uint8Array | null | undefined {
    const at = this.#offsets[key.charCodeAt(tableAt)]?.get(key);
    return at === undefined ? undefined : this.#valueAt(at);
  }

  /** Copies the value. */
  set(key: Key, value: Uint8Array | null): void {
    const table = key.charCodeAt(tableAt);
    const offsets = this.#offsets[table] ?? new Map<Key, number>();
    this.#offsets[table] = offsets;
    offsets.set(key, value === null ? noRow : this.#append(value));
  }

  delete(key: Key): void {
    this.#offsets[key.charCodeAt(tableAt)]?.delete(key);
  }

  forEach(visit: (key: Key, value: Uint8Array | null) => void): void {
    for (const offsets of this.#offsets) offsets?.forEach((at, key) => void visit(key, this.#valueAt(at)));
  }

  #valueAt(at: number): Uint8Array | null {
    const memory = this.#memory;
    return at === noRow ? null : memory.subarray(at + lengthBytes, at + lengthBytes + getU32(memory, at));
  }

  #append(value: Uint8Array): number {
    const at = this.#end;
    this.#end += lengthBytes + value.length;
    if (this.#end > this.#memory.length) {
      const larger = new Uint8Array(Math.max(initialBytes, 2 * this.#end));
      larger.set(this.#memory);
      this.#memory = larger;
    }
    putU32(this.#memory, at, value.length);
    this.#memory.set(value, at + lengthBytes);
    return at;
  }
}
