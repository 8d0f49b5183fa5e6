// Bytes of file versions, in blocks of 64 KiB, by their content. A program that reads here and there gets the blocks that it touches; one that reads on finds the
// next ones here already (`blocks/core/read-ahead.ts`). Bounded: what was unused longest goes.

import { orAborted } from '../async/abort.ts';
import { concatBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { LruCache } from '../base/lru-cache.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import type { RemoteFile } from '../client/remote-files.ts';
import { afterRead, type BlockRange, readAheadEnd, missingRanges, type SequentialRun } from './blocks/core/read-ahead.ts';

const { blockBytes } = limits;

/** Blocks that came together, and go together: their bytes are one piece of memory. */
interface Piece extends BlockRange {
  readonly version: HeldVersion;
  readonly bytes: number;
  readonly content: Promise<Uint8Array>;
}

interface HeldVersion {
  readonly key: string;
  /** By the number of each of their blocks. */
  readonly pieces: Map<number, Piece>;
  runs: readonly SequentialRun[];
}

export class ReadBlocks {
  readonly #versions = new Map<string, HeldVersion>();
  readonly #pieces = new LruCache<Piece, Piece>(limits.mountBlocksBytesMax, { weightOf: ({ bytes }) => bytes, onEvict: (piece) => this.#drop(piece) });
  /** Blocks of which only some pages were fetched. */
  readonly #touched = new Set<string>();
  readonly #signal: AbortSignal;
  readonly #cache: BlockCache | undefined;

  /** `signal` ends what is being fetched. `cache`: where it is looked for first, and kept. */
  constructor(signal: AbortSignal, cache?: BlockCache) {
    this.#signal = signal;
    this.#cache = cache;
  }

  /** Views of what is held here: to be passed on, not kept. */
  async read(file: RemoteFile, range: { readonly start: number; readonly end: number }, signal: AbortSignal): Promise<readonly Uint8Array[]> {
    const end = Math.min(range.end, file.node.bytes);
    if (range.start >= end) return [];
    const read = { first: Math.floor(range.start / blockBytes), next: Math.ceil(end / blockBytes) };
    if (end - range.start <= limits.mountPagesBytesMax && this.#isFirstTouch(file, read.first)) {
      const pages = await file.readPages?.({ start: range.start, end }, signal);
      if (pages !== undefined) return [pages];
    }
    const parts: Uint8Array[] = [];
    for (const { first, next, content } of this.#piecesOf(file, read)) {
      const bytes = await orAborted(content, signal);
      const offset = first * blockBytes;
      if (bytes.length !== Math.min(next * blockBytes, file.node.bytes) - offset) throw new OffshoreError('bad-answer', { ino: file.node.ino, offset });
      parts.push(bytes.subarray(Math.max(0, range.start - offset), end - offset));
    }
    return parts;
  }

  #isPaged({ bytes }: RemoteFile['node']): boolean {
    return this.#cache === undefined && bytes >= limits.mountPagedFileBytesMin;
  }

  /** In a large file most blocks are read only once, and the kernel caches the pages. A second read fetches the block. */
  #isFirstTouch({ node }: RemoteFile, block: number): boolean {
    if (!this.#isPaged(node)) return false;
    const name = `${node.ino} ${block}`;
    if (this.#touched.has(name) || this.#versions.get(keyOf(node))?.pieces.has(block) === true) return false;
    if (this.#touched.size >= limits.mountTouchedBlocksMax) this.#touched.clear();
    this.#touched.add(name);
    return true;
  }

  /** Those with the blocks of a read, in order. What is missing of them, and ahead of them, is on its way from now on. */
  #piecesOf(file: RemoteFile, read: BlockRange): ReadonlySet<Piece> {
    const version = this.#versionOf(file);
    const runs = afterRead(version.runs, read);
    version.runs = runs;
    const wanted = { first: read.first, next: Math.max(read.next, readAheadEnd(runs[0], Math.ceil(file.node.bytes / blockBytes))) };
    const coming = missingRanges(wanted, (block) => version.pieces.has(block)).map((range) => this.#fetch(file, version, range));
    const pieces = new Set<Piece>();
    for (let block = read.first; block < read.next; block += 1) {
      const piece = version.pieces.get(block);
      if (piece !== undefined) pieces.add(piece);
    }
    // Touch the cached pieces first, so that the new ones do not evict them.
    for (const piece of pieces) this.#pieces.get(piece);
    for (const piece of coming) this.#pieces.set(piece, piece);
    return pieces;
  }

  #versionOf({ node }: RemoteFile): HeldVersion {
    const key = keyOf(node);
    const version = this.#versions.get(key) ?? { key, pieces: new Map<number, Piece>(), runs: [] };
    this.#versions.set(key, version);
    return version;
  }

  #fetch(file: RemoteFile, version: HeldVersion, { first, next }: BlockRange): Piece {
    const range = { start: first * blockBytes, end: Math.min(next * blockBytes, file.node.bytes) };
    const piece = { version, first, next, bytes: range.end - range.start, content: this.#bytesOf(file, range) };
    for (let block = first; block < next; block += 1) version.pieces.set(block, piece);
    // The next reader tries again; whoever waits hears of it.
    piece.content.catch(() => this.#pieces.delete(piece) && this.#drop(piece));
    return piece;
  }

  async #bytesOf(file: RemoteFile, range: { readonly start: number; readonly end: number }): Promise<Uint8Array> {
    const block = range.end - range.start <= blockBytes && this.#isPaged(file.node) ? await file.readPages?.(range, this.#signal) : undefined;
    if (block !== undefined) return block;
    const parts: Uint8Array[] = [];
    const cached = this.#cache === undefined ? {} : { cache: this.#cache };
    for await (const part of file.read(range, { signal: this.#signal, fetch: 'blocks', ...cached })) parts.push(part);
    return concatBytes(parts);
  }

  #drop({ version, first, next }: Piece): void {
    for (let block = first; block < next; block += 1) version.pieces.delete(block);
    if (version.pieces.size === 0) this.#versions.delete(version.key);
  }
}

function keyOf({ contentId, ino, version }: RemoteFile['node']): string {
  return contentId ?? `${ino}@${version}`;
}
