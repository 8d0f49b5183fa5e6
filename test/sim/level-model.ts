// What LevelDB does to a folder, good and bad (src/storage/kv/DESIGN.md): batches are atomic, but durability is no prefix (L3), and after a failed
// append everything "succeeds" and is gone after a restart (L1). The production write queue in front of it must make that harmless.

import { assert } from '../../src/base/assert.ts';
import type { Rng } from '../../src/base/rng.ts';
import { mapAscending, mapDelete, mapDescending, mapGet, mapPut, type OrderedMap } from '../doubles/storage/ordered-map.ts';
import type { KvDurability, KvEntry, KvPageLimit, KvRange, KvWrite } from '../../src/storage/kv/kv.ts';

interface LooseBatch {
  readonly writes: readonly KvWrite[];
  readonly durability: KvDurability;
}

export class LevelModel {
  /** In tables: survives everything but damage. */
  #tables: OrderedMap;
  #seen: OrderedMap;
  /** In the write-ahead log since the last flush, in order. */
  #log: LooseBatch[] = [];
  #logState: 'sound' | 'broken' = 'sound';

  /** What programs read now. Immutable: a reader may keep it. */
  get contents(): OrderedMap {
    return this.#seen;
  }

  write(writes: readonly KvWrite[], durability: KvDurability): void {
    this.#seen = applyWrites(this.#seen, writes);
    // Behind a broken record nothing of the log can be read again.
    if (this.#logState === 'broken') return;
    if (durability === 'synced' && this.#log.length === 0) this.#tables = this.#seen;
    else this.#log.push({ writes, durability });
  }

  /** The append failed half way: the caller is told, later callers are not. */
  breakLog(): void {
    this.#logState = 'broken';
  }

  flush(): void {
    this.#tables = this.#seen;
    this.#log = [];
    this.#logState = 'sound';
  }

  /** The process ended and the machine did not: what the log could hold is there. */
  restart(): void {
    this.#recover(() => true);
  }

  /** The power went: each unsynced batch is there or not, whatever came after it. */
  crash(rng: Rng): void {
    this.#recover((batch) => batch.durability === 'synced' || rng() < 0.5);
  }

  /** Flips one bit of a stored value; false when there is none. */
  flipBit(rng: Rng, range: KvRange): boolean {
    const entries = [...mapAscending(this.#seen, range)].filter((entry) => entry.value.length > 0);
    const entry = entries[Math.floor(rng() * entries.length)];
    if (entry === undefined) return false;
    const value = new Uint8Array(entry.value);
    const at = Math.floor(rng() * value.length);
    value[at] = (value[at] as number) ^ (1 << Math.floor(rng() * 8));
    this.#seen = this.#tables = mapPut(this.#seen, entry.key, value);
    this.#log = [];
    return true;
  }

  #recover(keep: (batch: LooseBatch) => boolean): void {
    this.#tables = this.#log.filter(keep).reduce((map, { writes }) => applyWrites(map, writes), this.#tables);
    this.#seen = this.#tables;
    this.#log = [];
    this.#logState = 'sound';
  }
}

export function readPage(map: OrderedMap, range: KvRange, limit: KvPageLimit): readonly KvEntry[] {
  assert(limit.entries > 0 && (limit.bytes ?? 1) > 0, 'a page has room for an entry');
  const entries: KvEntry[] = [];
  let bytes = 0;
  for (const { key, value } of range.order === 'descending' ? mapDescending(map, range) : mapAscending(map, range)) {
    entries.push({ key, value });
    bytes += key.length + value.length;
    if (entries.length >= limit.entries || bytes >= (limit.bytes ?? Infinity)) break;
  }
  return entries;
}

export function readOne(map: OrderedMap, key: Uint8Array): Uint8Array | undefined {
  return mapGet(map, key);
}

function applyWrites(map: OrderedMap, writes: readonly KvWrite[]): OrderedMap {
  return writes.reduce<OrderedMap>((changed, write) => (write.kind === 'put' ? mapPut(changed, write.key, write.value) : mapDelete(changed, write.key)), map);
}
