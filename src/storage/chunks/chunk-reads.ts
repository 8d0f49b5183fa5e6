// Reading chunks, and what follows from it: an intact one was verified, a damaged one is missing from that moment on.
// It hands out nothing that fails its checksum, and tells damage from a chunk that compaction moved while it was read.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkKey, Sha256 } from '../../model/chunk.ts';
import type { ChunkIndex, HeldChunk } from './chunk-index.ts';
import { isNamed } from './chunk-name.ts';
import { dropTask, noteVerified, type Verified } from './chunk-tasks.ts';
import { keyText } from './core/chunk-key-codec.ts';
import { sameLocation } from './core/record-format.ts';
import type { SegmentReader } from './segment-reader.ts';
import type { SegmentWriter } from './segment-writer.ts';

export interface ChunkReadsDeps {
  readonly index: ChunkIndex;
  readonly reader: SegmentReader;
  readonly writer: SegmentWriter;
  readonly clock: Clock;
  readonly sha256: Sha256;
}

export class ChunkReads {
  readonly #deps: ChunkReadsDeps;
  /** Whole reads that found a chunk intact; written with the next upkeep. */
  readonly #notes = new Map<string, Verified>();
  #rows = { version: -1, byKey: new Map<string, HeldChunk['row'] | undefined>() };

  constructor(deps: ChunkReadsDeps) {
    this.#deps = deps;
  }

  async read(key: ChunkKey, range: { readonly start: number; readonly end: number } | undefined): Promise<Uint8Array> {
    const { index, reader } = this.#deps;
    for (let attempt = 0; attempt < limits.readMovesMax; attempt += 1) {
      const row = index.get(key);
      if (row === undefined) throw new OffshoreError('chunk-missing', { chunk: key.chunk });
      const { start, end } = range ?? { start: 0, end: row.bytes };
      if (start < 0 || start > end || end > row.bytes) throw new OffshoreError('bad-request', { chunk: key.chunk, start, end });
      const body = await reader.body(row, { start, end });
      if (body !== undefined) {
        // Checksums only say that the bytes are still those that were stored; whether these were the chunk was seen when they were hashed.
        if (end - start === row.bytes && row.verifiedMs > 0) this.#note({ key, row });
        return body;
      }
      // Compaction may have moved it and recycled the segment while it was read.
      const now = index.get(key);
      if (now === undefined || sameLocation(now.at, row.at)) return this.#reportCorrupt({ key, row });
    }
    throw new OffshoreError('overloaded', { chunk: key.chunk });
  }

  async readPages(key: ChunkKey, range: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    const { reader } = this.#deps;
    const row = this.#cachedRow(key);
    if (row === undefined || row.verifiedMs === 0 || range.end > row.bytes) return undefined;
    const blocks = await (reader.bodyNow(row, range) ?? reader.body(row, range, 'mostly-once'));
    // Decrypted pages are already a copy.
    if (blocks === undefined || !chunkBuffers.isCheckedOut(blocks)) return blocks;
    const pages = Buffer.from(blocks);
    chunkBuffers.release(blocks);
    return pages;
  }

  #cachedRow(key: ChunkKey): HeldChunk['row'] | undefined {
    const { index } = this.#deps;
    if (this.#rows.version !== index.version || this.#rows.byKey.size >= limits.pageRowsMax) this.#rows = { version: index.version, byKey: new Map() };
    const text = keyText(key);
    const row = this.#rows.byKey.get(text) ?? index.get(key);
    this.#rows.byKey.set(text, row);
    return row;
  }

  async readUnchecked(key: ChunkKey, { start, end }: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    const { index, reader } = this.#deps;
    const row = index.get(key);
    if (row === undefined || end > row.bytes) return undefined;
    const { version } = index;
    const bytes = await reader.uncheckedBody(row, { start, end });
    // If compaction has moved it meanwhile, the segment may hold another user's bytes by now.
    const now = index.version === version ? row : index.get(key);
    return bytes?.length === end - start && now !== undefined && sameLocation(now.at, row.at) ? bytes : undefined;
  }

  /** Reads chunks whole, a few at a time; the damaged ones are missing afterwards. */
  async verifyAll(chunks: readonly HeldChunk[]): Promise<readonly Verified[]> {
    const intact: Verified[] = [];
    for (let at = 0; at < chunks.length; at += limits.verifyReadsMax) {
      await Promise.all(chunks.slice(at, at + limits.verifyReadsMax).map(async (chunk) => {
        if ((await this.examine(chunk)) === 'intact') intact.push({ key: chunk.key, at: chunk.row.at });
      }));
    }
    return intact;
  }

  /**
   * Reads a chunk whole and compares it with its checksums and its name: a copy that an old program took, or a rebuilt index found, was never
   * hashed here. A damaged one is missing afterwards. `moved`: it is elsewhere by now, or gone.
   */
  async examine({ key, row }: HeldChunk): Promise<'intact' | 'damaged' | 'moved'> {
    const { index, reader, sha256 } = this.#deps;
    const body = await reader.body(row, { start: 0, end: row.bytes });
    if (body !== undefined && isNamed(key, body, sha256)) {
      this.#note({ key, row });
      return 'intact';
    }
    const now = index.get(key);
    if (now === undefined || !sameLocation(now.at, row.at)) return 'moved';
    await this.#drop({ key, row });
    return 'damaged';
  }

  /** The same for a chunk as it is now. */
  async verify(key: ChunkKey): Promise<'intact' | 'damaged' | 'missing'> {
    for (let attempt = 0; attempt < limits.readMovesMax; attempt += 1) {
      const row = this.#deps.index.get(key);
      if (row === undefined) return 'missing';
      const found = await this.examine({ key, row });
      if (found !== 'moved') return found;
    }
    throw new OffshoreError('overloaded', { chunk: key.chunk });
  }

  /** Writes what reads have verified since the last time. Only in the writer's turn. */
  async writeNotes(): Promise<void> {
    const { index, clock } = this.#deps;
    const notes = [...this.#notes.values()];
    this.#notes.clear();
    const change = await index.begin({ chunks: notes.map(({ key }) => key) });
    noteVerified(change, notes, clock.wallMs());
    await index.commit(change, 'unsynced');
  }

  async #reportCorrupt(chunk: HeldChunk): Promise<never> {
    const cause = await this.#drop(chunk);
    throw new OffshoreError('chunk-corrupt', { chunk: chunk.key.chunk, segment: chunk.row.at.slot, offset: chunk.row.at.offset }, cause === undefined ? {} : { cause });
  }

  /** Missing from this moment. Answers why that could not be written: in a closed or full store it stays missing until the next start finds it again. */
  #drop(chunk: HeldChunk): Promise<unknown> {
    this.#deps.index.forget(chunk);
    return this.#deps.writer.submit(dropTask([{ key: chunk.key, at: chunk.row.at }])).catch((error: unknown) => error);
  }

  #note({ key, row }: HeldChunk): void {
    if (this.#deps.clock.wallMs() - row.verifiedMs < limits.chunkVerifyAgeMs / 2 || (row.verifiedMs > 0 && this.#notes.size >= limits.verifiedNotesMax)) return;
    this.#notes.set(keyText(key), { key, at: row.at });
  }
}
