// Reads a file version by byte range, for rechunking. Many new chunks may fall within one old chunk, which is read only
// once.

import { mapLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import { type ByteSpan, slicesOfRange } from '../core/chunk-plan.ts';

/** A version with its original chunk size. */
export interface ChunkedVersion {
  readonly bytes: number;
  readonly chunkBytes: number;
  isHole(number: number): boolean;
  chunk(number: number, length: number, signal: AbortSignal): Promise<Uint8Array>;
}

export class RechunkSource {
  readonly #version: ChunkedVersion;
  readonly #recent = new LruCache<number, Promise<Uint8Array>>(limits.chunksInFlightDefault);

  constructor(version: ChunkedVersion) {
    this.#version = version;
  }

  isHole(range: ByteSpan): boolean {
    for (const { number } of slicesOfRange(range, this.#version)) if (!this.#version.isHole(number)) return false;
    return true;
  }

  async read(range: ByteSpan, signal: AbortSignal): Promise<Uint8Array> {
    const bytes = new Uint8Array(range.end - range.start);
    const { chunkBytes } = this.#version;
    await mapLimit(
      slicesOfRange(range, this.#version),
      limits.chunksInFlightDefault,
      async ({ number, bytes: length, wanted }, inner) => {
        if (this.#version.isHole(number)) return;
        const chunk = await (bytes.length < chunkBytes
          ? this.#readCached(number, length, signal)
          : this.#version.chunk(number, length, inner));
        bytes.set(chunk.subarray(wanted.start, wanted.end), number * chunkBytes + wanted.start - range.start);
      },
      signal,
    );
    return bytes;
  }

  #readCached(number: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    const chunk = this.#recent.get(number) ?? this.#version.chunk(number, length, signal);
    this.#recent.set(number, chunk);
    // Do not cache a failure: the next reader retries.
    chunk.catch(() => this.#recent.delete(number));
    return chunk;
  }
}
