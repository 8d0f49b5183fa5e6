// The hasher for processors without SHA instructions. The first node to hash a large chunk sends its midstates with the
// chunk, and the other nodes verify it in parallel lanes. Small bodies that arrive together share the lanes.

import { Semaphore } from '../../async/semaphore.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { ChunkHasher, HashedChunk } from '../../erasure/chunk-hasher.ts';
import { expectBodies } from '../expect-bodies.ts';
import { type HashPool, hashInline } from '../hash-pool.ts';
import { LaneBatches } from './lane-batches.ts';
import type { HashMode, Sha256Lanes } from './sha256-lanes.ts';

export interface LaneOptions {
  readonly threads: number;
  /** Longer bodies are hashed on another thread. */
  readonly inlineBytesMax?: number | undefined;
}

/** `pool` only computes checksums. */
export function laneHasher(
  pool: HashPool,
  lanes: Sha256Lanes,
  { threads, inlineBytesMax = limits.laneBodyBytesMax }: LaneOptions,
): HashPool & Required<Pick<ChunkHasher, 'midstatesOf'>> {
  const slots = new Semaphore({ permits: threads, waitersMax: limits.hashQueueMax });
  const closing = new AbortController();
  const midstateCache = new LruCache<ChunkId, Uint8Array>(limits.midstatesKeptMax);
  const batches = new LaneBatches(lanes);

  async function compute(bytes: Uint8Array, mode: HashMode, midstates?: Uint8Array): Promise<ChunkId> {
    if (bytes.length < limits.largeHashBytesMin) return mode === 'inline' ? batches.name(bytes) : lanes.name(bytes);
    const chunk = midstates && (await lanes.hashFrom(bytes, midstates));
    const hashed = midstates && chunk ? { chunk, midstates } : await lanes.hash(bytes, mode);
    midstateCache.set(hashed.chunk, hashed.midstates);
    return hashed.chunk;
  }

  function name(bytes: Uint8Array, midstates?: Uint8Array): Promise<ChunkId> {
    if (bytes.length <= inlineBytesMax) return compute(bytes, 'inline', midstates);
    return slots.run(closing.signal, () => compute(bytes, 'thread', midstates));
  }

  expectBodies();
  return {
    name: (bytes) => name(bytes),
    nameOwned: async (bytes) => ({ chunk: await name(bytes), bytes }),
    hash: async (bytes, midstates): Promise<HashedChunk> =>
      bytes.length < limits.laneBodyBytesMin
        ? hashInline(bytes)
        : { chunk: await name(bytes, midstates), blockCrcs: await pool.checksums(bytes) },
    checksums: (bytes) => pool.checksums(bytes),
    midstatesOf: (chunk) => midstateCache.get(chunk),
    close: () => {
      closing.abort();
      return pool.close();
    },
  };
}
