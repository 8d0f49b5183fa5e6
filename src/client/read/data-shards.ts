// Reads a range of an erasure-coded chunk from its data shards. They hold the chunk's bytes in order, so a small range
// spans one shard or two.

import { mapLimit } from '../../async/for-each-limit.ts';
import { concatBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkPart } from '../../model/chunk-parts.ts';
import { listsOf, type SeederInfo, seederById } from '../../model/layout.ts';
import { classCode, type ErasureCode } from '../../model/storage-class.ts';
import { failedLately } from '../core/copy-rank.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import type { SeederClient } from '../wire/seeder-client.ts';

export interface ErasureCodedChunk {
  readonly chunk: ChunkId;
  readonly bytes: number;
  readonly code: ErasureCode;
}

/** `offset` counts from the beginning of the shard. */
export interface ShardPart extends ChunkPart {
  readonly seeder: SeederInfo;
  readonly shard: number;
}

export interface DataShardsDeps {
  readonly layouts: LayoutCache;
  readonly seeders: SeederClient;
  readonly clock: Clock;
}

/**
 * Throws `chunk-missing` if one of the seeders is unavailable: the caller must then read the whole chunk, which other
 * shards can reconstruct. `inner` also aborts when a hedged read has won.
 */
export async function readDataShards(
  { chunk, bytes, code }: ErasureCodedChunk,
  part: ChunkPart,
  readPart: (part: ShardPart, signal: AbortSignal) => Promise<Uint8Array>,
  { layouts, seeders, clock }: DataShardsDeps,
  { signal, inner }: { readonly signal: AbortSignal; readonly inner: AbortSignal },
): Promise<Uint8Array> {
  const layout = layouts.peek() ?? (await layouts.current(inner));
  const list = listsOf(layout, classCode(code), chunk)?.now ?? [];
  const parts = partsOfShards(part, Math.ceil(bytes / code.data)).map((each): ShardPart => {
    const id = list[each.shard];
    const seeder = id === undefined ? undefined : seederById(layout, id);
    if (seeder?.state !== 'up' || failedLately(seeders.healthOf(seeder.id), clock.monotonicMs()))
      throw new OffshoreError('chunk-missing', { chunk, shard: each.shard });
    return { ...each, seeder };
  });
  const timed = async (each: ShardPart, readSignal: AbortSignal): Promise<Uint8Array> => {
    const startedMs = clock.monotonicMs();
    try {
      return await readPart(each, readSignal);
    } catch (error) {
      // As in `askHedged`: a seeder that loses a hedged read after this long is demoted for a while.
      const hasLostHedge = inner.aborted && !signal.aborted;
      if (hasLostHedge && clock.monotonicMs() - startedMs >= limits.overtakenMsMin) seeders.blame(each.seeder);
      throw error;
    }
  };
  return concatBytes(await mapLimit(parts, 2, timed, inner));
}

function partsOfShards(
  { offset, bytes }: ChunkPart,
  shardBytes: number,
): readonly (ChunkPart & { readonly shard: number })[] {
  const parts: (ChunkPart & { readonly shard: number })[] = [];
  for (let at = offset; at < offset + bytes; ) {
    const shard = Math.floor(at / shardBytes);
    const end = Math.min(offset + bytes, (shard + 1) * shardBytes);
    parts.push({ shard, offset: at - shard * shardBytes, bytes: end - at });
    at = end;
  }
  return parts;
}
