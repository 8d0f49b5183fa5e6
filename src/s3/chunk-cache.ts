// An LRU cache of verified bytes, keyed by chunk id. It admits a chunk on its second read, and is cleared when the role
// is idle. A request can look up a chunk only after a tracker has given it the chunk's id, so users can share the
// cache.

import { registerSpareMemory } from '../async/spare-memory.ts';
import type { ByteRange } from '../base/byte-range.ts';
import { KiB, limits } from '../base/limits.ts';
import type { BlockCache } from '../client/read/block-cache.ts';

interface Kept {
  readonly start: number;
  readonly bytes: Uint8Array;
}

export class ChunkCache implements BlockCache {
  readonly keepsCopies = true;
  /** Ids that were read once, in two generations. */
  #seen = { young: new Set<string>(), old: new Set<string>() };
  readonly #bytesMax: number;
  readonly #kept = new Map<string, Kept>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    registerSpareMemory(this);
  }

  releaseMemory(): void {
    this.#kept.clear();
    this.#bytes = 0;
  }

  async read(id: string, { start, end }: ByteRange): Promise<Uint8Array | undefined> {
    const kept = this.#kept.get(id);
    if (kept === undefined || start < kept.start || end > kept.start + kept.bytes.length) return undefined;
    this.#kept.delete(id);
    this.#kept.set(id, kept);
    return kept.bytes.subarray(start - kept.start, end - kept.start);
  }

  /** Keeps one range per chunk, the most recent one. */
  keep(id: string, start: number, bytes: Uint8Array): void {
    if (!this.#wasSeen(id)) return;
    this.#drop(id);
    const own = new Uint8Array(bytes);
    this.#kept.set(id, { start, bytes: own });
    this.#bytes += weightOf(own);
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= this.#bytesMax) return;
      this.#drop(oldest);
    }
  }

  #wasSeen(id: string): boolean {
    const { young, old } = this.#seen;
    if (young.has(id) || old.has(id)) return true;
    if (young.add(id).size >= limits.s3CacheSeenMax) this.#seen = { young: new Set(), old: young };
    return false;
  }

  #drop(id: string): void {
    const kept = this.#kept.get(id);
    if (kept !== undefined) this.#bytes -= weightOf(kept.bytes);
    this.#kept.delete(id);
  }
}

function weightOf(bytes: Uint8Array): number {
  return bytes.buffer.byteLength + KiB;
}
