// Builds the lists of the chunks that a point needs. They are stored before the chunks, so that the round can release
// the state and still need not hold them in memory.

import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { PinnedState } from '../../client/admin/backup-admin.ts';
import { chunkListShape, type ListedChunk } from '../../model/backup.ts';
import type { Point } from '../store/points.ts';
import { ListWriter } from './list-writer.ts';
import type { RoundContext } from './round.ts';

/** The chunk lists of the previous point, checked against the index. */
export interface CheckedLists {
  readonly intact: readonly string[];
  /** The entries of the other lists. */
  readonly stored: readonly ListedChunk[];
  readonly missing: readonly ListedChunk[];
}

export interface ChunkLists {
  readonly ids: readonly string[];
  /** The lists with chunks that the target lacks, and the size of those chunks. */
  readonly unfinished: readonly string[];
  readonly missingBytes: number;
}

/** Undefined if too much is missing to build on these lists. */
export async function checkChunkLists(
  { repository, signal }: RoundContext,
  { chunkLists }: Point,
): Promise<CheckedLists | undefined> {
  const { index } = repository;
  const intact = chunkLists.filter((id) => index.intactLists.has(id));
  const [stored, missing] = [[] as ListedChunk[], [] as ListedChunk[]];
  const isStored = ({ chunk }: ListedChunk): boolean => index.isStored(chunk, 'chunk');
  for await (const { id, items } of repository.readLists(
    chunkLists.filter((each) => !index.intactLists.has(each)),
    chunkListShape,
    signal,
  )) {
    if (items === undefined) return undefined;
    if (index.isStored(id, 'metadata') && items.every(isStored)) {
      intact.push(id);
      index.intactLists.add(id);
    } else for (const each of items) (isStored(each) ? stored : missing).push(each);
    if (missing.length + stored.length / 10 > limits.backupRecheckedChunksMax) return undefined;
  }
  return { intact, stored, missing };
}

/** With `previous`, the tracker lists only what has changed. */
export async function storeChunkLists(
  context: RoundContext,
  state: PinnedState,
  previous: CheckedLists | undefined,
): Promise<ChunkLists> {
  const lists = new ListWriter({ shape: chunkListShape, meanLength: limits.backupListedChunks }, context);
  const [ids, unfinished] = [new Set(previous?.intact), [] as string[]];
  let [missingBytes, flushedBytes] = [0, 0];
  const flush = async (): Promise<void> => {
    for (const id of await lists.flush()) {
      ids.add(id);
      if (missingBytes > flushedBytes) unfinished.push(id);
    }
    flushedBytes = missingBytes;
  };
  // The tracker's pages repeat bundles. Without the repeats, the lists do not depend on where its pages end.
  const recent = new LruCache<ChunkId, true>(4 * limits.backupListedRowsMax);
  const add = async (chunks: readonly ListedChunk[]): Promise<void> => {
    for (const each of chunks) {
      if (recent.get(each.chunk) === true) continue;
      recent.set(each.chunk, true);
      if (!context.writer.has(each.chunk, 'chunk')) missingBytes += each.bytes;
      if (lists.add(each.chunk, each)) await flush();
    }
  };
  await add(previous?.stored ?? []);
  for await (const page of state.chunks({
    list: previous === undefined ? 'all' : 'changed',
    recheck: previous?.missing ?? [],
  }))
    await add(page);
  await flush();
  return { ids: [...ids], unfinished, missingBytes };
}
