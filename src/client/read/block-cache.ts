// Port: a local cache of verified bytes. Entries are keyed by chunk id, or by the content id of a small file, so they
// are never stale. Implementation: platform/disk-block-cache.

import type { ChunkId, ContentId } from '../../base/ids.ts';
import type { ByteSpan } from '../core/chunk-plan.ts';

export interface BlockCache {
  /** It holds no reference to the bytes that `keep` is given, so their buffer may be reused. */
  readonly keepsCopies?: boolean;
  /**
   * Reads a range that starts at a block boundary, and ends at one or at the end of the data. Undefined unless the
   * whole range is cached and intact. Never throws.
   */
  read(id: ChunkId | ContentId, range: ByteSpan): Promise<Uint8Array | undefined>;
  /** Caches verified bytes, aligned as for `read`. Returns immediately, and may cache none of them. */
  keep(id: ChunkId | ContentId, start: number, bytes: Uint8Array): void;
}
