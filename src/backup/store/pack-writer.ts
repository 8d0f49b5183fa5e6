// Collects new blobs in packs, and uploads full packs while the next one fills. A blob enters the index only once its
// pack is durable.

import { hash } from 'node:crypto';
import { forEachLimit } from '../../async/for-each-limit.ts';
import { totalBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { type BlobCopy, packEntryBytes, toPackEntries } from './blob-table.ts';
import { compress } from './compression.ts';
import { type BackupFormat, newSalt, twinsOf } from './objects.ts';
import { packNameOf, packTrailer } from './pack-format.ts';
import { type BlobKind, copiesWanted } from './pack-index.ts';
import type { Repository } from './repository.ts';

interface OpenPack {
  readonly salt: string;
  readonly buffer: Uint8Array;
  readonly blobs: Pick<BlobCopy, 'id' | 'start' | 'end'>[];
  length: number;
}

export class PackWriter implements AsyncDisposable {
  uploadedBytes = 0;
  readonly #repository: Repository;
  readonly #format: BackupFormat;
  readonly #signal: AbortSignal;
  readonly #open = new Map<BlobKind, OpenPack>();
  readonly #pending = { chunk: new Set<string>(), metadata: new Set<string>() };
  /** They never reject. */
  readonly #uploads = new Set<Promise<void>>();
  readonly #freeBuffers: Uint8Array[] = [];
  #failure: { readonly error: unknown } | undefined;

  constructor(repository: Repository, format: BackupFormat, signal: AbortSignal) {
    this.#format = format;
    this.#repository = repository;
    this.#signal = signal;
  }

  /** Whether the blob will be stored after the next flush. */
  has(id: string, kind: BlobKind): boolean {
    return this.#pending[kind].has(id) || this.#repository.index.isStored(id, kind);
  }

  /** Returns the blob's id. */
  async addMetadata(bytes: Uint8Array): Promise<string> {
    const id = hash('sha256', bytes);
    await this.add(id, 'metadata', bytes);
    return id;
  }

  /** The caller may reuse `bytes` once this resolves. */
  async add(id: string, kind: BlobKind, bytes: Uint8Array): Promise<void> {
    if (this.has(id, kind)) return;
    this.#pending[kind].add(id);
    const encoded = await compress(bytes);
    while (!this.#open.has(kind) && this.#open.size + this.#uploads.size >= limits.backupPackBuffersMax)
      await Promise.race(this.#uploads);
    if (this.#failure !== undefined) throw this.#failure.error;
    const pack = this.#open.get(kind) ?? this.#beginPack(kind);
    const start = pack.length;
    for (const part of this.#repository.cipher.encrypt({ salt: pack.salt, offset: start, label: id }, encoded)) {
      pack.buffer.set(part, pack.length);
      pack.length += part.length;
    }
    pack.blobs.push({ id, start, end: pack.length });
    if (pack.length + packEntryBytes * pack.blobs.length >= limits.backupPackBytes) this.#startUpload(kind, pack);
  }

  /** Uploads all packs. The caller saves the index. */
  async flush(): Promise<void> {
    for (const [kind, pack] of this.#open) this.#startUpload(kind, pack);
    await Promise.all(this.#uploads);
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#uploads);
  }

  #beginPack(kind: BlobKind): OpenPack {
    // The last blob may be a chunk, or a block with the largest row of the state.
    const buffer = this.#freeBuffers.pop() ?? Buffer.allocUnsafeSlow(limits.backupPackBytes + 2 * limits.chunkBytesMax);
    const pack = { salt: newSalt(this.#repository), buffer, blobs: [], length: 0 };
    this.#open.set(kind, pack);
    return pack;
  }

  #startUpload(kind: BlobKind, pack: OpenPack): void {
    this.#open.delete(kind);
    const upload = this.#upload(kind, pack)
      .catch((error: unknown) => {
        this.#failure ??= { error };
      })
      .finally(() => this.#uploads.delete(upload));
    this.#uploads.add(upload);
  }

  async #upload(kind: BlobKind, { salt, buffer, blobs, length }: OpenPack): Promise<void> {
    const { target, cipher, index } = this.#repository;
    const entries = toPackEntries(blobs);
    const parts = [buffer.subarray(0, length), ...packTrailer(cipher, { salt, offset: length }, entries)];
    const put = async (name: string, signal: AbortSignal): Promise<void> => {
      await target.put(name, parts, signal);
      index.set({ name, bytes: totalBytes(parts), entries });
      this.uploadedBytes += totalBytes(parts);
    };
    const name = packNameOf(salt, this.#format);
    await forEachLimit(kind === 'chunk' ? [name] : twinsOf(name), copiesWanted[kind], put, this.#signal);
    for (const { id } of blobs) this.#pending[kind].delete(id);
    this.#freeBuffers.push(buffer);
  }
}
