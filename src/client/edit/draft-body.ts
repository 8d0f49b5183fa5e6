// The content of a draft. Chunks being written are in memory, full chunks are stored while the next are filled, and all
// others come from the base version. Calls must not overlap. It publishes nothing.

import { emptyBytes, isZero } from '../../base/bytes.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { Expect } from '../../model/operation.ts';
import { slicesOfRange, type ByteSpan } from '../core/chunk-plan.ts';
import { allShortcuts, editShortcuts } from '../write/shortcuts.ts';
import { EditedChunks, type NumberedChunk } from './edited-chunks.ts';
import type { EditContext, FileBase } from './file-base.ts';

/** The memory used by all drafts of a client. */
export interface DraftMemory {
  bytes: number;
}

/** A chunk in memory. Bytes outside `from` to `to` are unchanged. */
interface OpenChunk {
  buffer: Uint8Array;
  from: number;
  to: number;
  /** Nothing but zeros was written, so the buffer is a view of `zeros`. */
  isBlank: boolean;
}

export interface DraftBodyDeps {
  readonly context: EditContext;
  readonly memory: DraftMemory;
  /** Aborts in-flight requests when the draft is dropped. */
  readonly signal: AbortSignal;
}

/** Shared by all blank chunks, and never written. */
let zeros = emptyBytes;

export class DraftBody {
  readonly path: string;
  readonly #deps: DraftBodyDeps;
  readonly #open = new Map<number, OpenChunk>();
  /** By chunk number. Chunks that are sent together share one promise. */
  readonly #storing = new Map<number, Promise<void>>();
  /** Numbers of the full chunks that are waiting to be sent in a batch. */
  readonly #full = new Set<number>();
  /** Chunks that were stored or read, so that repeated changes to one range need not fetch them. Never dirty. */
  readonly #recent: LruCache<number, Uint8Array>;
  #base: FileBase;
  #chunks: EditedChunks | undefined;
  #bytes: number;
  #failure: { readonly error: unknown } | undefined;

