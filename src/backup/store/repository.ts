// An opened backup: its target, its key and its index. Reads blobs from any intact copy, and notes damaged copies in the
// index. It returns only bytes that the cipher has authenticated under the blob's id.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { forEachLimit } from '../../async/for-each-limit.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import { partsOf } from '../../base/parts.ts';
import { decodeShape, type Shape } from '../../base/shape.ts';
import type { BackupTarget } from '../target.ts';
import type { BlobCopy, Pack } from './blob-table.ts';
import { BackupCipher, type DecryptOwned } from './cipher.ts';
import { decompress, type EncodedBlob } from './compression.ts';
import { type BackupStore, withSecondRead } from './objects.ts';
import { blobPlaceOf, decryptBlob } from './pack-format.ts';
import { PackIndex } from './pack-index.ts';

export interface RepositoryDeps {
  readonly drawSecret: () => string;
  /** For the time at which a pack is retired. */
  readonly nowMs: () => number;
  readonly decryptOwned?: DecryptOwned;
}

export interface FetchedBlob {
  readonly id: string;
  /** Undefined if there is no intact copy. */
  readonly bytes: Uint8Array | undefined;
}

export class Repository implements BackupStore {
  readonly target: BackupTarget;
  readonly cipher: BackupCipher;
  readonly drawSecret: () => string;
  readonly index: PackIndex;
  /** A runner reads the same lists in every round. */
  readonly lists = new LruCache<string, Uint8Array>(limits.backupCacheBytes, {
    weightOf: ({ buffer }) => 200 + buffer.byteLength,
  });
  /** The newest point that a round has seen or written, even if the target no longer lists it. */
  lastPoint: string | undefined;

  readonly #decryptOwned: DecryptOwned | undefined;

  constructor(target: BackupTarget, key: Uint8Array, { drawSecret, nowMs, decryptOwned }: RepositoryDeps) {
    this.#decryptOwned = decryptOwned;
    this.target = target;
    this.cipher = new BackupCipher(key);
    this.drawSecret = drawSecret;
    this.index = new PackIndex(this, nowMs);
  }

  /** With the size of a chunk, the result may be a pooled buffer. */
  async read(
    { id, bytes: expectedBytes }: { readonly id: string; readonly bytes?: number },
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    for (const copy of this.index.copiesOf(id)) {
      const bytes = await withSecondRead(() => this.#readCopy(copy, expectedBytes, signal));
      if (bytes !== undefined) return bytes;
      this.index.markDamaged(copy.pack.name, (blob) => blob.id === id);
    }
    return undefined;
  }

  /** Reads small blobs in order. Neighbours in a pack share one request. */
  async *readMetadata(ids: readonly string[], signal: AbortSignal): AsyncGenerator<FetchedBlob, void, undefined> {
    for (const part of partsOf(ids, limits.backupReadBlobsMax)) {
      const found = await this.#readRuns(
        part.filter((id) => !this.lists.has(id)),
        signal,
      );
      const cached = part.map((id) => this.lists.get(id));
      for (const [at, id] of part.entries()) {
        const encoded = found.get(id);
        yield {
          id,
          bytes: cached[at] ?? (await (encoded === undefined ? this.read({ id }, signal) : decompress(encoded))),
        };
      }
    }
  }

  /** `items` is undefined for a list that is lost. */
  async *readLists<Item>(
    ids: readonly string[],
    shape: Shape<readonly Item[]>,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly id: string; readonly items: readonly Item[] | undefined }, void, undefined> {
    for await (const { id, bytes } of this.readMetadata(ids, signal)) {
      if (bytes !== undefined) this.lists.set(id, bytes);
      yield { id, items: bytes && decodeShape(shape, bytes) };
    }
  }

  async #readCopy(
    copy: BlobCopy,
    expectedBytes: number | undefined,
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    const length = copy.end - copy.start;
    const into =
      expectedBytes !== undefined && length >= limits.pooledBytesMin ? chunkBuffers.takeAligned(length) : undefined;
    const sealed = (await this.target.get(copy.pack.name, { ...copy, into }, signal)) ?? emptyBytes;
    const encoded =
      this.#decryptOwned !== undefined && sealed.buffer === into?.buffer
        ? await this.cipher.decryptOwned(blobPlaceOf(copy), sealed, this.#decryptOwned)
        : this.cipher.decrypt(blobPlaceOf(copy), sealed);
    const bytes = encoded && (await decompress(encoded, expectedBytes));
    if (encoded !== undefined && bytes !== encoded.bytes) chunkBuffers.release(encoded.bytes);
    return bytes;
  }

  async #readRuns(ids: readonly string[], signal: AbortSignal): Promise<ReadonlyMap<string, EncodedBlob | undefined>> {
    const copies = ids.flatMap((id) => this.index.copiesOf(id).slice(0, 1));
    copies.sort((left, right) =>
      left.pack === right.pack ? left.start - right.start : left.pack.name < right.pack.name ? -1 : 1,
    );
    const runs: { readonly pack: Pack; readonly start: number; end: number; readonly copies: BlobCopy[] }[] = [];
    for (const copy of copies) {
      const run = runs.at(-1);
      const isNear =
        run?.pack === copy.pack &&
        copy.start - run.end <= limits.backupReadGapBytesMax &&
        copy.end - run.start <= limits.chunkBytesMax;
      if (isNear) Object.assign(run, { end: copy.end }).copies.push(copy);
      else runs.push({ ...copy, copies: [copy] });
    }
    const found = new Map<string, EncodedBlob | undefined>();
    await forEachLimit(
      runs,
      limits.backupRequestsInFlight,
      async (run, inner) => {
        const fetched = { bytes: await this.target.get(run.pack.name, run, inner), offset: run.start };
        for (const copy of run.copies) found.set(copy.id, decryptBlob(this.cipher, copy, fetched));
      },
      signal,
    );
    return found;
  }
}
