// The options and dependencies of a client.

import type { Clock } from '../base/clock.ts';
import type { Rng } from '../base/rng.ts';
import type { Sha256 } from '../model/chunk.ts';
import type { Send } from '../protocol/send.ts';
import type { ChunkHasher } from '../erasure/chunk-hasher.ts';
import type { ClientLog } from './client-log.ts';
import type { LogIndex } from '../base/ids.ts';
import type { ClusterIdentity } from '../rpc/cluster-identity.ts';
import type { ChunkReaderDeps } from './read/chunk-reader.ts';
import type { Mediation } from './shared/shared-batches.ts';

export interface OffshoreClientOptions {
  /** Base URLs, `http://127.0.0.1:7001`; at least one. Others are learnt from hints. */
  readonly trackers: readonly string[];
  /** Zone this client runs in: copies there are read first. */
  readonly zone?: string;
  /** Longest time without success or a moving byte for one metadata request or one chunk (`--timeout`); default `limits.requestTimeoutMs`. */
  readonly timeoutMs?: number;
  /** Rounds over all copies of a chunk, and repeats after `reupload` (`--retries`); default `limits.retriesDefault`. */
  readonly retries?: number;
  /** The chunk size for new files; default `limits.chunkBytesDefault`. Tests use small chunks. */
  readonly chunkBytes?: number;
  /** Makes the client read-only, showing the state right after this log entry. */
  readonly at?: LogIndex;
  /** Whether `send` authenticates to the trackers with a user's key. */
  readonly hasKey?: boolean;
}

export interface OffshoreClientDeps {
  readonly send: Send;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly hasher: ChunkHasher;
  /** For content ids, whose inputs are short enough to hash on the calling thread. */
  readonly sha256: Sha256;
  readonly log?: ClientLog;
  /** The tracker and the seeders in this process, which are asked first. */
  readonly localUrls?: ReadonlySet<string> | undefined;
  /** For an owner that needs to know which cluster has responded. */
  readonly identity?: ClusterIdentity;
  /** For clients in a node that has a key. */
  readonly mediation?: Mediation | undefined;
  /** Replaces the seeders, for a client that reads from a backup. */
  readonly chunkSource?: ChunkReaderDeps['source'];
}
