// Limits of synced folders (docs/folders.md).

import { day, KiB, MiB, minute, second } from './measures.ts';

export const syncLimits = {
  /** A local change is synced once it has been left alone for this long. */
  quietMs: 2 * second,
  /** A file that has not been quiet for this long is reported, and `folder sync` no longer waits for it. */
  busyMs: 20 * second,
  /** File system events are collected for this long before a round begins. */
  eventDelayMs: 200,
  /** Events can be lost, so the whole folder is scanned this often, and after a burst of this many in a second. */
  scanMs: 15 * minute,
  burstEventsMax: 1000,
  /** The same for a folder whose directories cannot all be watched. */
  unwatchedScanMs: 1 * minute,
  /** Scans that bursts cause take at most a tenth of the time. */
  scanRestFactor: 9,
  /** How often the wall clock is compared with the monotonic one. A larger difference means that the machine has slept. */
  sleepCheckMs: 30 * second,
  /** The whole tree in the cluster is listed this often, because a watch omits what the user could not read then. */
  relistMs: 1 * day,
  /** More changes than this are not examined one by one: the tree is listed instead. */
  changesMax: 200_000,
  /** More names of one directory than this are listed instead of being looked up one by one. */
  lookupsMax: 8,
  /** Directories that are listed, and files that are hashed, at once. */
  listingsMax: 8,
  /** A round starts no further transfer after this time, so that new changes get their turn. */
  roundMs: 3 * second,
  /** Transfers in each direction at once. A group of small files counts as one. */
  transfersMax: 4,
  /** Downloads and directories that are flushed to the disk at once. */
  draftsMax: 64,
  /** Larger files are hashed and transferred in the background, and this many at once. */
  foregroundBytesMax: 8 * MiB,
  backgroundJobsMax: 4,
  /** The wait before a file that has failed is tried again doubles from the first to the second. */
  retryMs: 10 * second,
  retryMsMax: 15 * minute,
  /** The same for a folder that is offline or has stopped. */
  resumeMs: 2 * second,
  resumeMsMax: 30 * second,
  /** Deleting more files than this, and more than this share of the folder, within this time, needs confirmation. */
  unconfirmedDeletionsMax: 100,
  unconfirmedShareMax: 1 / 5,
  deletionWindowMs: 10 * minute,
  /** Files stay in the local trash for at least this many days on which the folder was synced. */
  trashDays: 30,
  /** So many of the latest files in the trash are checked for writes of programs that still have them open. */
  trashWatchedMax: 1000,
  /** A larger `.offshoreignore` stops the folder. */
  ignoreBytesMax: 64 * KiB,
  /** Of each kind of note, `offshore folder` gets this many. The rest is counted. */
  notesMax: 100,
  /** The minimum interval between two desktop notifications for one folder. */
  notificationMs: 1 * minute,
  /** A device reports its folders to the cluster when they have changed, but at most and at least this often. */
  reportMsMin: 1 * minute,
  reportMsMax: 15 * minute,
  /** A report that takes longer is abandoned. */
  reportWaitMs: 10 * second,
  /** The characters of a path in that report. A longer one loses its beginning. */
  reportedPathMax: 200,
  /** A lower limit on transfers is refused, because one chunk would take many minutes. */
  bytesPerSecondMin: 16 * KiB,
  /** For one user on one machine. */
  foldersMax: 32,
} as const;
