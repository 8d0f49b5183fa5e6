// Bounds of uploads that no file refers to yet, and of the rewriting of bundles.

import { KiB, MiB, minute, second } from './measures.ts';

export const uploadLimits = {
  /** The share of a seeder's free space that one user's unnamed chunks may take. More is refused with `disk-full`. */
  unnamedShareMax: 0.9,
  /** Unnamed chunks that a seeder tracks for one user. Beyond that the oldest is dropped, and its bytes are charged to the newest. */
  unnamedTrackedMax: 16_384,
  /** What each chunk is charged for its record and its row in the index. */
  unnamedOverheadBytes: 512,
  /** A seeder measures its free space again after so many bytes, or after this share of what was free. */
  unnamedMeasureBytes: 64 * MiB,
  unnamedMeasureShare: 1 / 64,
  /** Chunks of failed uploads that a seeder remembers, and for how long. Forgotten ones are deleted through the quarantine. */
  abandonedChunksMax: 65_536,
  abandonedMsMax: 5 * minute,
  /** A failed upload waits this long for seeders to free its chunks; the rest is collected after the grace. */
  abandonMsMax: 5 * second,
  /** Longer uploads ask the leader first whether they can succeed. Shorter ones would not save the round trip. */
  uncheckedBytesMax: 4 * MiB,
  /** The first buffer of a stream. It grows fourfold up to a chunk, so that a slow upload holds little memory. */
  streamBufferBytesMin: 64 * KiB,
  /** Bundles that lost files, and are joined into one; how long a leader rests after a search for them. */
  bundlesJoinedMax: 16,
  bundleSearchRestMs: 1 * minute,
  bundleSearchRestMsWhenFull: 10 * second,
  /** Bundles of which a smaller share is in use are rewritten; the second one when disks are full and history has given way. */
  bundleInUseMax: 0.5,
  bundleInUseMaxWhenFull: 0.9,
} as const;
