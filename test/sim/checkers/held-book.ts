// What one seeder would still hold after a power loss now: the records of its segments, read as they become durable. It knows nothing of
// the seeder's index or memory, so that both can be judged by it.

import { mustExist } from '../../../src/base/assert.ts';
import { equalBytes } from '../../../src/base/bytes.ts';
import type { LogIndex } from '../../../src/base/ids.ts';
import { randomInt, type Rng } from '../../../src/base/rng.ts';
import type { ChunkKey } from '../../../src/model/chunk.ts';
import { decodeHeader, decodeMeta, headerBytes, type Location, locationText, type PlacedChunk, type PutRecord, recordAlign, recordBytes, type RecordHeader, sameLocation, type SegmentRecord } from '../../../src/storage/chunks/core/record-format.ts';
import { slotOfName } from '../../../src/storage/chunks/segment-pool.ts';
import { blocksMatch } from '../../../src/storage/chunks/segment-reader.ts';
import type { FileWatch } from '../slow-files.ts';

/** A chunk that left the segments, or never will be found there again. */
export interface Departure {
  readonly key: ChunkKey;
  /** The latest that was durable. */
  readonly stamp: LogIndex;
  readonly how: { readonly kind: 'quarantined'; readonly decidedAt: LogIndex } | { readonly kind: 'dropped' } | { readonly kind: 'overwritten' };
  /** Its bytes were damaged before. */
  readonly state: 'sound' | 'damaged';
}

/** A byte of a segment, and the chunk that it belongs to. */
export interface DamagedPlace {
  readonly slot: number;
  readonly offset: number;
  readonly key: ChunkKey;
}

interface Held {
  readonly key: ChunkKey;
  readonly at: Location;
  /** Where its last byte ends; padding up to the next record follows, in which no bit matters. */
  readonly end: number;
  readonly stamp: LogIndex;
  readonly keyId: string | undefined;
  readonly state: 'sound' | 'damaged';
}

interface Unsynced {
  readonly record: SegmentRecord;
  readonly at: Location;
  readonly end: number;
  /** With its padding. */
  readonly bytes: Uint8Array;
}

export class HeldBook implements FileWatch {
  readonly #tag: Uint8Array;
  readonly #departed: (departure: Departure) => void;
  readonly #held = new Map<string, Held>();
  /** Deleted, and their bytes still there: an index made anew may find them again. */
  readonly #remains = new Map<string, Held>();
  readonly #stamps = new Map<string, LogIndex>();
  readonly #unsynced = new Map<string, Unsynced[]>();
  /** Locations of records that were durable before: written once more they say nothing new. */
  readonly #known = new Set<string>();
  /** The first write of each encoded body. Its checksums cannot be compared without the key. */
  readonly #encoded = new Map<string, Uint8Array>();

  constructor(tag: Uint8Array, deps: { readonly departed: (departure: Departure) => void }) {
    this.#tag = tag;
    this.#departed = deps.departed;
  }

