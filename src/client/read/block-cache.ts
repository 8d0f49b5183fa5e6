// Port: verified bytes that stay on this machine. They are kept by the id of a chunk, or of the content of a small file, so they are never out of date.
// Implementation: platform/disk-block-cache.

import type { ChunkId, ContentId } from '../../base/ids.ts';
import type { ByteSpan } from '../core/chunk-plan.ts';

export interface BlockCache {
  /** It holds no reference to the bytes that `keep` is given, so their buffer may be reused. */
  readonly keepsCopies?: boolean;
  /**
   * The bytes of a range that begins with a block, and ends with one or with the last byte there is. Undefined unless all of them are here and are still what
   * they were. Never fails.
   */
  read(id: ChunkId | ContentId, range: ByteSpan): Promise<Uint8Array | undefined>;
  /** Verified bytes from the beginning of a block on, up to the end of one or the last byte. Returns at once; it may keep none of them. */
  keep(id: ChunkId | ContentId, start: number, bytes: Uint8Array): void;
}
