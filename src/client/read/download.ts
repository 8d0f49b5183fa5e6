// Reads an open file version: fetches manifest pages from the trackers, reads chunks ahead in order, and fills holes
// with zeros. A read holds a bounded number of chunks, and returns only verified data.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { mustNotBeAborted } from '../../async/abort.ts';
import { forEachLimit } from '../../async/for-each-limit.ts';
import { equalBytes, isZero } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { type ManifestAnswer, manifestAnswer } from '../../protocol/namespace-api.ts';
import type { Bandwidth } from '../wire/bandwidth.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { alignToBlocks } from './block-reader.ts';
import type { ChunkReader, ChunkToRead } from './chunk-reader.ts';
import { slicesOfRange, type ByteSpan, type ChunkSlice } from '../core/chunk-plan.ts';
import { inOrder } from './in-order.ts';
import type { BundledLocation, BundleReader } from './bundle-reader.ts';
import { BundledRemoteFile } from './bundled-file.ts';
import { type BundledManifestContent, isGone, ManifestPages } from './manifest-pages.ts';
import type { FileSource, ReadOptions, RemoteFile, TransferOptions } from '../remote-files.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { decodeJsonBytes } from '../../protocol/json-body.ts';

export interface DownloadDeps {
  readonly trackers: TrackerClient;
  readonly reader: ChunkReader;
  readonly hasher: ChunkHasher;
  readonly bandwidth: Bandwidth;
  readonly bundles: BundleReader;
}

export interface FileName {
  readonly path: string;
  readonly follow?: 'none' | undefined;
  /** Takes precedence over the path. */
  readonly ino?: Ino | undefined;
}

/** The dependencies for reading an open file. */
type ReadDeps = Omit<DownloadDeps, 'trackers'>;

/** Opens the current version. Throws `is-a-directory`, or any error of path resolution. */
export async function openFile(name: FileName, deps: DownloadDeps, signal: AbortSignal): Promise<RemoteFile> {
  return fileOf(
    name,
    await deps.trackers.read('manifest', { ...name, page: 0, pages: 1, bundled: 'too' }, manifestAnswer, signal),
    deps,
  );
}

/** The version whose first manifest page a tracker has sent. */
export function fileOf(
  { path, follow, ino }: FileName,
  { node, content }: Omit<ManifestAnswer, 'index'>,
  deps: DownloadDeps,
): RemoteFile {
  if (content.kind === 'inline') return new InlineFile(path, node, mustDecode(path, content.base64, node));
  if (content.kind === 'chunked')
    return new ChunkedFile(path, node, new ManifestPages({ path, follow, ino, node, content }, deps), deps);
  return new BundledRemoteFile(node, bundledLocationOf(path, node, content), {
    bundles: deps.bundles,
    hasher: deps.hasher,
    bandwidth: deps.bandwidth,
    readMoved: async (location, inner) => {
      const current = await deps.trackers
        .read(
          'manifest',
          { path, follow, ino, version: node.version, page: 0, pages: 1, bundled: 'too' },
          manifestAnswer,
          inner,
        )
        .catch((error: unknown) => {
          throw isGone(error, deps.trackers) ? new OffshoreError('changed', { path }, { cause: error }) : error;
        });
      // This route does not name bundles to users.
      if (current.content.kind === 'inline') return mustDecode(path, current.content.base64, node);
      if (current.content.kind === 'bundled')
        return current.content.bundle.chunk === location.bundle.chunk
          ? undefined
          : deps.bundles.read(bundledLocationOf(path, node, current.content), inner);
      const entry = current.content.kind === 'chunked' ? current.content.pages[0]?.[0] : undefined;
      if (current.content.kind !== 'chunked' || entry?.kind !== 'chunk') return undefined;
      return deps.reader.read(
        { path, storageClass: current.content.storageClass, chunk: entry.chunk, bytes: entry.bytes },
        inner,
      );
    },
  });
}

export function bundledLocationOf(
  path: string,
  node: NodeInfo,
  { storageClass, bundle, offset, chunkBytes }: BundledManifestContent,
): BundledLocation {
  return { path, storageClass, bundle, offset, bytes: node.bytes, chunkBytes, contentId: node.contentId };
}

function mustDecode(path: string, base64: string, node: NodeInfo): Uint8Array {
  const bytes = decodeJsonBytes(base64);
  if (bytes === undefined || bytes.length !== node.bytes)
    throw new OffshoreError('bad-answer', { path, reason: 'invalid inline content' });
  return bytes;
}

