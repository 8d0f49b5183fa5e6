// Port: computes chunk ids. Implementations: platform/hash-pool and platform/hashing, which hash off the main thread.
// Except in `nameOwned`, an implementation must not keep, change or detach the bytes: the caller sends them afterwards.

import type { ChunkId } from '../base/ids.ts';

export interface HashedChunk {
  /** SHA-256 of the bytes. */
  readonly chunk: ChunkId;
  /** CRC-32 (zlib) of each 64 KiB block, as `headers.crcs` carries them. */
  readonly blockCrcs: Uint32Array;
}

export interface ChunkHasher {
  /** Calls may resolve in any order. The caller limits their concurrency. */
  name(bytes: Uint8Array): Promise<ChunkId>;
  /**
   * Avoids a copy when the caller has the only view of a buffer. That view may be detached; the returned view replaces
   * it. `expected` is only an optimization.
   */
  nameOwned?(bytes: Uint8Array, expected?: ChunkId): Promise<{ readonly chunk: ChunkId; readonly bytes: Uint8Array }>;
  /**
   * Also computes the block checksums, for a caller that stores the chunk; a third more work. `midstates` are only an
   * optimization, and may be wrong.
   */
  hash(bytes: Uint8Array, midstates?: Uint8Array): Promise<HashedChunk>;
  /** The midstates of a recently hashed chunk. They let its receiver hash it in parallel (docs/decisions/0295). */
  midstatesOf?(chunk: ChunkId): Uint8Array | undefined;
  /** Computes only the block checksums, at a fraction of the cost of the chunk id. */
  checksums?(bytes: Uint8Array): Promise<Uint32Array>;
}
