// Port: naming a chunk by its bytes. Implementation: platform/hash-pool, which computes off the main thread.
// Except in `nameOwned`, an implementation must not keep, change or detach the bytes: the caller sends them afterwards.

import type { ChunkId } from '../base/ids.ts';

export interface HashedChunk {
  /** SHA-256 of the bytes. */
  readonly chunk: ChunkId;
  /** CRC-32 (zlib) of each 64 KiB block, as `headers.crcs` carries them. */
  readonly blockCrcs: Uint32Array;
}

export interface ChunkHasher {
  /** Answers in any order; the caller bounds how many it asks for at once. */
  name(bytes: Uint8Array): Promise<ChunkId>;
  /** Spares a copy where the caller has the only view of a buffer. That view may be detached; the returned one replaces it. */
  nameOwned?(bytes: Uint8Array): Promise<{ readonly chunk: ChunkId; readonly bytes: Uint8Array }>;
  /** The checksums too, for whoever stores the chunk; a third more work. */
  hash(bytes: Uint8Array): Promise<HashedChunk>;
  /** Only the checksums, which cost a fraction of the name. */
  checksums?(bytes: Uint8Array): Promise<Uint32Array>;
}