class InlineFile implements RemoteFile {
  readonly node: NodeInfo;
  readonly #path: string;
  readonly #bytes: Uint8Array;

  constructor(path: string, node: NodeInfo, bytes: Uint8Array) {
    this.node = node;
    this.#path = path;
    this.#bytes = bytes;
  }

  async *read(range: ByteSpan, options: TransferOptions): AsyncGenerator<Uint8Array, void, undefined> {
    mustNotBeAborted(options.signal);
    const part = this.#bytes.slice(Math.max(0, range.start), Math.max(0, range.end));
    if (part.length === 0) return;
    options.onProgress?.({
      path: this.#path,
      bytesTotal: part.length,
      bytesDone: part.length,
      bytesShared: 0,
      chunksDone: 0,
    });
    yield part;
  }

  async *entries(): AsyncGenerator<ManifestEntry, void, undefined> {}

  async complete(
    local: FileSource,
    write: (offset: number, bytes: Uint8Array) => Promise<void>,
    options: TransferOptions,
  ): Promise<number> {
    const { length } = this.#bytes;
    const matches = local.bytes >= length && equalBytes(await local.read(0, length), this.#bytes);
    if (!matches && length > 0) await write(0, this.#bytes);
    const bytesShared = matches ? length : 0;
    options.onProgress?.({ path: this.#path, bytesTotal: length, bytesDone: length, bytesShared, chunksDone: 0 });
    return bytesShared;
  }
}

class ChunkedFile implements RemoteFile {
  readonly node: NodeInfo;
  readonly #path: string;
  readonly #pages: ManifestPages;
  readonly #deps: ReadDeps;
  /** The chunk that served the last partial read: the next small range is often in it too. */
  #recent: { readonly number: number; readonly bytes: Uint8Array } | undefined;

  constructor(path: string, node: NodeInfo, pages: ManifestPages, deps: ReadDeps) {
    this.node = node;
    this.#path = path;
    this.#pages = pages;
    this.#deps = deps;
  }

  get chunkBytes(): number {
    return this.#pages.chunkBytes;
  }

  async *read(range: ByteSpan, options: ReadOptions): AsyncGenerator<Uint8Array, void, undefined> {
    const { chunkBytes } = this.#pages;
    const concurrency = (): number => this.#concurrency(options.chunksInFlight ?? this.#deps.bandwidth.chunksAhead);
    const slices = slicesOfRange(range, { bytes: this.node.bytes, chunkBytes });
    const bytesTotal = Math.max(0, Math.min(range.end, this.node.bytes) - Math.max(0, range.start));
    let bytesDone = 0;
    let chunksDone = 0;
    const read = (slice: ChunkSlice, signal: AbortSignal): Promise<Uint8Array> =>
      this.#readSlice(slice, signal, options);
    // A file of one chunk has nothing to read ahead.
    const parts =
      this.node.bytes <= chunkBytes
        ? [...slices].map((slice) => read(slice, options.signal))
        : inOrder(slices, concurrency, read, options.signal);
    for await (const part of parts) {
      bytesDone += part.length;
      chunksDone += 1;
      options.onProgress?.({ path: this.#path, bytesTotal, bytesDone, bytesShared: 0, chunksDone });
      yield part;
    }
  }

  async readPages({ start, end }: ByteSpan, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { chunkBytes, copiesCode: classCode } = this.#pages;
    if (classCode === undefined) return undefined;
    const offset = start - (start % chunkBytes);
    const entry = this.#pages.peek(offset / chunkBytes) ?? (await this.#pages.entry(offset / chunkBytes, signal));
    if (entry.kind === 'hole' || end > offset + entry.bytes) return undefined;
    const request = { classCode, chunk: entry.chunk, start: start - offset, end: end - offset };
    const { bandwidth, reader } = this.#deps;
    if (!bandwidth.isLimited) return await reader.pages.read(request, signal);
    return bandwidth.run({ bytes: end - start, direction: 'down' }, signal, () => reader.pages.read(request, signal));
  }

  entries(signal: AbortSignal): AsyncIterable<ManifestEntry> {
    return this.entriesFrom(0, signal);
  }

  async *entriesFrom(offset: number, signal: AbortSignal): AsyncGenerator<ManifestEntry, void, undefined> {
    for (const { number } of slicesOfRange(
      { start: offset, end: this.node.bytes },
      { bytes: this.node.bytes, chunkBytes: this.#pages.chunkBytes },
    ))
      yield await this.#pages.entry(number, signal);
  }

  async complete(
    local: FileSource,
    write: (offset: number, bytes: Uint8Array) => Promise<void>,
    options: TransferOptions,
  ): Promise<number> {
    const { chunkBytes } = this.#pages;
    const bytesTotal = this.node.bytes;
    const progress = { path: this.#path, bytesTotal, bytesDone: 0, bytesShared: 0, chunksDone: 0 };
    await forEachLimit(
      slicesOfRange({ start: 0, end: bytesTotal }, { bytes: bytesTotal, chunkBytes }),
      this.#concurrency(options.chunksInFlight ?? limits.chunksAheadDefault),
      async (slice, signal) => {
        const offset = slice.number * chunkBytes;
        const entry = await this.#pages.entry(slice.number, signal);
        const matches = await this.#matchesLocal(entry, offset, local);
        if (!matches) await write(offset, await this.#readSlice(slice, signal));
        progress.bytesDone += slice.bytes;
        progress.bytesShared += matches ? slice.bytes : 0;
        progress.chunksDone += 1;
        options.onProgress?.({ ...progress });
      },
      options.signal,
    );
    return progress.bytesShared;
  }

  /** Whether the local file already has this chunk. Bytes beyond its end count as zeros. */
  async #matchesLocal(entry: ManifestEntry, offset: number, local: FileSource): Promise<boolean> {
    if (offset >= local.bytes) return entry.kind === 'hole';
    if (offset + entry.bytes > local.bytes) return false;
    const bytes = await local.read(offset, entry.bytes);
    // Zeros are ranges that were not written yet; they need no hash.
    if (isZero(bytes)) return entry.kind === 'hole';
    return entry.kind === 'chunk' && (await this.#deps.hasher.name(bytes)) === entry.chunk;
  }

  /** The number of chunks to process concurrently. */
  #concurrency(wanted: number): number {
    return Math.max(1, Math.min(wanted, Math.floor(limits.readAheadBytesMax / this.#pages.chunkBytes)));
  }

  async #readSlice(
    slice: ChunkSlice,
    signal: AbortSignal,
    { fetch, cache }: Pick<ReadOptions, 'fetch' | 'cache'> = {},
  ): Promise<Uint8Array> {
    const { start, end } = slice.wanted;
    const isWhole = end - start === slice.bytes;
    if (this.#recent?.number === slice.number) return this.#recent.bytes.slice(start, end);
    const entry = await this.#pages.entry(slice.number, signal);
    if (entry.kind === 'hole') return new Uint8Array(end - start);
    const chunk = { path: this.#path, storageClass: this.#pages.storageClass, chunk: entry.chunk, bytes: entry.bytes };
    const part = fetch === 'blocks' ? await this.#readBlocks(chunk, slice.wanted, cache, signal) : undefined;
    if (part !== undefined) return part;
    const bytes = await this.#readChunk(chunk, signal);
    if (fetch === 'blocks') cache?.keep(chunk.chunk, 0, bytes);
    if (isWhole) return cache === undefined || cache.keepsCopies === true ? chunkBuffers.handOver(bytes) : bytes;
    this.#recent = { number: slice.number, bytes };
    return bytes.slice(start, end);
  }

  /** Reads a range from its enclosing blocks, from the cache or a seeder. Undefined if the whole chunk is needed. */
  async #readBlocks(
    chunk: ChunkToRead,
    range: ByteSpan,
    cache: ReadOptions['cache'],
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    const blocks = alignToBlocks(range, chunk.bytes);
    const bytes = blocks.end - blocks.start;
    const cached = await cache?.read(chunk.chunk, blocks);
    if (cached === undefined && bytes === chunk.bytes) return undefined;
    const found =
      cached ??
      (await this.#deps.bandwidth.run({ bytes, direction: 'down' }, signal, () =>
        this.#deps.reader.readBlocks(chunk, blocks, signal),
      ));
    if (cached === undefined && found !== undefined) cache?.keep(chunk.chunk, blocks.start, found);
    return found?.subarray(range.start - blocks.start, range.end - blocks.start);
  }

  async #readChunk(chunk: ChunkToRead, signal: AbortSignal): Promise<Uint8Array> {
    try {
      return await this.#deps.bandwidth.run({ bytes: chunk.bytes, direction: 'down' }, signal, () =>
        this.#deps.reader.read(chunk, signal),
      );
    } catch (error) {
      // A version that was pruned meanwhile loses its chunks: that is `changed`, not damage.
      const moved = isOffshoreError(error, 'chunk-unreachable') ? await this.#pages.check(signal) : undefined;
      if (moved === undefined) throw error;
      return this.#deps.bundles.read(bundledLocationOf(this.#path, this.node, moved), signal);
    }
  }
}
