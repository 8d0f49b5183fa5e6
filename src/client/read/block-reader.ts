// Reads whole blocks of a chunk without the rest of it, and verifies them against the block checksums that the seeder
// recorded when it hashed the chunk. If the checksums are missing or do not match, the caller reads the whole chunk and
// verifies it against its id.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { sealBytes } from '../../erasure/shard-seal.ts';
import type { ChunkPart } from '../../model/chunk-parts.ts';
import type { SeederInfo } from '../../model/layout.ts';
import type { ErasureCode } from '../../model/storage-class.ts';
import { formatCrcs } from '../../protocol/headers.ts';
import type { ByteSpan } from '../core/chunk-plan.ts';
import { askHedged } from '../wire/ask-hedged.ts';
import type { ChunkRef } from '../wire/seeder-client.ts';
import { type DataShardsDeps, readDataShards } from './data-shards.ts';
import type { Doubts } from './doubts.ts';

export interface BlockReaderDeps extends DataShardsDeps {
  readonly doubts: Doubts;
  readonly hasher: ChunkHasher;
}

type SizedChunk = ChunkRef & { readonly bytes: number };

/** Expands a range to block boundaries, within a length of `bytes`. */
export function alignToBlocks({ start, end }: ByteSpan, bytes: number): ByteSpan {
  const { blockBytes } = limits;
  return {
    start: start - (start % blockBytes),
    end: Math.min(bytes, Math.ceil(end / blockBytes) * blockBytes),
  };
}

/** Undefined if the first copy to respond has no block checksums, or they do not match. Throws if no copy responded. */
export async function readBlocksFromCopies(
  chunk: SizedChunk,
  { start, end }: ByteSpan,
  copies: readonly SeederInfo[],
  deps: BlockReaderDeps,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  if (copies.length === 0) return undefined;
  const { seeders, clock } = deps;
  const part = { offset: start, bytes: end - start };
  const readCopy = (copy: SeederInfo, inner: AbortSignal): Promise<Uint8Array | undefined> =>
    readVerifiedBlocks(copy, chunk, part, deps, inner);
  return askHedged(copies, readCopy, seeders.readHedging, { client: seeders, clock }, signal);
}

/** The same for an erasure-coded chunk. Also throws if a shard's blocks cannot be verified. */
export async function readBlocksFromShards(
  chunk: SizedChunk & { readonly code: ErasureCode },
  { start, end }: ByteSpan,
  deps: BlockReaderDeps,
  signals: { readonly signal: AbortSignal; readonly inner: AbortSignal },
): Promise<Uint8Array> {
  const { storageClass, chunk: id, bytes, code } = chunk;
  const bodyBytes = Math.ceil(bytes / code.data) + sealBytes;
  return readDataShards(
    chunk,
    { offset: start, bytes: end - start },
    async ({ seeder, shard, ...part }, inner) => {
      const aligned = alignToBlocks({ start: part.offset, end: part.offset + part.bytes }, bodyBytes);
      const alignedPart = { offset: aligned.start, bytes: aligned.end - aligned.start };
      const found = await readVerifiedBlocks(seeder, { storageClass, chunk: id, shard }, alignedPart, deps, inner);
      if (found === undefined) throw new OffshoreError('chunk-missing', { chunk: id, shard });
      const from = part.offset - aligned.start;
      return found.subarray(from, from + part.bytes);
    },
    deps,
    signals,
  );
}

function checksumsOf(bytes: Uint8Array, hasher: ChunkHasher): Promise<Uint32Array> {
  return hasher.checksums?.(bytes) ?? hasher.hash(bytes).then(({ blockCrcs }) => blockCrcs);
}

async function readVerifiedBlocks(
  seeder: SeederInfo,
  chunk: ChunkRef & { readonly shard?: number },
  part: ChunkPart,
  { seeders, doubts, hasher }: BlockReaderDeps,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  try {
    const { bytes, crcs } = await seeders.getBlocks(seeder, chunk, part, signal);
    if (crcs === undefined) return undefined;
    if (formatCrcs(await checksumsOf(bytes, hasher)) === crcs) return bytes;
    seeders.blame(seeder);
    doubts.tell(seeder, chunk);
    return undefined;
  } catch (error) {
    const isDamage = isOffshoreError(error, 'chunk-corrupt') || isOffshoreError(error, 'chunk-missing');
    if (isDamage && !signal.aborted) doubts.tell(seeder, chunk);
    throw error;
  }
}
