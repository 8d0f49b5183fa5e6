// Bounds of buckets in the tree: changes of keys, open uploads, listings at a tracker, and the lifecycle sweep.

import { day, hour, second } from './measures.ts';

export const bucketLimits = {
  /** Open uploads of one bucket. A user who holds as many as remain free is refused, so one user gets half of them. */
  s3UploadsMax: 20_000,
  /** An upload that got no part for so long is removed. */
  s3UploadIdleMs: 7 * day,
  /** Tries of a change whose key others change at the same time; then it is `OperationAborted`. */
  s3TriesMax: 40,
  /** Operations that make directories in one step; a longer way takes several. */
  s3WayOperationsMax: 100,
  /** Entries that a tracker looks at for one page of keys; then it says where to go on. */
  s3KeyStepsMax: 10_000,
  /** Settings of buckets that a process keeps parsed; when there are more, all are dropped. */
  parsedBucketsMax: 128,
  /** How often the leader looks through a bucket for what has fallen due, and its rest between two looks at the buckets. */
  s3SweepMs: 6 * hour,
  s3SweepRestMs: 10 * second,
  s3RemovalsAtOnce: 200,
  s3RemovalsInEntry: 8,
} as const;
