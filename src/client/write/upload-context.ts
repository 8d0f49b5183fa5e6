// The components and settings that all uploads of a client share. Data only.

import type { SharedBodies } from '../shared/shared-bodies.ts';
import type { Semaphore } from '../../async/semaphore.ts';
import type { Clock } from '../../base/clock.ts';
import type { Rng } from '../../base/rng.ts';
import type { Sha256 } from '../../model/chunk.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { Bandwidth } from '../wire/bandwidth.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { ChunkWriter } from './chunk-writer.ts';
import type { Reach } from '../core/reach.ts';
import type { ClusterLevel } from '../wire/cluster-level.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import type { NewFileClass } from './new-file-class.ts';
import type { UploadBufferPool } from './upload-buffer-pool.ts';
import type { ClientSession } from '../wire/session.ts';

export interface UploadContext {
  readonly trackers: TrackerClient;
  readonly writer: ChunkWriter;
  readonly layouts: LayoutCache;
  readonly session: ClientSession;
  readonly level: ClusterLevel;
  readonly classes: NewFileClass;
  /** Set for a client that serves many concurrent requests. */
  readonly bodies?: SharedBodies;
  readonly hasher: ChunkHasher;
  readonly sha256: Sha256;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly bandwidth: Bandwidth;
  /** Limits the bytes of chunks in memory across all uploads. */
  readonly budget: Semaphore;
  /** The buffers for chunks of large files. */
  readonly memory: UploadBufferPool;
  readonly chunkBytes: number;
  /** How often chunks are sent again after `reupload`. */
  readonly retries: number;
  /** The reach of data stored in the trackers: a majority of the trackers that this client knows. */
  readonly trackerReach: () => Reach;
}
