// Reads a small file from its bundle: fetches only the file's range, and verifies it against the content id. If that
// fails, it reads the whole chunk from any available copies or shards.

import { Coalesce } from '../../async/coalesce.ts';
import { hedge } from '../../async/hedge.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ContentId } from '../../base/ids.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { Sha256 } from '../../model/chunk.ts';
import type { ChunkPart } from '../../model/chunk-parts.ts';
import type { SeederInfo } from '../../model/layout.ts';
import { contentIdOf } from '../../model/manifest.ts';
import type { BundleChunk } from '../../model/operation.ts';
import { type ErasureCode, isCut, parseStorageClass } from '../../model/storage-class.ts';
import { askHedged } from '../wire/ask-hedged.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import type { SeederClient } from '../wire/seeder-client.ts';
import type { ChunkReader } from './chunk-reader.ts';
import { readDataShards, type ShardPart } from './data-shards.ts';
import type { Doubts } from './doubts.ts';

/** The location of a small file, and its expected content id. */
export interface BundledLocation extends ChunkPart {
  readonly path: string;
  readonly storageClass: string;
  readonly bundle: BundleChunk;
  readonly chunkBytes: number;
  readonly contentId: ContentId | undefined;
}

export interface BundleReaderDeps {
  readonly layouts: LayoutCache;
  readonly seeders: SeederClient;
  readonly reader: ChunkReader;
  readonly doubts: Doubts;
  readonly hasher: ChunkHasher;
  readonly sha256: Sha256;
  readonly clock: Clock;
}

export class BundleReader {
  readonly #deps: BundleReaderDeps;
  readonly #inFlight = new Coalesce<string, Uint8Array>();
  /** The last chunk that was read whole: its other files are often read next. */
  #recent: { readonly key: string; readonly bytes: Uint8Array } | undefined;

  constructor(deps: BundleReaderDeps) {
    this.#deps = deps;
  }

  /** Throws the same errors as `ChunkReader.read`. */
  async read(location: BundledLocation, signal: AbortSignal): Promise<Uint8Array> {
    const parsed = parseStorageClass(location.storageClass);
    if (this.#recent?.key === cacheKeyOf(location)) return this.#readFromBundle(location, signal);
    if (parsed?.kind === 'ec' && isCut(parsed, location.bundle.bytes))
      return this.#readFromShards(location, parsed, signal);
    const bundle = { storageClass: location.storageClass, chunk: location.bundle.chunk, bytes: location.bundle.bytes };
    const shared = await this.#deps.reader.readShared(
      bundle,
      location,
      (found) => this.verify(location, found),
      signal,
    );
    return shared ?? (await this.#readFromCopies(location, signal)) ?? this.#readFromBundle(location, signal);
  }

  /** Reads the whole chunk. Concurrent and consecutive readers share the same bytes. */
  async readBundle(location: Omit<BundledLocation, 'contentId'>, signal: AbortSignal): Promise<Uint8Array> {
    const { path, storageClass, bundle } = location;
    const key = cacheKeyOf(location);
    if (this.#recent?.key === key) return this.#recent.bytes;
    const bytes = await this.#inFlight.run(key, signal, (inner) =>
      this.#deps.reader.read({ path, storageClass, ...bundle, isBundle: true }, inner),
    );
    this.#recent = { key, bytes };
    return bytes;
  }

  async verify({ bytes, chunkBytes, contentId }: BundledLocation, found: Uint8Array): Promise<boolean> {
    if (found.length !== bytes) return false;
    const entries = [{ kind: 'chunk', chunk: await this.#deps.hasher.name(found), bytes } as const];
    return contentIdOf({ bytes, chunkBytes, entries }, this.#deps.sha256) === contentId;
  }

  async #readFromBundle(location: BundledLocation, signal: AbortSignal): Promise<Uint8Array> {
    const { path, bundle, offset, bytes } = location;
    const part = (await this.readBundle(location, signal)).slice(offset, offset + bytes);
    if (!(await this.verify(location, part))) throw new OffshoreError('chunk-corrupt', { path, chunk: bundle.chunk });
    return part;
  }

  /** Undefined if no seeder returned the right bytes at the first attempt. */
  async #readFromCopies(location: BundledLocation, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { layouts, reader, seeders, clock } = this.#deps;
    const { storageClass, bundle } = location;
    try {
      const layout = layouts.peek() ?? (await layouts.current(signal));
      const copies = reader.copiesOf({ storageClass, ...bundle }, layout);
      const readPart = (copy: SeederInfo, inner: AbortSignal): Promise<Uint8Array> =>
        this.#readCopy(copy, location, inner);
      return copies.length === 0
        ? undefined
        : await askHedged(copies, readPart, seeders.readHedging, { client: seeders, clock }, signal);
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      return undefined;
    }
  }

  async #readCopy(copy: SeederInfo, location: BundledLocation, signal: AbortSignal): Promise<Uint8Array> {
    const { seeders, doubts } = this.#deps;
    const {
      storageClass,
      bundle: { chunk },
    } = location;
    const found = await seeders.getPart(copy, { storageClass, chunk }, location, signal);
    if (await this.verify(location, found)) return found;
    seeders.blame(copy);
    doubts.tell(copy, { storageClass, chunk });
    throw new OffshoreError('chunk-corrupt', { chunk, node: copy.name });
  }

  /**
   * Reads only the file's range. If that fails or is slow, reads the whole chunk, which other shards can reconstruct.
   */
  async #readFromShards(location: BundledLocation, code: ErasureCode, signal: AbortSignal): Promise<Uint8Array> {
    const { seeders, clock } = this.#deps;
    let failure: unknown;
    const part = (inner: AbortSignal): Promise<Uint8Array> => this.#readShardRanges(location, code, { signal, inner });
    const whole = (inner: AbortSignal): Promise<Uint8Array> =>
      this.#readFromBundle(location, inner).catch((error: unknown) => {
        failure = error;
        throw error;
      });
    try {
      const options = { delayMs: seeders.hedgeReadMs, budget: seeders.readHedges };
      return await hedge([part, whole], options, clock, signal);
    } catch (error) {
      throw signal.aborted ? error : (failure ?? error);
    }
  }

  async #readShardRanges(
    location: BundledLocation,
    code: ErasureCode,
    signals: { readonly signal: AbortSignal; readonly inner: AbortSignal },
  ): Promise<Uint8Array> {
    const {
      storageClass,
      bundle: { chunk, bytes },
    } = location;
    const readPart = ({ seeder, shard, ...part }: ShardPart, each: AbortSignal): Promise<Uint8Array> =>
      this.#deps.seeders.getPart(seeder, { storageClass, chunk, shard }, part, each);
    const found = await readDataShards({ chunk, bytes, code }, location, readPart, this.#deps, signals);
    if (!(await this.verify(location, found))) throw new OffshoreError('chunk-corrupt', { chunk });
    return found;
  }
}

function cacheKeyOf({ storageClass, bundle }: Pick<BundledLocation, 'storageClass' | 'bundle'>): string {
  return `${storageClass} ${bundle.chunk}`;
}
