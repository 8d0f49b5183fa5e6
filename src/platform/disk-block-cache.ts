// An LRU cache of verified blocks in a local directory. Each id has a sparse file, in which each block has a fixed
// offset and is preceded by its length and a checksum. A missing, corrupt or partly written block is therefore detected
// on read, and two processes that write the same block write the same bytes. A block that cannot be read is fetched
// from the cluster again.

import { constants } from 'node:fs';
import * as fs from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { getSystemErrorMap } from 'node:util';
import { crc32 } from 'node:zlib';
import { equalBytes } from '../base/bytes.ts';
import { messageOf, OffshoreError } from '../base/errors.ts';
import type { ChunkId, ContentId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import { errnoCodeOf } from './errno-code.ts';
import { nodeClock } from './node-clock.ts';

export interface DiskCacheOptions {
  readonly folder: string;
  /** Two processes that use one directory share this limit, provided that both use the same value. */
  readonly bytesMax: number;
}

type CachedId = ChunkId | ContentId;

interface CacheFile {
  readonly path: string;
  /** The disk space that it occupies. */
  readonly bytes: number;
  /** The time of its last use. */
  readonly second: number;
}

/** A different file format must use a different directory name. */
const cacheDirectoryName = 'offshore-blocks-1';
/** The header of each block: its length, then its checksum. */
const headerBytes = 8;
/** The usual allocation unit of a file system. */
const pageBytes = 4096;

/** Throws if the directory cannot be used. */
export async function openDiskCache({ folder, bytesMax }: DiskCacheOptions): Promise<BlockCache> {
  const cacheDirectory = join(folder, cacheDirectoryName);
  const probe = join(cacheDirectory, `probe-${process.pid}`);
  try {
    await ensureDirectory(folder);
    await ensureDirectory(cacheDirectory);
    const { uid, mode } = await fs.lstat(cacheDirectory);
    // Programs receive these bytes as cluster data, so no other user may be able to write them.
    if (uid !== process.getuid?.() || (mode & 0o022) !== 0)
      throw new Error(`${cacheDirectory} is writable by other users`);
    await fs.writeFile(probe, '');
    await fs.rm(probe);
  } catch (error) {
    throw new OffshoreError(
      'bad-option',
      { folder },
      { message: `${folder} cannot be used as a cache: ${reasonOf(error)}` },
    );
  }
  return new DiskBlockCache(cacheDirectory, bytesMax);
}

class DiskBlockCache implements BlockCache {
  readonly #directory: string;
  readonly #bytesMax: number;
  /** Bytes written since the last scan of the directory. Starts as infinity to force a first scan. */
  #newBytes = Number.POSITIVE_INFINITY;
  #scannedMs = Number.NEGATIVE_INFINITY;
  #queuedBytes = 0;
  #writing: Promise<void> = Promise.resolve();

  constructor(directory: string, bytesMax: number) {
    this.#directory = directory;
    this.#bytesMax = bytesMax;
  }

  async read(id: CachedId, range: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined> {
    const first = range.start / limits.blockBytes;
    const bytes = new Uint8Array(range.end - range.start);
    const headers = new Uint8Array(Math.ceil(bytes.length / limits.blockBytes) * headerBytes);
    try {
      const file = await fs.open(this.#pathOf(id), constants.O_RDONLY);
      try {
        await file.readv(interleave(headers, bytes), offsetOf(first));
        if (!equalBytes(headers, headersOf(id, first, bytes))) return undefined;
        const now = new Date(nodeClock.wallMs());
        await file.utimes(now, now);
        return bytes;
      } finally {
        await file.close();
      }
    } catch {
      return undefined;
    }
  }

  keep(id: CachedId, start: number, bytes: Uint8Array): void {
    if (this.#queuedBytes + bytes.length > limits.diskCacheWaitingBytesMax) return;
    this.#queuedBytes += bytes.length;
    this.#writing = this.#writing.then(async () => {
      // If the disk is full or broken, the block is not cached, and reads are unaffected.
      await this.#write(id, start / limits.blockBytes, bytes).catch(() => undefined);
      this.#queuedBytes -= bytes.length;
    });
  }

  async #write(id: CachedId, first: number, bytes: Uint8Array): Promise<void> {
    if (!(await this.#ensureFreeSpace())) return;
    const path = this.#pathOf(id);
    await ensureDirectory(dirname(path));
    const file = await fs.open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
    try {
      await file.writev(interleave(headersOf(id, first, bytes), bytes), offsetOf(first));
    } finally {
      await file.close();
    }
    // The first and last disk pages that it occupies may be nearly empty.
    this.#newBytes += bytes.length + 2 * pageBytes;
  }

  /** Whether the disk has enough free space for other users. Periodically scans the directory and evicts files. */
  async #ensureFreeSpace(): Promise<boolean> {
    const { bsize, blocks, bavail } = await fs.statfs(this.#directory);
    // A tracker or seeder on this disk stops accepting writes at half this much free space.
    const reservedBytes = 2 * Math.min(limits.diskLowBytes, limits.diskLowShare * blocks * bsize);
    const shortfallBytes = reservedBytes - bavail * bsize;
    const isScanDue = nodeClock.monotonicMs() - this.#scannedMs >= limits.diskCacheLookMs;
    if (this.#newBytes >= limits.diskCacheStepShare * this.#bytesMax || (shortfallBytes > 0 && isScanDue)) {
      await this.#evict(shortfallBytes);
      this.#newBytes = 0;
      this.#scannedMs = nodeClock.monotonicMs();
    }
    return shortfallBytes <= 0;
  }

  /**
   * Evicts the least recently used files, until `shortfallBytes` are freed and two processes can both write for a
   * while within the limit.
   */
  async #evict(shortfallBytes: number): Promise<void> {
    let sum = 0;
    const bySecond = new Map<number, number>();
    for await (const { bytes, second } of this.#files()) {
      sum += bytes;
      bySecond.set(second, (bySecond.get(second) ?? 0) + bytes);
    }
    let excess = Math.max(shortfallBytes, sum - (1 - 2 * limits.diskCacheStepShare) * this.#bytesMax);
    if (excess <= 0) return;
    // Evict all files last used before this second, and as many as necessary of those last used during it.
    let last = Number.POSITIVE_INFINITY;
    for (const [second, bytes] of [...bySecond].sort(([left], [right]) => left - right)) {
      if (bytes >= excess) {
        last = second;
        break;
      }
      excess -= bytes;
    }
    for await (const { path, bytes, second } of this.#files()) {
      if (second > last || (second === last && excess <= 0)) continue;
      await fs.rm(path, { force: true });
      if (second === last) excess -= bytes;
    }
  }

  async *#files(): AsyncGenerator<CacheFile, void, undefined> {
    for (const directory of await fs.readdir(this.#directory, { withFileTypes: true })) {
      if (!directory.isDirectory()) continue;
      for await (const { name } of await fs.opendir(join(this.#directory, directory.name))) {
        const path = join(this.#directory, directory.name, name);
        // Another process may have removed it.
        const stats = await fs.lstat(path).catch(() => undefined);
        if (stats !== undefined) yield { path, bytes: stats.blocks * 512, second: Math.floor(stats.mtimeMs / 1000) };
      }
    }
  }

  #pathOf(id: CachedId): string {
    return join(this.#directory, id.slice(0, 2), id);
  }
}

/** An existing path is accepted. If it is unusable, the first write into it fails. */
async function ensureDirectory(path: string): Promise<void> {
  await fs.mkdir(path, { mode: 0o700 }).catch((error: unknown) => {
    if (errnoCodeOf(error) !== 'EEXIST') throw error;
  });
}

function offsetOf(block: number): number {
  return block * (headerBytes + limits.blockBytes);
}

/** Interleaves headers and blocks in their on-disk order. */
function interleave(headers: Uint8Array, bytes: Uint8Array): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let at = 0, head = 0; at < bytes.length; at += limits.blockBytes, head += headerBytes) {
    parts.push(headers.subarray(head, head + headerBytes), bytes.subarray(at, at + limits.blockBytes));
  }
  return parts;
}

/** The checksum also covers the id and the block number. */
function headersOf(id: CachedId, first: number, bytes: Uint8Array): Uint8Array {
  const count = Math.ceil(bytes.length / limits.blockBytes);
  const headers = new DataView(new ArrayBuffer(count * headerBytes));
  for (let i = 0; i < count; i += 1) {
    const block = bytes.subarray(i * limits.blockBytes, (i + 1) * limits.blockBytes);
    headers.setUint32(i * headerBytes, block.length);
    headers.setUint32(i * headerBytes + 4, crc32(block, crc32(`${id}/${first + i}`)));
  }
  return new Uint8Array(headers.buffer);
}

function reasonOf(error: unknown): string {
  const number = error instanceof Error && 'errno' in error ? Number(error.errno) : 0;
  return getSystemErrorMap().get(number)?.[1] ?? messageOf(error);
}
