// A lease on a tree: one client has exclusive access to a directory and its subtree, and flushes its changes to the
// trackers later, in order. When another client accesses the subtree, the trackers recall the lease and wait until it
// is released.

import type { Ino, LogIndex, WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';

/** How many inode numbers a lease reserves for the nodes that its holder creates. Part of format level 3. */
export const leasedInos = 65_536;

/**
 * The time at which the lease holder performed an operation of a group, and the inode number that it assigned to the
 * new node.
 */
export interface WriteBackInfo {
  readonly wallMs: WallMillis;
  readonly ino?: Ino;
}

/**
 * The state as reported to the holder. `recalled`: another client is waiting. `gone`: the lease was released or has
 * expired.
 */
export type LeaseState = 'held' | 'recalled' | 'gone';

/** The version of a file that the records of its journal stream change. */
export interface JournaledFile {
  readonly path: string;
  readonly ino: Ino;
  readonly version: LogIndex;
}

/** A stream whose records after the first go to witnesses instead of the log. */
export interface WitnessedStream {
  readonly top: Ino;
  /** Zero for the stream of the holder's next group. */
  readonly file: Ino;
  /** The log entry that holds its first record. */
  readonly opened: LogIndex;
}

/** The maximum size of a file with this chunk size that can have a journal stream. */
export function journalFileBytesMax(chunkBytes: number): number {
  return limits.journalFilePagesMax * limits.pageEntriesMax * chunkBytes;
}
