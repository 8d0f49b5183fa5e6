// The index of a store: which chunk is where, what the feed said about it, and the tallies of the inventory. It is derived
// data: it never holds what the segments and the feed could not give again. Only the writer's turn may commit.

import type { OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkKey, Sha256 } from '../../model/chunk.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import { digestTerm, type InventoryDigest } from '../../model/inventory-digest.ts';
import type { Kv, KvDurability, KvRange, KvReader } from '../kv/kv.ts';
import { tellingDamage } from '../kv/telling-damage.ts';
import { keyText } from './core/chunk-key-codec.ts';
import {
  chunkKeyOf, completeKey, cursorKey, decodeChunkRow, decodeNumber, decodeQuarantineRow, decodeSegmentRow, decodeSlice, encodeNumber, familyRange, hashedSinceKey,
  keyAfter, quarantineKey, quarantineKeyOfSince, rowKey, sliceOfKey, slicesRange, slotOf, type ChunkRow, type QuarantineRow, type SegmentRow,
} from './core/index-codec.ts';
import { type SlicePlace, sliceRefOf, SliceTable } from './core/inventory.ts';
import type { Mark } from './core/mark.ts';
import { WantedTable } from './core/wanted-table.ts';
import { sameLocation, type Location } from './core/record-format.ts';
import { DeferredRows, mergeEntries } from './deferred-rows.ts';
import { IndexChange } from './index-change.ts';

export interface HeldChunk {
  readonly key: ChunkKey;
  readonly row: ChunkRow;
}

/** What a change is known to look at; other rows are read when it does. */
export interface RowsToRead {
  readonly chunks?: readonly ChunkKey[];
  readonly wanted?: readonly ChunkKey[];
}

export class ChunkIndex {
  readonly slices = new SliceTable();
  readonly wanted = new WantedTable();
  readonly segments = new Map<number, SegmentRow>();
  /** Resolves when a read meets a row that is not what was written. Then other rows may be missing as well. */
  readonly damaged: Promise<OffshoreError>;
  /** Chunks found damaged whose removal is not committed yet; for good once the store is closed for writes. */
  readonly #lost = new Map<string, HeldChunk>();
  readonly #kv: Kv;
  /** Of `#kv`. */
  readonly #reader: KvReader;
  readonly #salt: Uint8Array;
  readonly #sha256: Sha256;
  #deferred = new DeferredRows();
  #cursor = 0 as LogIndex;
  /** Of the one on disk. */
  #isCursorAhead = false;
  #quarantined = 0;
  #version = 0;
  #hashedSinceMs = 0;

  private constructor(kv: Kv, deps: { readonly salt: Uint8Array; readonly sha256: Sha256 }) {
    let tell = (_: OffshoreError): void => undefined;
    this.damaged = new Promise((resolve) => { tell = resolve; });
    this.#kv = kv;
    this.#reader = tellingDamage(kv, tell);
    this.#salt = deps.salt;
    this.#sha256 = deps.sha256;
  }

