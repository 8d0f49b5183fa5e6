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
  /** Bytes of chunks in the store's queue. So many more may wait for it, for so long; beyond that a put is refused with `overloaded`. */
  putBytesMax: 48 * MiB,
  putWaitingBytesMax: 192 * MiB,
  putWaitMsMax: 5 * second,
  /** A user's stamp may be this many entries ahead of what the seeder knows of the log. For a later one the seeder asks a tracker. */
  stampAheadMax: 4096,
  /** Users and links whose doubts a seeder keeps, `doubtsMax` of each; those of further ones are forgotten. */
  doubtersMax: 256,
  /** Requests of one user that wait for their turn to have a seeder read and hash chunks; more are refused with `overloaded`. */
  verifyWaitersMax: 64,
  /** What a segment of a small disk has beyond its whole MiB, for the headers of its records. */
  segmentHeadroomBytes: 64 * KiB,
  /** A store with at most one spare segment compacts segments with this share of dead bytes, and at least so many. */
  compactDeadShareWhenFull: 1 / 256,
  compactDeadBytesMin: 256 * KiB,
  /** Bundles that lost files, and are joined into one; how long a leader rests after a search for them. */
  bundlesJoinedMax: 16,
  /** Shorter bundles are merged with their neighbours once they have been left alone. */
  bundleSmallBytes: 512 * KiB,
  bundleSearchRestMs: 1 * minute,
  bundleSearchRestMsWhenFull: 10 * second,
  /** Bundles of which a smaller share is in use are rewritten; the second one when space is short and history has given way. */
  bundleInUseMax: 0.5,
  bundleInUseMaxWhenFull: 0.9,
  /** When a seeder has less than this share of its disk free as well, every bundle that has lost a file is rewritten. */
  bundleFreeShareMin: 0.04,
} as const;
