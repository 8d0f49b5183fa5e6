// Verified bytes in memory, by the id of their chunk; those that were used longest ago make room. A request finds a chunk here only after a tracker has
// given it the chunk's id, so users can share them.

import type { ByteRange } from '../base/byte-range.ts';
import { KiB } from '../base/limits.ts';
import type { BlockCache } from '../client/read/block-cache.ts';

interface Kept {
  readonly start: number;
  readonly bytes: Uint8Array;
}

export class ChunkCache implements BlockCache {
  readonly #bytesMax: number;
  readonly #kept = new Map<string, Kept>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  async read(id: string, { start, end }: ByteRange): Promise<Uint8Array | undefined> {
    const kept = this.#kept.get(id);
    if (kept === undefined || start < kept.start || end > kept.start + kept.bytes.length) return undefined;
    this.#kept.delete(id);
    this.#kept.set(id, kept);
    return kept.bytes.subarray(start - kept.start, end - kept.start);
  }

  /** One range of each chunk: the one that came last. */
  keep(id: string, start: number, bytes: Uint8Array): void {
    this.#drop(id);
    // A small part of a larger buffer would keep all of that alive.
    const own = bytes.buffer.byteLength > 2 * bytes.length ? new Uint8Array(bytes) : bytes;
    this.#kept.set(id, { start, bytes: own });
    this.#bytes += weightOf(own);
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= this.#bytesMax) return;
      this.#drop(oldest);
    }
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
