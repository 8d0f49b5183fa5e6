// Port: naming a chunk by its bytes. Implementations: platform/hash-pool and platform/hashing, which compute off the main thread.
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
  /** Spares a copy where the caller has the only view of a buffer. That view may be detached; the returned one replaces it. `expected` only saves time. */
  nameOwned?(bytes: Uint8Array, expected?: ChunkId): Promise<{ readonly chunk: ChunkId; readonly bytes: Uint8Array }>;
  /** The checksums too, for a caller that stores the chunk; a third more work. `midstates` only save time, and may be wrong. */
  hash(bytes: Uint8Array, midstates?: Uint8Array): Promise<HashedChunk>;
  /** Of a chunk that was just hashed here. With them, its receiver can hash it in parallel (docs/decisions/0295). */
  midstatesOf?(chunk: ChunkId): Uint8Array | undefined;
  /** Only the checksums, which cost a fraction of the name. */
  checksums?(bytes: Uint8Array): Promise<Uint32Array>;
}