  static async open(kv: Kv, deps: { readonly salt: Uint8Array; readonly sha256: Sha256 }): Promise<ChunkIndex> {
    const index = new ChunkIndex(kv, deps);
    const cursor = kv.get(cursorKey);
    if (cursor !== undefined) index.#cursor = decodeNumber(cursor) as LogIndex;
    const hashedSince = kv.get(hashedSinceKey);
    if (hashedSince !== undefined) index.#hashedSinceMs = decodeNumber(hashedSince);
    for await (const { key, value } of index.#rows(familyRange('slice'))) index.slices.set(sliceOfKey(key), decodeSlice(value));
    for await (const { key, value } of index.#rows(familyRange('segment'))) index.segments.set(slotOf(key), decodeSegmentRow(value));
    index.#quarantined = await index.#count(familyRange('since'));
    for await (const { key, value } of index.#rows(familyRange('wanted'))) index.wanted.change(chunkKeyOf(key), { before: undefined, after: decodeNumber(value) });
    return index;
  }

  /** Grows with every change. */
  get version(): number {
    return this.#version;
  }

  get cursor(): LogIndex {
    return this.#cursor;
  }

  /** False for an index that was never filled, or not to the end. */
  get complete(): boolean {
    return this.#reader.get(completeKey) !== undefined;
  }

  /** Says durably that the index contains everything there is. */
  async declareComplete(): Promise<void> {
    await this.#kv.write([{ kind: 'put', key: completeKey, value: encodeNumber(indexFormat) }], 'unsynced');
    await this.#kv.flush();
  }

  /**
   * The first release stored relayed copies on checksums alone. What an index has when a program that hashes everything opens it for the first
   * time counts as never verified. A time in the future came from a wrong clock.
   */
  async beginHashing(wallMs: number): Promise<void> {
    const since = this.#reader.get(hashedSinceKey);
    if (since !== undefined && decodeNumber(since) <= wallMs) return;
    await this.#kv.write([{ kind: 'put', key: hashedSinceKey, value: encodeNumber(wallMs) }], 'unsynced');
    this.#hashedSinceMs = wallMs;
  }

  /** The row of a chunk that counts as held. */
  get(key: ChunkKey): ChunkRow | undefined {
    return this.#unlessLost(key, this.#row(key));
  }

  async getMany(keys: readonly ChunkKey[]): Promise<readonly (ChunkRow | undefined)[]> {
    const deferred = keys.map((key) => this.#deferred.get(key));
    const values = await this.#reader.getMany(keys.map((key) => rowKey('chunk', key)));
    return keys.map((key, i) => this.#unlessLost(key, deferred[i] ?? this.#rowOf(values[i])));
  }

  isLost(key: ChunkKey, row: ChunkRow): boolean {
    const lost = this.#lost.get(keyText(key));
    return lost !== undefined && sameLocation(lost.row.at, row.at);
  }

  /** Makes a damaged chunk count as missing at once, before (and even without) its removal being written. */
  forget(chunk: HeldChunk): void {
    this.#version += 1;
    this.#lost.set(keyText(chunk.key), chunk);
  }

  lost(): Iterable<HeldChunk> {
    return this.#lost.values();
  }

  /** What the chunk adds to a digest. */
  term(key: ChunkKey): InventoryDigest {
    return digestTerm({ ...key, salt: this.#salt }, this.#sha256);
  }

  /** A change whose rows for `read` are there already, read off the event loop. */
  async begin(read: RowsToRead = {}): Promise<IndexChange> {
    const chunks = await this.#readMany('chunk', read.chunks ?? [], (value) => this.#rowOf(value));
    const wanted = await this.#readMany('wanted', this.wanted.isEmpty ? [] : read.wanted ?? [], numberOf);
    return new IndexChange({
      chunk: (key) => this.#deferred.get(key) ?? readOnce(chunks, key, () => this.#row(key)),
      wanted: (key) => (this.wanted.isEmpty ? undefined : readOnce(wanted, key, () => numberOf(this.#reader.get(rowKey('wanted', key))))),
      slice: (ref) => this.slices.get(ref),
      segment: (slot) => this.segments.get(slot),
      term: (key) => this.term(key),
    });
  }

  /** `replayable`: the change follows from durable records, so its rows may stay in memory until the next batch. */
  async commit(change: IndexChange, durability: KvDurability | 'replayable'): Promise<void> {
    const isDeferred = durability === 'replayable' && this.#deferred.add(change);
    const writes = isDeferred ? [] : [...this.#deferred.writes(), ...change.writes()];
    if (writes.length > 0) {
      await this.#kv.write(writes, durability === 'synced' ? 'synced' : 'unsynced');
      this.#deferred = new DeferredRows();
    }
    for (const { name, value } of change.slices.values()) if (value !== undefined) this.slices.set(name, value);
    for (const { name, before, value } of change.wanted.values()) this.wanted.change(name, { before, after: value });
    for (const [slot, row] of change.segments) {
      if (row === undefined) this.segments.delete(slot);
      else this.segments.set(slot, row);
    }
    for (const [text, { value }] of change.chunks) {
      const lost = this.#lost.get(text);
      if (lost !== undefined && (value === undefined || !sameLocation(value.at, lost.row.at))) this.#lost.delete(text);
    }
    this.#cursor = change.cursor ?? this.#cursor;
    if (change.cursor !== undefined) this.#isCursorAhead = false;
    this.#quarantined += change.quarantined;
    if (isDeferred || writes.length > 0) this.#version += 1;
  }

  /** Moves the cursor in memory only, so that an idle disk stays idle. Losing it costs one look at entries that have nothing for this seeder. */
  skipTo(cursor: LogIndex): void {
    this.#cursor = cursor;
    this.#isCursorAhead = true;
    this.#version += 1;
  }

  /** One page of held chunks of the range, in order of key. */
  async heldPage(range: KvRange, after: ChunkKey | undefined, entries: number): Promise<readonly HeldChunk[]> {
    const from = after === undefined ? range.from : keyAfter(rowKey('chunk', after));
    const rest = { ...range, ...(from === undefined ? {} : { from }) };
    const deferred = this.#deferred.within(rest);
    const page = mergeEntries(await this.#reader.page(rest, { entries }), deferred).slice(0, entries);
    return page.map(({ key, value }) => ({ key: chunkKeyOf(key), row: this.#decode(value) }));
  }

  /** The same for all chunks with this mark: reads only slices that have some. */
  async markedPage(mark: Mark['kind'], after: ChunkKey | undefined, entries: number): Promise<readonly HeldChunk[]> {
    const found: HeldChunk[] = [];
    let place: SlicePlace = after === undefined ? { classCode: 0 as ClassCode, slice: 0 } : sliceRefOf(after);
    let last = after;
    while (found.length < entries) {
      const run = this.slices.nextRun(mark, place);
      if (run === undefined) break;
      const goesOn = run.classCode === place.classCode && run.first === place.slice;
      const page = await this.heldPage(slicesRange('chunk', run), goesOn ? last : undefined, entries);
      found.push(...page.filter(({ row }) => row.mark.kind === mark));
      last = page.length < entries ? undefined : page.at(-1)?.key;
      place = last === undefined ? { classCode: run.classCode, slice: run.end } : sliceRefOf(last);
    }
    return found.slice(0, entries);
  }

  async wantedPage(range: KvRange, after: ChunkKey | undefined, entries: number): Promise<readonly (ChunkKey & { readonly bytes: number })[]> {
    const from = after === undefined ? range.from : keyAfter(rowKey('wanted', after));
    const page = await this.#reader.page({ ...range, ...(from === undefined ? {} : { from }) }, { entries });
    return page.map(({ key, value }) => ({ ...chunkKeyOf(key), bytes: decodeNumber(value) }));
  }

  get quarantinedChunks(): number {
    return this.#quarantined;
  }

  /** The chunks quarantined longest. */
  async oldestQuarantined(entries: number): Promise<readonly QuarantineRow[]> {
    const page = await this.#reader.page(familyRange('since'), { entries });
    const values = await this.#reader.getMany(page.map(({ key }) => quarantineKeyOfSince(key)));
    return values.flatMap((value) => (value === undefined ? [] : [decodeQuarantineRow(value)]));
  }

  async quarantinePage(after: Location | undefined, entries: number): Promise<readonly QuarantineRow[]> {
    const range = familyRange('quarantine');
    const from = after === undefined ? range.from : keyAfter(quarantineKey(after));
    return (await this.#reader.page({ ...range, from }, { entries })).map(({ value }) => decodeQuarantineRow(value));
  }

  flush(): Promise<void> {
    return this.#kv.flush();
  }

  /** Writes the rows and the cursor that are only in memory. Only in the writer's turn. */
  async save(): Promise<void> {
    const change = await this.begin();
    if (this.#isCursorAhead) change.setCursor(this.#cursor);
    await this.commit(change, 'unsynced');
  }

  close(): Promise<void> {
    return this.#kv.close();
  }

  #row(key: ChunkKey): ChunkRow | undefined {
    return this.#deferred.get(key) ?? this.#rowOf(this.#reader.get(rowKey('chunk', key)));
  }

  #rowOf(value: Uint8Array | undefined): ChunkRow | undefined {
    return value === undefined ? undefined : this.#decode(value);
  }

  #decode(value: Uint8Array): ChunkRow {
    const row = decodeChunkRow(value);
    return row.verifiedMs > 0 && row.verifiedMs < this.#hashedSinceMs ? { ...row, verifiedMs: 0, checksummedMs: row.verifiedMs } : row;
  }

  #unlessLost(key: ChunkKey, row: ChunkRow | undefined): ChunkRow | undefined {
    return row !== undefined && this.isLost(key, row) ? undefined : row;
  }

  async #readMany<Value>(family: 'chunk' | 'wanted', keys: readonly ChunkKey[], decode: (value: Uint8Array | undefined) => Value | undefined): Promise<Map<string, Value | undefined>> {
    // A single row is read when it is needed: a round trip to another thread would take longer.
    if (keys.length <= 1) return new Map();
    const values = await this.#reader.getMany(keys.map((key) => rowKey(family, key)));
    return new Map(keys.map((key, i) => [keyText(key), decode(values[i])]));
  }

  async #count(range: { readonly from: Uint8Array; readonly to: Uint8Array }): Promise<number> {
    let count = 0;
    for (let { from } = range; ;) {
      const page = await this.#reader.page({ from, to: range.to }, { entries: limits.indexBatchRows });
      const last = page.at(-1);
      count += page.length;
      if (last === undefined || page.length < limits.indexBatchRows) return count;
      from = keyAfter(last.key);
    }
  }

  async *#rows(range: { readonly from: Uint8Array; readonly to: Uint8Array }): AsyncGenerator<{ readonly key: Uint8Array; readonly value: Uint8Array }> {
    let from = range.from;
    for (;;) {
      const page = await this.#reader.page({ from, to: range.to }, { entries: limits.indexBatchRows });
      yield* page;
      const last = page.at(-1);
      if (last === undefined || page.length < limits.indexBatchRows) return;
      from = keyAfter(last.key);
    }
  }
}

const indexFormat = 1;

function readOnce<Value>(known: Map<string, Value | undefined>, key: ChunkKey, read: () => Value | undefined): Value | undefined {
  const text = keyText(key);
  if (!known.has(text)) known.set(text, read());
  return known.get(text);
}

function numberOf(value: Uint8Array | undefined): number | undefined {
  return value === undefined ? undefined : decodeNumber(value);
}