  keys(): readonly ChunkKey[] {
    return [...this.#held.values()].map(({ key }) => key);
  }

  /** The disk keys of all intact records, deleted ones included; undefined for a record in clear. */
  keyIds(): ReadonlySet<string | undefined> {
    return new Set([...this.#held.values(), ...this.#remains.values()].filter(({ state }) => state === 'sound').map(({ keyId }) => keyId));
  }

  /** Whether a power loss now would leave the chunk, and its bytes are what they were. */
  holds(key: ChunkKey): boolean {
    return this.#held.get(heldName(key))?.state === 'sound';
  }

  /** The latest stamp with which the chunk was ever durable here. It may have been deleted since: an answer can be under way for long. */
  stampOf(key: ChunkKey): LogIndex | undefined {
    return this.#stamps.get(heldName(key));
  }

  wrote(path: string, offset: number, bytes: Uint8Array): void {
    const slot = slotOf(path);
    if (slot === undefined) return;
    const unsynced = this.#unsynced.get(path) ?? [];
    this.#unsynced.set(path, unsynced);
    for (let at = 0; at + headerBytes <= bytes.length;) {
      const header = decodeHeader(bytes.subarray(at), { slot, offset: offset + at, tag: this.#tag });
      const record = header === undefined ? undefined : decodeMeta(header, bytes.subarray(at + headerBytes, at + headerBytes + header.metaBytes));
      if (header === undefined || record === undefined) {
        at += recordAlign;
        continue;
      }
      const next = at + recordBytes(header);
      const bodyAt = at + headerBytes + header.metaBytes;
      const end = bodyAt + header.bodyBytes;
      if (record.kind !== 'put' || this.#isIntact(header, record, bytes.subarray(bodyAt, end))) {
        unsynced.push({ record, at: header.at, end: offset + end, bytes: bytes.slice(at, next) });
      }
      at = next;
    }
  }

  synced(path: string): void {
    const records = this.#unsynced.get(path) ?? [];
    this.#unsynced.delete(path);
    for (const each of records) this.#apply(each);
  }

  failed(path: string): void {
    this.#unsynced.delete(path);
  }

  removed(path: string): void {
    this.failed(path);
    const slot = slotOf(path);
    if (slot !== undefined) this.#overwrite(({ at }) => at.slot === slot);
  }

  crashed(read: (path: string, offset: number, length: number) => Uint8Array): void {
    const all = [...this.#unsynced];
    this.#unsynced.clear();
    for (const [path, records] of all) {
      for (const each of records) if (equalBytes(read(path, each.at.offset, each.bytes.length), each.bytes)) this.#apply(each);
    }
  }

  /** Somewhere in the record of a chunk; undefined while there is none. */
  drawPlace(rng: Rng): DamagedPlace | undefined {
    const all = [...this.#held.values()];
    const held = all[Math.floor(rng() * all.length)];
    if (held === undefined) return undefined;
    return { slot: held.at.slot, offset: randomInt(rng, held.at.offset, held.end - 1), key: held.key };
  }

  /** A bit there is not what was written. */
  damaged({ key }: DamagedPlace): void {
    const held = this.#held.get(heldName(key));
    if (held !== undefined) this.#held.set(heldName(key), { ...held, state: 'damaged' });
  }

  #isIntact({ at, metaCrc }: RecordHeader, record: PutRecord, body: Uint8Array): boolean {
    if (record.encoding === undefined) return blocksMatch(body, record.blockCrcs);
    const name = `${locationText(at)} ${metaCrc}`;
    const first = this.#encoded.get(name) ?? new Uint8Array(body);
    this.#encoded.set(name, first);
    return Buffer.compare(first, body) === 0;
  }

  #apply({ record, at, end }: Unsynced): void {
    if (this.#known.has(locationText(at))) return;
    this.#known.add(locationText(at));
    // Of a last record that was damaged an index made anew knows nothing, and the next one takes its place.
    this.#overwrite((old) => old.at.slot === at.slot && old.at.generation < at.generation && (record.kind === 'begin' || (old.at.offset < end && old.end > at.offset)));
    switch (record.kind) {
      case 'begin': return undefined;
      case 'put': {
        const name = heldName(record.key);
        const stamp = Math.max(record.stamp, this.#held.get(name)?.stamp ?? 0) as LogIndex;
        return this.#hold(name, { key: record.key, at, end, stamp, state: 'sound', keyId: record.encoding?.cipher?.keyId });
      }
      case 'stamp':
        for (const { key, stamp } of record.stamps) this.#stamp(heldName(key), stamp);
        return;
      case 'quarantine': return this.#depart(record.chunks, { kind: 'quarantined', decidedAt: record.decidedAt });
      case 'drop': return this.#depart(record.chunks, { kind: 'dropped' });
      default: return record satisfies never;
    }
  }

  #stamp(name: string, stamp: LogIndex): void {
    const held = this.#held.get(name) ?? this.#remains.get(name);
    if (held !== undefined) this.#hold(name, { ...held, stamp: Math.max(held.stamp, stamp) as LogIndex });
  }

  #hold(name: string, held: Held): void {
    this.#held.set(name, held);
    this.#remains.delete(name);
    this.#stamps.set(name, Math.max(held.stamp, this.#stamps.get(name) ?? 0) as LogIndex);
  }

  #depart(chunks: readonly PlacedChunk[], how: Departure['how']): void {
    for (const { key, at } of chunks) {
      const held = this.#held.get(heldName(key));
      if (held === undefined || !sameLocation(held.at, at)) continue;
      this.#held.delete(heldName(key));
      if (how.kind === 'quarantined') this.#remains.set(heldName(key), held);
      this.#departed({ key, stamp: held.stamp, how, state: held.state });
    }
  }

  /** What lay there before is gone; nothing that is held should have. */
  #overwrite(isGone: (held: Held) => boolean): void {
    for (const [name, held] of [...this.#remains]) if (isGone(held)) this.#remains.delete(name);
    this.#depart([...this.#held.values()].filter(isGone).map(({ key, at }) => ({ key, at })), { kind: 'overwritten' });
  }
}

export function heldName({ classCode, chunk, shard }: ChunkKey): string {
  return `${classCode}/${chunk}/${shard}`;
}

function slotOf(path: string): number | undefined {
  return slotOfName(mustExist(path.split('/').at(-1), 'a path has a last part'));
}
