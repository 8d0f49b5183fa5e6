// Limits on uploads that no file refers to yet, and on the rewriting of bundles.

import { KiB, MiB, minute, second } from './measures.ts';

export const uploadLimits = {
  /**
   * The share of a seeder's free space that one user's unreferenced chunks may take. More is refused with `disk-full`.
   */
  unreferencedShareMax: 0.9,
  /**
   * Unreferenced chunks that a seeder tracks per user. Beyond this the oldest is dropped, and its bytes are charged to
   * the newest.
   */
  unreferencedTrackedMax: 16_384,
  /** What each chunk is charged for its record and its row in the index. */
  unreferencedOverheadBytes: 512,
  /** A seeder measures its free space again after this many bytes, or after this share of the space that was free. */
  unreferencedMeasureBytes: 64 * MiB,
  unreferencedMeasureShare: 1 / 64,
  /** Chunks of failed uploads that a seeder remembers, and for how long. Forgotten ones are deleted through the quarantine. */
  abandonedChunksMax: 65_536,
  abandonedMsMax: 5 * minute,
  /** A failed upload waits this long for seeders to free its chunks; the rest is collected after the grace. */
  abandonMsMax: 5 * second,
  /** Longer uploads first check with the leader that they can succeed. For shorter ones the round trip does not pay. */
  uncheckedBytesMax: 4 * MiB,
  /** The longest pause before a rename is repeated on Windows. The pauses double, and then the rename fails. */
  heldFileDelayMsMax: 1.5 * second,
  /** The first buffer of a stream. It grows fourfold up to a chunk, so that a slow upload holds little memory. */
  streamBufferBytesMin: 64 * KiB,
  /**
   * Bytes of chunks in the store's queue, bytes that may wait for the queue, and how long they may wait. Beyond that a
   * put is refused with `overloaded`.
   */
  putBytesMax: 48 * MiB,
  putWaitingBytesMax: 192 * MiB,
  putWaitMsMax: 5 * second,
  /**
   * How many entries a user's stamp may be ahead of the seeder's view of the log. For a later stamp the seeder queries
   * a tracker.
   */
  stampAheadMax: 4096,
  /**
   * Users and links whose reports of suspect chunks a seeder keeps, up to `doubtsMax` each. Reports of others are
   * dropped.
   */
  doubtReportersMax: 256,
  /** Queued requests per user for a seeder to read and hash chunks; more are refused with `overloaded`. */
  verifyWaitersMax: 64,
  /** Space for record headers that a segment of a small disk has in addition to its whole MiB. */
  segmentHeadroomBytes: 64 * KiB,
  /**
   * A store with at most one spare segment compacts segments that have this share, and at least this number, of dead
   * bytes.
   */
  compactDeadShareWhenFull: 1 / 256,
  compactDeadBytesMin: 256 * KiB,
  /** Partly unused bundles that are merged into one, and (below) the leader's pause after a search for them. */
  bundlesMergedMax: 16,
  /** Shorter bundles are merged with their neighbours once they have been left alone. */
  bundleSmallBytes: 512 * KiB,
  /** Merging waits while clients write more files than this, measured over the window. */
  bundleBusyFilesPerSecond: 50,
  bundleRateWindowMs: 10 * second,
  bundleSearchPauseMs: 1 * minute,
  bundleSearchPauseMsWhenFull: 10 * second,
  /**
   * Bundles with a smaller share in use are rewritten. The second value applies when space is short and history has
   * been discarded.
   */
  bundleInUseMax: 0.5,
  bundleInUseMaxWhenFull: 0.9,
  /** When a seeder has less than this share of its disk free as well, every bundle that has lost a file is rewritten. */
  bundleFreeShareMin: 0.04,
} as const;
