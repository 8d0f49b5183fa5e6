// Limits of a mount's open files.

import { second } from './measures.ts';

export const mountLimits = {
  /** An open file is published this long after its first unpublished write, and again this long after a failure. */
  mountWriteBackMs: 3 * second,
  /** The attributes of a file with several names are cached this long. The watch does not name the files in a removed tree. */
  mountLinkedCacheMs: 1 * second,
  /** A lookup of a directory that another client has moved waits this long for the kernel to drop its old name. */
  mountDropNameMs: 0.2 * second,
  /** One call follows a node through this many moves, and then fails with ESTALE. */
  mountMovesFollowedMax: 16,
  /** Threads that are remembered to be repeating an `open`; beyond that, the oldest gets ESTALE again. */
  mountReopeningThreadsMax: 1000,
  /** How many former names of directories a mount remembers for late changes, and how many directories for each. */
  mountFormerNamesMax: 4096,
  mountFormerHoldersMax: 16,
} as const;
