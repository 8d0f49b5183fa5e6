// The chunks that an edit changes. Each is made durable as in an upload; the file's other chunks are reused.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { mustExist } from '../../base/assert.ts';
import { isZero } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import { chunkCount } from '../core/chunk-plan.ts';
import { type Reach, weakest } from '../core/reach.ts';
import type { EditContext, FileBase } from './file-base.ts';
import { renewChunks } from './renew-chunks.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import { abandonChunks } from '../write/abandon.ts';
import type { NamedChunk } from '../write/chunk-writer.ts';
import { noShortcuts, type Shortcuts, skipsTouch } from '../write/shortcuts.ts';
import { makeDurable } from '../write/small-contents.ts';
import { TouchQueue } from '../write/touch-queue.ts';
import { storeChunk } from '../write/store-chunk.ts';

/** New bytes within one chunk. */
export interface ChunkPatch {
  readonly number: number;
  readonly from: number;
  readonly bytes: Uint8Array;
}

export interface NumberedChunk {
  readonly number: number;
  readonly bytes: Uint8Array;
  /** The chunk is known to contain only zeros. */
  readonly isBlank?: boolean;
}

export class EditedChunks {
  readonly #path: string;
  #base: FileBase;
  readonly #context: EditContext;
  readonly #shortcuts: Shortcuts;
  readonly #touches: TouchQueue;
  readonly #written = new Map<number, ManifestEntry>();
  readonly #stored: Extract<ManifestEntry, { kind: 'chunk' }>[] = [];
  readonly #sent: NamedChunk[] = [];
  #reach: Reach | undefined;
  #grant: WriteGrant;
  /** Bytes that had to be sent. */
  bytesSent = 0;
  /** Wall-clock time. The edit's first stamp is no newer than this. */
  readonly startedMs: number;

  private constructor(path: string, base: FileBase, grant: WriteGrant, context: EditContext, shortcuts: Shortcuts) {
    this.#shortcuts = shortcuts;
    this.#path = path;
    this.#base = base;
    this.#grant = grant;
    this.#context = context;
    this.startedMs = context.clock.wallMs();
    this.#touches = new TouchQueue({ writer: context.writer, grant: () => this.#grant });
  }

  static async begin(
    path: string,
    base: FileBase,
    context: EditContext,
    signal: AbortSignal,
    shortcuts = noShortcuts,
  ): Promise<EditedChunks> {
    return new EditedChunks(
      path,
      base,
      await context.layouts.grant(base.storageClass, signal, shortcuts.stamp),
      context,
      shortcuts,
    );
  }

  get grant(): WriteGrant {
    return this.#grant;
  }

  /** The weakest reach of the chunks stored here; undefined when there are none. */
  get reach(): Reach | undefined {
    return this.#reach;
  }

  async write(patch: ChunkPatch, signal: AbortSignal): Promise<ManifestEntry> {
    const { number, from, bytes } = patch;
    const oldLength = this.#base.lengthOf(number);
    if (from === 0 && bytes.length >= oldLength) return this.put(number, bytes, signal);
    const whole = await this.#base.chunk(number, Math.max(oldLength, from + bytes.length), signal);
    whole.set(bytes, from);
    return this.put(number, whole, signal);
  }

  /** Replaces the whole content of a chunk. */
  put(number: number, bytes: Uint8Array, signal: AbortSignal): Promise<ManifestEntry> {
    return this.#put({ number, bytes }, this.#touches, signal);
  }

