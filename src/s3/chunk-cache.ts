// An LRU cache of verified bytes, keyed by chunk id. It admits a chunk on its second read, and is cleared when the role
// is idle. A request can look up a chunk only after a tracker has given it the chunk's id, so users can share the
// cache.

import { registerReclaimableMemory } from '../async/reclaimable-memory.ts';
import type { ByteRange } from '../base/byte-range.ts';
import { KiB, limits } from '../base/limits.ts';
import { LruCache } from '../base/lru-cache.ts';
import type { BlockCache } from '../client/read/block-cache.ts';

interface CachedRange {
  readonly start: number;
  readonly bytes: Uint8Array;
}

export class ChunkCache implements BlockCache {
  readonly keepsCopies = true;
  /** Ids that were read once, in two generations. */
  #seen = { young: new Set<string>(), old: new Set<string>() };
  readonly #entries: LruCache<string, CachedRange>;

  constructor(bytesMax: number) {
    this.#entries = new LruCache(bytesMax, { weightOf: ({ bytes }) => bytes.buffer.byteLength + KiB });
    registerReclaimableMemory(this);
  }

  releaseMemory(): void {
    this.#entries.clear();
  }

  async read(id: string, { start, end }: ByteRange): Promise<Uint8Array | undefined> {
    const cached = this.#entries.get(id);
    if (cached === undefined || start < cached.start || end > cached.start + cached.bytes.length) return undefined;
    return cached.bytes.subarray(start - cached.start, end - cached.start);
  }

  /** Keeps one range per chunk, the most recent one. */
  keep(id: string, start: number, bytes: Uint8Array): void {
    if (this.#wasSeen(id)) this.#entries.set(id, { start, bytes: new Uint8Array(bytes) });
  }

  #wasSeen(id: string): boolean {
    const { young, old } = this.#seen;
    if (young.has(id) || old.has(id)) return true;
    if (young.add(id).size >= limits.s3CacheSeenMax) this.#seen = { young: new Set(), old: young };
    return false;
  }
}
