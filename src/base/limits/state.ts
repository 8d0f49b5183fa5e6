// Limits on what users hold in the state and at a tracker: sessions, locks, leases, history, snapshots and watches.
// Stored state depends on the limits of edit locks, and on the first five limits of leases: they must never change.

import { day, hour, KiB, minute, second } from './measures.ts';

export const stateLimits = {
  /**
   * A user is refused further leases, snapshots or `FairPool` slots once they hold this multiple of the number still
   * free. The second value applies to one key.
   */
  userShareOfFree: 3,
  keyShareOfFree: 2,

  // sessions (registration refused with `sessions-full`)
  sessionsMax: 10_000,
  sessionSequencesMax: 64,
  sessionAgeMsMax: 24 * hour,
  /**
   * When the table is full, sessions idle for this long are evicted, or else the sessions of the user with the most,
   * this many at a time.
   */
  sessionIdleMsMin: 10 * minute,
  sessionsEvictedAtOnce: 64,
  /** Outcomes stored per session; a further batch is refused with `overloaded`. */
  sessionOutcomesMax: 4096,

  // advisory locks (more paths or holders: `overloaded`)
  /** Cluster-wide, below format level 5. */
  locksMax: 1000,
  /**
   * From level 5 on. One key or link gets a quarter of this and the other per-user limits, and all links together half.
   */
  locksPerUserMax: 8000,
  /**
   * Holders of one path, counted per user from level 5 on. Once a path reaches the second limit, each user gets only
   * one slot.
   */
  lockHoldersMax: 100,
  lockHoldersOfAllUsersMax: 1000,
  locksShownMax: 50_000,
  /** Locks that one command expires: with the longest paths it still fits an entry. */
  expirePathsMax: 200,
  /** A lock expires if its holder does not renew it within this time. */
  lockLeaseMs: 30 * second,
  lockRenewMs: 10 * second,
  /** How often a client that waits for a lock checks whether it is free. */
  lockPollMs: 500,

  // leases on trees (`locked` when there are too many)
  treeLeasesMax: 256,
  /** How long other clients wait for an unresponsive holder. */
  treeLeaseMs: 10 * second,
  /** How long they wait after the lease was recalled, however often it is renewed. */
  treeRecallMs: 60 * second,
  /** Unused ranges of inode numbers per lease. No more are granted until the holder has used the first ones. */
  leaseInoRangesMax: 4,
  /**
   * No leases are granted once larger numbers have been reserved, so a client that takes leases endlessly leaves half
   * of all inode numbers for other uses.
   */
  leasedInoMax: 2 ** 52,
  /** How long an unresponsive holder keeps a tree that no other client wants. */
  treeSilenceMsMax: 1 * hour,
  /**
   * Requests that wait at one leader for leases to be released (more: `overloaded`; one user may have half as many in
   * flight), and how long a read and a change wait before their client retries.
   */
  leaseWaitersMax: 4096,
  leaseReadWaitMs: 4 * second,
  leaseChangeWaitMs: 8 * second,
  /** How often waiting requests check again without a notification. */
  leaseRecheckMs: 1 * second,
  /**
   * Directories with a quota that are scanned to find one below a tree. If there are more, only trees of up to
   * `leaseTreeNodesMax` nodes get a lease.
   */
  leaseQuotasMax: 1000,
  leaseTreeNodesMax: 10_000,

  // WebDAV locks
  editLockMsMax: hour,
  /** How long an expired lock is remembered, so that its holder can still use it if the file has not changed since. */
  editLockGraceMs: day,
  editLockNoteMax: KiB,
  /** Below format level 5, and from then on. */
  editLocksPerUserMax: 1000,
  editLockClaimsPerUserMax: 8000,
  editLocksShownMax: 10_000,

  // history, snapshots, uploads and watches
  historyAgeMsDefault: 7 * day,
  historyVersionsDefault: 1000,
  historyVersionsMax: 1_000_000_000,
  /** All versions of the last ten minutes, then one a minute, after an hour one an hour, after a day one a day. States rely on it: it must never change. */
  historyThinningDefault: '10m/1m,1h/1h,1d/1d',
  /**
   * In a cluster with users, history up to this share of the capacity is not discarded to free space for new files.
   * Users who have history get equal shares of it.
   */
  historyReserveShare: 0.05,
  /** While space is short, the leader counts the history of each user again after this time. */
  historyCountMs: 1 * minute,
  /**
   * Before retention is shortened, the history that would expire within this time is counted, in at most this many
   * changes (beyond that the response says "at least").
   */
  lossWithinMs: 1 * hour,
  lossChangesMax: 50_000,
  /** Named snapshots. More are refused with `overloaded`, because pruning a version checks all of them. */
  snapshotsMax: 1000,
  /** Per user; below format level 5, per cluster (more: `overloaded`). */
  uploadSessionsMax: 10_000,
  /**
   * Concurrent `watch` requests per tracker (more: `overloaded`), how long each waits for changes, and the minimum
   * interval between two checks for changes.
   */
  watchersMax: 1500,
  watchMs: 4 * second,
  watchCollectMs: 100,
  watchPollMs: 50,
  /** Searches that one tracker runs at once (more: `overloaded`). */
  searchesMax: 96,
} as const;