  async #put(
    { number, bytes }: NumberedChunk,
    touches: TouchQueue | undefined,
    signal: AbortSignal,
  ): Promise<ManifestEntry> {
    const { entry, reach, bytesSent } = await storeChunk(
      bytes,
      { touches, grant: () => this.#grant, sent: this.#sent },
      this.#context,
      signal,
    );
    this.#record(number, entry, reach, bytesSent);
    return entry;
  }

  /** Like `put`, for several chunks. A few are sent individually, which is faster; many are sent in packs. */
  async putAll(all: readonly NumberedChunk[], signal: AbortSignal): Promise<void> {
    const chunks: NumberedChunk[] = [];
    for (const each of all) {
      if (each.isBlank === true || isZero(each.bytes))
        this.#record(each.number, { kind: 'hole', bytes: each.bytes.length }, undefined, 0);
      else chunks.push(each);
    }
    if (chunks.length <= limits.chunksSentSingly) {
      const touches = skipsTouch(chunks, this.#shortcuts) ? undefined : this.#touches;
      await Promise.all(chunks.map((chunk) => this.#put(chunk, touches, signal)));
      return;
    }
    const hashed = await Promise.all(
      chunks.map(async ({ number, bytes }) => ({ number, bytes, chunk: await this.#context.hasher.name(bytes) })),
    );
    const packed = new Map(hashed.map(({ chunk, bytes }) => [chunk, { chunk, bytes }]));
    const states = await makeDurable(packed, this.#grant, this.#context, signal, {
      shortcuts: this.#shortcuts,
      sent: this.#sent,
    });
    for (const { number, bytes, chunk } of hashed) {
      const state = mustExist(states.get(chunk), 'every chunk has a state');
      if ('error' in state) throw state.error;
      this.#record(number, { kind: 'chunk', chunk, bytes: bytes.length }, state.reach, state.shared ? 0 : bytes.length);
    }
  }

  /** The first `length` bytes of a chunk's current content, padded with zeros. */
  async chunk(number: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    const entry = this.#written.get(number);
    if (entry === undefined) return this.#base.chunk(number, length, signal);
    const bytes = new Uint8Array(length);
    if (entry.kind === 'hole') return bytes;
    const stored = await this.#context.reader.read(
      { path: this.#path, storageClass: this.#base.storageClass, chunk: entry.chunk, bytes: entry.bytes },
      signal,
    );
    bytes.set(stored.subarray(0, length));
    return bytes;
  }

  /** Discards the chunks beyond a new end of file, and the chunk that contains it. */
  truncate(bytes: number): void {
    const first = Math.floor(bytes / this.#base.chunkBytes);
    for (const number of this.#written.keys()) if (number >= first) this.#written.delete(number);
    this.#base = this.#base.cutTo(bytes);
  }

  /**
   * The manifest of the file at this length. It may have to truncate or pad the old or new last chunk, and stores all
   * chunks if the file is rechunked.
   */
  async entries(fileBytes: number, signal: AbortSignal): Promise<readonly ManifestEntry[]> {
    const { chunkBytes } = this.#base;
    const entries: ManifestEntry[] = [];
    const missing: number[] = [];
    const lengthOf = (number: number): number => Math.min(chunkBytes, fileBytes - number * chunkBytes);
    for (let number = 0; number < chunkCount(fileBytes, chunkBytes); number += 1) {
      const length = lengthOf(number);
      const written = this.#written.get(number);
      const reused =
        written === undefined ? this.#base.kept(number, length) : written.bytes === length ? written : undefined;
      if (reused === undefined) missing.push(number);
      else entries[number] = reused;
    }
    await forEachLimit(
      inBatches(missing, this.batchSize),
      limits.chunksInFlightDefault,
      async (numbers, inner) => {
        await this.putAll(
          await Promise.all(
            numbers.map(async (number) => ({ number, bytes: await this.chunk(number, lengthOf(number), inner) })),
          ),
          inner,
        );
      },
      signal,
    );
    for (const number of missing)
      entries[number] = mustExist(this.#written.get(number), 'every missing chunk has been stored');
    return entries;
  }

  /** The number of chunks in one batch, which has as many bytes as one chunk of the default size. */
  get batchSize(): number {
    return Math.max(1, Math.floor(this.#context.chunkBytes / this.#base.chunkBytes));
  }

  /** Renews the chunks under a newer stamp, when the trackers require it. */
  async renew(signal: AbortSignal): Promise<void> {
    const file = { path: this.#path, storageClass: this.#base.storageClass };
    // Only after success: the next publish must not claim the new stamp for a chunk that may be deleted.
    this.#grant = await renewChunks(file, this.#stored, this.#context, signal);
  }

  /** Frees the chunks that were sent; none of them may be read or published afterwards. */
  abandon(): Promise<void> {
    return abandonChunks(this.#sent.splice(0), this.#grant, this.#context);
  }

  #record(number: number, entry: ManifestEntry, reach: Reach | undefined, bytesSent: number): void {
    this.#written.set(number, entry);
    this.bytesSent += bytesSent;
    if (entry.kind === 'chunk') this.#stored.push(entry);
    if (reach !== undefined) this.#reach = weakest(this.#reach === undefined ? [reach] : [this.#reach, reach]);
  }
}

function* inBatches<T>(items: readonly T[], size: number): Generator<readonly T[]> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size);
}
