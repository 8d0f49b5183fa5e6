// Opens the chunk store of a seeder: its index behind its guards, segments beside it; what recovery found goes to the log.

import type { Clock } from '../../base/clock.ts';
import type { ClusterId, Incarnation } from '../../base/ids.ts';
import type { Sha256 } from '../../model/chunk.ts';
import type { Logger } from '../../observe/log.ts';
import { openSegmentChunkStore, SegmentChunkStore, type SegmentChunkStoreOptions } from '../../storage/chunks/segment-chunk-store.ts';
import type { ShardOf } from '../../storage/chunks/chunk-store.ts';
import type { DiskKey } from '../../storage/encryption/cipher.ts';
import type { FileIo } from '../../storage/file-io.ts';
import type { OpenKv } from '../../storage/kv/kv.ts';
import { openGuardedKv } from '../../storage/kv/kv-guarded.ts';

/** Chosen by the size of the disk where they are absent. */
export type StoreSizes = Pick<SegmentChunkStoreOptions, 'segmentBytes' | 'floorBytes' | 'capacityBytes'>;

export interface StoreOptions extends StoreSizes {
  readonly folder: string;
  readonly cluster: ClusterId;
  readonly incarnation: Incarnation;
  readonly shardOf: ShardOf;
  readonly keys: readonly DiskKey[];
}

export interface StoreDeps {
  readonly files: FileIo;
  readonly openKv: OpenKv;
  readonly sha256: Sha256;
  readonly clock: Clock;
  readonly log: Logger;
}

export async function openStore(options: StoreOptions, deps: StoreDeps): Promise<SegmentChunkStore> {
  const { files, openKv, sha256, clock, log } = deps;
  const startMs = clock.monotonicMs();
  const openIndex = (folder: string): ReturnType<typeof openGuardedKv> => openGuardedKv(openKv, folder);
  const store = await openSegmentChunkStore(options, { io: files, clock, sha256, openIndex });
  const { recovered } = store;
  for (const { key, at } of recovered.damaged) {
    log.warn('chunk.corrupt', { chunk: key.chunk, segment: at.slot, offset: at.offset });
  }
  const space = await store.space();
  const ms = Math.round(clock.monotonicMs() - startMs);
  if (recovered.index === 'new' && recovered.recordsReplayed > 0) log.warn('store.index-rebuilt', { chunks: space.chunks, ms });
  log.info('store.opened', { chunks: space.chunks, bytes: space.chunkBytes, replayed: recovered.recordsReplayed, lost: recovered.chunksLost, ms });
  return store;
}
