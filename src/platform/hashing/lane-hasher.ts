// Hashes large bodies on a processor without SHA instructions. The first node to hash a chunk keeps its midstates and
// sends them along, and the others verify the chunk in lanes.

import { Semaphore } from '../../async/semaphore.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkHasher, HashedChunk } from '../../erasure/chunk-hasher.ts';
import { expectBodies } from '../expect-bodies.ts';
import type { HashPool } from '../hash-pool.ts';
import { RecentChunks } from './recent-chunks.ts';
import type { Sha256Lanes } from './sha256-lanes.ts';

/** `pool` takes the bodies that are too small for another thread. */
export function laneHasher(
  pool: HashPool,
  lanes: Sha256Lanes,
  threads: number,
): HashPool & Required<Pick<ChunkHasher, 'midstatesOf'>> {
  const turns = new Semaphore({ permits: threads, waitersMax: limits.hashQueueMax });
  const closing = new AbortController();
  const known = new RecentChunks<Uint8Array>(limits.midstatesKeptMax);
  const isSmall = (bytes: Uint8Array): boolean => bytes.length <= limits.hashInlineBytesMax;

  async function compute(bytes: Uint8Array, midstates?: Uint8Array): Promise<ChunkId> {
    if (bytes.length < limits.largeHashBytesMin) return lanes.name(bytes);
    const chunk = midstates && (await lanes.hashFrom(bytes, midstates));
    const hashed = midstates && chunk ? { chunk, midstates } : await lanes.hash(bytes);
    known.set(hashed.chunk, hashed.midstates);
    return hashed.chunk;
  }

  function name(bytes: Uint8Array, midstates?: Uint8Array): Promise<ChunkId> {
    return isSmall(bytes) ? pool.name(bytes) : turns.run(closing.signal, () => compute(bytes, midstates));
  }

  expectBodies();
  return {
    name: (bytes) => name(bytes),
    nameOwned: async (bytes) => (isSmall(bytes) ? pool.nameOwned(bytes) : { chunk: await name(bytes), bytes }),
    hash: async (bytes, midstates): Promise<HashedChunk> =>
      isSmall(bytes)
        ? pool.hash(bytes)
        : { chunk: await name(bytes, midstates), blockCrcs: await pool.checksums(bytes) },
    checksums: (bytes) => pool.checksums(bytes),
    midstatesOf: (chunk) => known.get(chunk),
    close: () => {
      closing.abort();
      return pool.close();
    },
  };
}
