// Index rows of small chunks that are already durable in a segment. They are written with the next index batch
// (docs/decisions/0289). After a crash, replay rebuilds them.

import { compareBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import type { KvEntry, KvRange, KvWrite } from '../kv/kv.ts';
import { keyText } from './core/chunk-key-codec.ts';
import { type ChunkRow, encodeChunkRow, rowKey } from './core/index-codec.ts';
import type { IndexChange } from './index-change.ts';

export class DeferredRows {
  /** All deferred changes, merged into one. */
  #merged: IndexChange | undefined;
  #changes = 0;
  /** The chunks of `#merged`, encoded by the first scan that needed them. */
  #entries: readonly KvEntry[] | undefined;

  /** Returns false if the change must be written now. */
  add(change: IndexChange): boolean {
    const isSmall = [...change.chunks.values()].every(
      ({ value }) => value !== undefined && value.bytes < limits.directBytesMin,
    );
    const hasOnlyChunks = change.rows > 0 && change.rows === change.chunks.size && change.cursor === undefined;
    if (!isSmall || !hasOnlyChunks || this.#changes + change.rows > limits.deferredIndexRowsMax) return false;
    this.#changes += change.rows;
    this.#entries = undefined;
    this.#merged ??= change;
    for (const [name, chunk] of change.chunks) this.#merged.chunks.set(name, chunk);
    for (const [name, slice] of change.slices) this.#merged.slices.set(name, slice);
    for (const [slot, segment] of change.segments) this.#merged.segments.set(slot, segment);
    return true;
  }

  get(key: ChunkKey): ChunkRow | undefined {
    return this.#merged?.chunks.get(keyText(key))?.value;
  }

  /** The chunks in the range, unordered. */
  within({ from, to }: KvRange): readonly KvEntry[] {
    this.#entries ??= [...(this.#merged?.chunks.values() ?? [])].flatMap(({ name, value }) =>
      value === undefined ? [] : [{ key: rowKey('chunk', name), value: encodeChunkRow(value) }],
    );
    return this.#entries.filter(
      ({ key }) =>
        (from === undefined || compareBytes(key, from) >= 0) && (to === undefined || compareBytes(key, to) < 0),
    );
  }

  writes(): readonly KvWrite[] {
    return this.#merged?.writes() ?? [];
  }
}

/** Merges both lists in key order. For duplicate keys, `newer` wins. */
export function mergeEntries(stored: readonly KvEntry[], newer: readonly KvEntry[]): readonly KvEntry[] {
  if (newer.length === 0) return stored;
  const all = [...newer, ...stored].sort((left, right) => compareBytes(left.key, right.key));
  return all.filter(({ key }, at) => at === 0 || compareBytes(key, (all[at - 1] as KvEntry).key) !== 0);
}
