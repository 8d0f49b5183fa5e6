// Bounds of the journal that makes `fsync` on a mount durable. Past any of them, `fsync` commits the changes instead.

import { KiB, MiB, minute, second } from './measures.ts';

export const journalLimits = {
  journalRecordBytesMax: 256 * KiB,
  /** Of one lease. Part of format level 5. */
  journalBytesMax: 4 * MiB,
  journalRecordsMax: 2048,
  journalStreamsMax: 64,
  /** Writes and resizes in the stream of one file. A replay may have to store a chunk for each. */
  journalStepsMax: 4096,
  /** Manifest pages of a file that has a stream. A replay holds them in memory. */
  journalFilePagesMax: 1024,
  /** Two versions of a small file are compared in blocks of this size. */
  journalBlockBytes: 128,
  /** Witnesses accept the records of a stream for so long after its first one, by cluster age. Part of format level 5. */
  witnessedStreamMs: 5 * second,
  /** A mount asks the other witnesses after the first time, and gives up on one after the second. */
  witnessLateMs: 20,
  witnessRequestMs: 2 * second,
  /** After it could not reach a majority, it sends all records through the log for so long. */
  witnessRetryMs: 2 * minute,
  /** The leader recovers so many bytes of records with one entry. */
  recoveredBytesMax: 512 * KiB,
  /** A replay stores so many chunks at once, and starts again so long after a failure. */
  replayChunksAtOnce: 4,
  replayRetryMs: 1 * second,
  /** It waits so long for a seeder, plus the time that the chunk takes at this rate. */
  replayRequestMs: 8 * second,
  replayBytesPerMsMin: 200,
} as const;