  /** `previous`: the body of the version that was published as `base`. */
  constructor(path: string, base: FileBase, deps: DraftBodyDeps, previous?: DraftBody) {
    this.path = path;
    this.#base = base;
    this.#deps = deps;
    this.#bytes = base.bytes;
    const bytesMax = Math.max(deps.context.chunkBytes, base.chunkBytes);
    // Even a larger chunk is cached, but alone.
    this.#recent = new LruCache(bytesMax, { weightOf: ({ length }) => Math.min(length, bytesMax) });
    if (previous !== undefined && previous.base.chunkBytes === base.chunkBytes)
      for (const [number, bytes] of previous.#recent.entries())
        if (!previous.#open.has(number)) this.#recent.set(number, bytes);
  }

  get bytes(): number {
    return this.#bytes;
  }

  get base(): FileBase {
    return this.#base;
  }

  async read(range: ByteSpan): Promise<Uint8Array> {
    const end = Math.min(range.end, this.#bytes);
    const bytes = new Uint8Array(Math.max(0, end - range.start));
    let at = 0;
    for (const { number, wanted } of slicesOfRange(range, { bytes: this.#bytes, chunkBytes: this.#base.chunkBytes })) {
      const open = this.#open.get(number);
      const isBuffered = open !== undefined && open.from <= wanted.start && open.to >= wanted.end;
      const chunk = isBuffered ? open.buffer : await this.#readChunk(number, this.#lengthOf(number));
      bytes.set(chunk.subarray(wanted.start, wanted.end), at);
      at += wanted.end - wanted.start;
    }
    return bytes;
  }

  /**
   * Resolves once the bytes are buffered; starts to store chunks if too many are in memory. Throws the error of an
   * earlier failed store. After any error, either none of the bytes are written, or all and `onWritten` was called.
   */
  async write(at: number, bytes: Uint8Array, onWritten?: () => void): Promise<void> {
    this.#throwPendingFailure();
    const { chunkBytes } = this.#base;
    const [end, last] = [at + bytes.length, Math.floor((at + bytes.length - 1) / chunkBytes)];
    if (last * chunkBytes > at) await this.#fillGap(last, 0, bytes.subarray(last * chunkBytes - end));
    const errors: unknown[] = [];
    const storeFull = async (): Promise<void> => {
      if (errors.length === 0) await this.#store([...this.#full]).catch((error: unknown) => errors.push(error));
    };
    for (let done = 0; done < bytes.length; ) {
      const number = Math.floor((at + done) / chunkBytes);
      const from = (at + done) % chunkBytes;
      const part = bytes.subarray(done, done + chunkBytes - from);
      if (this.#isStreaming(number)) await storeFull();
      await this.#fillGap(number, from, part);
      copyInto(this.#open.get(number) ?? this.#openChunk(number, undefined, from), from, part);
      done += part.length;
      this.#bytes = Math.max(this.#bytes, at + done);
      if (from + part.length === chunkBytes) this.#full.add(number);
      if (this.#full.size >= this.#batchSize) await storeFull();
    }
    onWritten?.();
    if (errors.length > 0) throw errors[0];
    if (this.#open.size - this.#storing.size > limits.draftChunksOpenMax * this.#batchSize)
      await this.#store(this.#waiting.slice(0, this.#batchSize));
    if (this.#deps.memory.bytes > limits.draftBytesMax) await this.flush();
  }

  /**
   * Succeeds only within a buffered chunk, contiguous with its written range and short of its end, where no I/O is
   * needed.
   */
  writeAtOnce(at: number, bytes: Uint8Array): boolean {
    const { chunkBytes } = this.#base;
    const number = Math.floor(at / chunkBytes);
    const from = at % chunkBytes;
    const open = this.#open.get(number);
    if (open === undefined || from + bytes.length >= chunkBytes || leavesGap(open, from, bytes)) return false;
    if (this.#storing.has(number) || this.#failure !== undefined) return false;
    copyInto(open, from, bytes);
    this.#bytes = Math.max(this.#bytes, at + bytes.length);
    return true;
  }

  async resize(bytes: number): Promise<void> {
    if (bytes < this.#bytes) {
      await this.#waitForStores();
      const { chunkBytes } = this.#base;
      const [last, tailBytes] = [Math.floor(bytes / chunkBytes), bytes % chunkBytes];
      const tail = tailBytes === 0 ? undefined : (await this.#readChunk(last, tailBytes)).slice(0, tailBytes);
      for (const number of [...this.#open.keys()]) if (number >= last) this.#closeChunk(number);
      this.#chunks?.truncate(bytes);
      this.#base = this.#base.cutTo(bytes);
      for (const [number] of this.#recent.entries()) if (number >= last) this.#recent.delete(number);
      if (tail !== undefined) this.#openChunk(last, tail);
    }
    this.#bytes = bytes;
  }

  /** Makes everything written so far durable, as chunks that no file refers to yet. */
  async flush(): Promise<void> {
    const waiting = this.#waiting;
    for (let at = 0; at < waiting.length; at += this.#batchSize)
      await this.#store(waiting.slice(at, at + this.#batchSize));
    await this.#waitForStores();
    this.#throwPendingFailure();
  }

  async chunks(): Promise<EditedChunks> {
    const { context, signal } = this.#deps;
    // Only in-place edits give a file smaller chunks.
    const shortcuts = this.#base.chunkBytes < context.chunkBytes ? editShortcuts : allShortcuts;
    this.#chunks ??= await EditedChunks.begin(this.path, this.#base, context, signal, shortcuts);
    return this.#chunks;
  }

  /** Makes the draft replace another version, from which it takes no data. */
  retarget(expect: Expect): void {
    this.#base = this.#base.over(expect);
  }

  renumber(version: LogIndex): void {
    this.#base = this.#base.renumbered(version);
  }

  /** Frees the chunks that it has stored. */
  async abandon(): Promise<void> {
    await this.#waitForStores();
    await this.#chunks?.abandon();
  }

  /** Discards the buffered chunks. */
  drop(): void {
    for (const number of [...this.#open.keys()]) this.#closeChunk(number);
    this.#recent.clear();
  }

  /** A write that is not contiguous with the buffered range would leave a gap. This changes no content. */
  async #fillGap(number: number, from: number, part: Uint8Array): Promise<void> {
    await this.#storing.get(number);
    const open = this.#open.get(number);
    if (open === undefined || !leavesGap(open, from, part)) return;
    const whole = await this.#readChunk(number, Math.max(this.#lengthOf(number), open.to));
    this.#closeChunk(number);
    this.#openChunk(number, whole).to = Math.max(whole.length, from);
  }

  /** Starts to store chunks. Waits while the maximum number of batches is in flight. */
  async #store(numbers: readonly number[]): Promise<void> {
    for (const number of numbers) this.#full.delete(number);
    const pending = numbers.filter((number) => !this.#storing.has(number));
    const chunks = await this.chunks();
    const whole = await Promise.all(pending.map((number) => this.#prepareChunk(number)));
    for (let inFlight = this.#inFlight; inFlight.length >= limits.chunksInFlightDefault; inFlight = this.#inFlight)
      await Promise.race(inFlight);
    const storing = chunks
      .putAll(whole, this.#deps.signal)
      .then(
        () => {
          for (const { number, bytes } of whole) {
            this.#recent.set(number, bytes);
            this.#closeChunk(number);
          }
        },
        (error: unknown) => {
          // The chunks stay in memory, so that a retry can store them.
          this.#failure ??= { error };
        },
      )
      .finally(() => {
        for (const number of pending) this.#storing.delete(number);
      });
    for (const number of pending) this.#storing.set(number, storing);
  }

  async #prepareChunk(number: number): Promise<NumberedChunk> {
    const open = this.#open.get(number);
    const bytes = await this.#readChunk(number, this.#lengthOf(number));
    return { number, bytes, isBlank: open?.isBlank === true && bytes.buffer === open.buffer.buffer };
  }

  /**
   * Small chunks that are written sequentially are sent early, so that a publish waits for fewer. The first may begin
   * anywhere. They are sent when the next chunk begins: a log often rewrites its last page, and would have to wait for
   * that chunk.
   */
  #isStreaming(next: number): boolean {
    const followsFullChunk = this.#full.has(next - 1) && !this.#open.has(next);
    if (!followsFullChunk || this.#full.size * this.#base.chunkBytes < limits.draftStreamBytesMin) return false;
    return [...this.#full].every((number, at) => at === 0 || this.#open.get(number)?.from === 0);
  }

  /** The number of chunks in one batch. */
  get #batchSize(): number {
    return Math.max(1, Math.floor(this.#deps.context.chunkBytes / this.#base.chunkBytes));
  }

  /** Buffered chunks that are not in flight. */
  get #waiting(): readonly number[] {
    return [...this.#open.keys()].filter((number) => !this.#storing.has(number));
  }

  get #inFlight(): readonly Promise<void>[] {
    return [...new Set(this.#storing.values())];
  }

  async #waitForStores(): Promise<void> {
    await Promise.all(this.#storing.values());
  }

  /** The first `length` bytes of a chunk's current content: a view of the buffer if it holds them all. */
  async #readChunk(number: number, length: number): Promise<Uint8Array> {
    const open = this.#open.get(number);
    if (open !== undefined && open.from === 0 && open.to >= length) return open.buffer.subarray(0, length);
    const bytes = await this.#readStored(number, length);
    if (open !== undefined && open.from < length)
      bytes.set(open.buffer.subarray(open.from, Math.min(open.to, length)), open.from);
    return bytes;
  }

  async #readStored(number: number, length: number): Promise<Uint8Array> {
    const cached = this.#recent.get(number);
    if (cached !== undefined) {
      const bytes = new Uint8Array(length);
      bytes.set(cached.subarray(0, length));
      return bytes;
    }
    const open = this.#open.get(number);
    const bytes = await (this.#chunks ?? this.#base).chunk(number, length, this.#deps.signal);
    // Newer bytes may have been stored meanwhile. Cache a copy, because the caller may modify the result.
    if (length === this.#lengthOf(number) && this.#open.get(number) === open) this.#recent.set(number, bytes.slice());
    return bytes;
  }

  #openChunk(number: number, bytes: Uint8Array | undefined, from = 0): OpenChunk {
    const { chunkBytes } = this.#base;
    if (zeros.length < chunkBytes) zeros = new Uint8Array(chunkBytes);
    const buffer = bytes === undefined ? zeros.subarray(0, chunkBytes) : new Uint8Array(chunkBytes);
    if (bytes !== undefined) buffer.set(bytes);
    const open = { buffer, from, to: bytes === undefined ? from : bytes.length, isBlank: bytes === undefined };
    this.#open.set(number, open);
    this.#deps.memory.bytes += buffer.length;
    return open;
  }

  #closeChunk(number: number): void {
    const open = this.#open.get(number);
    if (open === undefined) return;
    this.#deps.memory.bytes -= open.buffer.length;
    this.#open.delete(number);
    this.#full.delete(number);
  }

  #lengthOf(number: number): number {
    const { chunkBytes } = this.#base;
    return Math.max(0, Math.min(chunkBytes, this.#bytes - number * chunkBytes));
  }

  #throwPendingFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }
}

function leavesGap(open: OpenChunk, from: number, part: Uint8Array): boolean {
  return from > open.to || from + part.length < open.from;
}

function copyInto(open: OpenChunk, from: number, part: Uint8Array): void {
  if (open.isBlank && !isZero(part)) {
    open.isBlank = false;
    open.buffer = new Uint8Array(open.buffer.length);
  }
  if (!open.isBlank) open.buffer.set(part, from);
  open.from = Math.min(open.from, from);
  open.to = Math.max(open.to, from + part.length);
}
