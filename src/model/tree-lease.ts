// A lease on a tree: one client changes the directory and all below it alone, and tells the trackers later, in order. When another client looks there, the
// trackers recall the lease and wait until it is given back.

import type { Ino, LogIndex, WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';

/** Numbers of inodes that come with a lease, for what its holder makes. Part of format level 3. */
export const leasedInos = 65_536;

/** When an operation of a group was done, which others learn of later; and the number that its holder gave to the node that it made. */
export interface DoneBefore {
  readonly wallMs: WallMillis;
  readonly ino?: Ino;
}

/** As its holder asks about it. `recalled`: another client waits. `gone`: it was given back, or is over. */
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
  /** The entry with its first record. */
  readonly opened: LogIndex;
}

/** The longest file with chunks of this size that can have a stream. */
export function journalFileBytesMax(chunkBytes: number): number {
  return limits.journalFilePagesMax * limits.pageEntriesMax * chunkBytes;
}
