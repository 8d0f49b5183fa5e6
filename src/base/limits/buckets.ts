// Limits on buckets in the namespace: key changes, open uploads, listings at a tracker, and the lifecycle sweep.

import { day, hour, second } from './measures.ts';

export const bucketLimits = {
  /** Open uploads per bucket. A user who holds as many as remain free is refused, so one user gets at most half. */
  s3UploadsMax: 20_000,
  /** An upload that has received no part for this long is removed. */
  s3UploadIdleMs: 7 * day,
  /** Attempts to change a key under contention, before the request fails with `OperationAborted`. */
  s3AttemptsMax: 40,
  /** Directory-creating operations per transaction. A deeper path takes several transactions. */
  s3MkdirOperationsMax: 100,
  /** Entries that a tracker scans for one page of keys, before it returns a position to continue from. */
  s3ScannedEntriesMax: 10_000,
  /** Parsed bucket settings that a process caches. Beyond this the cache is cleared. */
  parsedBucketsMax: 128,
  /** How often the leader sweeps a bucket for due lifecycle actions, and its pause between checks of the buckets. */
  s3SweepMs: 6 * hour,
  s3SweepPauseMs: 10 * second,
  s3RemovalBatchMax: 200,
  s3RemovalsPerEntry: 8,
} as const;
