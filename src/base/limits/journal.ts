// Limits of the journal that makes `fsync` on a mount durable. Past any of them, `fsync` commits the changes instead.

import { KiB, MiB, minute, second } from './measures.ts';

export const journalLimits = {
  journalRecordBytesMax: 256 * KiB,
  /** Per lease. Part of format level 5. */
  journalBytesMax: 4 * MiB,
  journalRecordsMax: 2048,
  journalStreamsMax: 64,
  /** Writes and resizes in the stream of one file. A replay may have to store a chunk for each. */
  journalStepsMax: 4096,
  /** Manifest pages of a file that has a stream. A replay holds them in memory. */
  journalFilePagesMax: 1024,
  /** Two versions of a small file are compared in blocks of this size. */
  journalBlockBytes: 128,
  /**
   * How long witnesses accept the records of a stream after its first record, by cluster age. Part of format level 5.
   */
  witnessedStreamMs: 5 * second,
  /** The delay before a mount also sends to the other witnesses, and the timeout of a request to a witness. */
  witnessHedgeMs: 20,
  witnessRequestMs: 2 * second,
  /** After failing to reach a majority, the mount sends all records through the log for this long. */
  witnessRetryMs: 2 * minute,
  /** Bytes of records that the leader recovers per log entry. */
  recoveredBytesMax: 512 * KiB,
  /** Chunks that a replay stores concurrently, and its delay before a retry. */
  replayConcurrency: 4,
  replayRetryMs: 1 * second,
  /** A replay's timeout for a seeder, to which the chunk's transfer time at this rate is added. */
  replayRequestMs: 8 * second,
  replayBytesPerMsMin: 200,
} as const;
