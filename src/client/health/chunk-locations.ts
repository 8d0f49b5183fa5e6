// Locates the chunks of a file by querying every seeder that may have a copy. It reports the actual placement, not the
// intended one.

import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { isCut, parseStorageClass } from '../../model/storage-class.ts';
import { manifestAnswer } from '../../protocol/namespace-api.ts';
import type { Layout } from '../../model/layout.ts';
import type { ChunkReader, ChunkToRead } from '../read/chunk-reader.ts';
import { slicesOfRange } from '../core/chunk-plan.ts';
import { inOrder } from '../read/in-order.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import { ManifestPages } from '../read/manifest-pages.ts';
import type { ChunkPlace } from '../remote-files.ts';
import type { SeederClient } from '../wire/seeder-client.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

interface ShardHolder {
  readonly name: NodeName;
  readonly shard: number;
}

export interface ChunkLocationsDeps {
  readonly trackers: TrackerClient;
  readonly layouts: LayoutCache;
  readonly seeders: SeederClient;
  readonly reader: ChunkReader;
}

/** Yields chunks in file order. Holes and inline bytes have no location. */
export async function* locateChunks(
  path: string,
  deps: ChunkLocationsDeps,
  signal: AbortSignal,
): AsyncGenerator<ChunkPlace, void, undefined> {
  const { node, content } = await deps.trackers.read(
    'manifest',
    { path, page: 0, pages: 1, bundled: 'too' },
    manifestAnswer,
    signal,
  );
  if (content.kind === 'inline') return;
  const layout = await deps.layouts.refresh(signal);
  if (content.kind === 'bundled') {
    yield {
      ...(await locateChunk({ storageClass: content.storageClass, ...content.bundle }, layout, deps, signal)),
      bytes: node.bytes,
    };
    return;
  }
  const pages = new ManifestPages({ path, node, content }, deps);
  const slices = slicesOfRange({ start: 0, end: node.bytes }, { bytes: node.bytes, chunkBytes: content.chunkBytes });
  const found = inOrder(
    slices,
    limits.chunksInFlightDefault,
    async (slice, inner): Promise<ChunkPlace | undefined> => {
      const entry = await pages.entry(slice.number, inner);
      if (entry.kind === 'hole') return undefined;
      return locateChunk(
        { storageClass: content.storageClass, chunk: entry.chunk, bytes: entry.bytes },
        layout,
        deps,
        inner,
      );
    },
    signal,
  );
  for await (const location of found) if (location !== undefined) yield location;
}

async function locateChunk(
  chunk: Omit<ChunkToRead, 'path'>,
  layout: Layout,
  deps: ChunkLocationsDeps,
  signal: AbortSignal,
): Promise<ChunkPlace> {
  const candidates = deps.reader.copiesOf(chunk, layout);
  const responses = await mapLimit(
    candidates,
    candidates.length + 1,
    async (seeder, requestSignal): Promise<readonly ShardHolder[]> => {
      try {
        const shard = await deps.seeders.held(seeder, chunk, requestSignal);
        return shard === undefined ? [] : [{ name: seeder.name, shard }];
      } catch (error) {
        if (!isOffshoreError(error) || requestSignal.aborted) throw error;
        return [];
      }
    },
    signal,
  );
  const holders = responses.flat().sort((left, right) => left.shard - right.shard || (left.name < right.name ? -1 : 1));
  const code = parseStorageClass(chunk.storageClass);
  const shards = code !== undefined && isCut(code, chunk.bytes) ? { shards: holders.map(({ shard }) => shard) } : {};
  return { chunk: chunk.chunk, bytes: chunk.bytes, seeders: holders.map(({ name }) => name), ...shards };
}
