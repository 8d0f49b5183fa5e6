// An open small file that is stored in a bundle. It is read whole, once, on first access. If the leader has moved it to
// another chunk meanwhile, the new location of the same version is fetched from the trackers.

import { mustNotBeAborted } from '../../async/abort.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { ByteSpan } from '../core/chunk-plan.ts';
import type { FileSource, ReadOptions, RemoteFile, TransferOptions } from '../remote-files.ts';
import type { Bandwidth } from '../wire/bandwidth.ts';
import type { BlockCache } from './block-cache.ts';
import type { BundledLocation, BundleReader } from './bundle-reader.ts';

export interface BundledFileDeps {
  readonly bundles: BundleReader;
  readonly hasher: ChunkHasher;
  readonly bandwidth: Bandwidth;
  /**
   * Reads the same version from its current location; undefined if it has not moved. Throws `changed` if it is gone.
   */
  readonly readMoved: (location: BundledLocation, signal: AbortSignal) => Promise<Uint8Array | undefined>;
}

export class BundledRemoteFile implements RemoteFile {
  readonly node: NodeInfo;
  readonly #location: BundledLocation;
  readonly #deps: BundledFileDeps;
  #bytes: Uint8Array | undefined;

  constructor(node: NodeInfo, location: BundledLocation, deps: BundledFileDeps) {
    this.node = node;
    this.#location = location;
    this.#deps = deps;
  }

  get chunkBytes(): number {
    return this.#location.chunkBytes;
  }

  async *read(range: ByteSpan, options: ReadOptions): AsyncGenerator<Uint8Array, void, undefined> {
    mustNotBeAborted(options.signal);
    const [start, end] = [Math.max(0, range.start), Math.max(0, Math.min(range.end, this.node.bytes))];
    if (start >= end) return;
    const part = (await this.#load(options.signal, options.cache)).slice(start, end);
    options.onProgress?.({
      path: this.#location.path,
      bytesTotal: part.length,
      bytesDone: part.length,
      bytesShared: 0,
      chunksDone: 1,
    });
    yield part;
  }

  /** Yields the entry that the file would have as a chunk of its own. */
  async *entries(signal: AbortSignal): AsyncGenerator<ManifestEntry, void, undefined> {
    const bytes = await this.#load(signal);
    yield { kind: 'chunk', chunk: await this.#deps.hasher.name(bytes), bytes: bytes.length };
  }

  async complete(
    local: FileSource,
    write: (offset: number, bytes: Uint8Array) => Promise<void>,
    options: TransferOptions,
  ): Promise<number> {
    const { bytes } = this.node;
    const matches =
      local.bytes >= bytes && (await this.#deps.bundles.verify(this.#location, await local.read(0, bytes)));
    if (!matches) await write(0, await this.#load(options.signal));
    const bytesShared = matches ? bytes : 0;
    options.onProgress?.({
      path: this.#location.path,
      bytesTotal: bytes,
      bytesDone: bytes,
      bytesShared,
      chunksDone: 1,
    });
    return bytesShared;
  }

  async #load(signal: AbortSignal, cache?: BlockCache): Promise<Uint8Array> {
    if (this.#bytes !== undefined) return this.#bytes;
    const { bytes, contentId } = this.node;
    const cached = contentId === undefined ? undefined : await cache?.read(contentId, { start: 0, end: bytes });
    this.#bytes =
      cached ?? (await this.#deps.bandwidth.run({ bytes, direction: 'down' }, signal, () => this.#read(signal)));
    if (cached === undefined && contentId !== undefined) cache?.keep(contentId, 0, this.#bytes);
    return this.#bytes;
  }

  async #read(signal: AbortSignal): Promise<Uint8Array> {
    try {
      return await this.#deps.bundles.read(this.#location, signal);
    } catch (error) {
      const moved = isOffshoreError(error, 'chunk-unreachable')
        ? await this.#deps.readMoved(this.#location, signal)
        : undefined;
      if (moved === undefined) throw error;
      return moved;
    }
  }
}
