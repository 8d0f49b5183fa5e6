// Bounds of what users hold in the state and at a tracker: sessions, locks, leases, history, snapshots and watches.
// States rely on the bounds of edit locks, and on the first five of leases: they must never change.

import { day, hour, KiB, minute, second } from './measures.ts';

export const stateLimits = {
  /** Of leases, snapshots and the places of a `FairPool`, a user gets no more once it holds so many times as many as are free; the same for one key. */
  userShareOfFree: 3,
  keyShareOfFree: 2,

  // sessions (registration refused with `sessions-full`)
  sessionsMax: 10_000,
  sessionSequencesMax: 64,
  sessionAgeMsMax: 24 * hour,
  /** When there are too many, sessions unused this long are evicted, or else those of the user with the most, so many at a time. */
  sessionIdleMsMin: 10 * minute,
  sessionsEvictedAtOnce: 64,
  /** Outcomes one session may have remembered; a further batch is refused with `overloaded`. */
  sessionOutcomesMax: 4096,

  // advisory locks (more paths or holders: `overloaded`)
  /** In the cluster, below format level 5. */
  locksMax: 1000,
  /** From level 5 on. Of this and the other bounds for each user, one key or link gets a quarter, and all links together half. */
  locksPerUserMax: 8000,
  /** Holders of one path; from level 5 on, of one user. Once a path has the second number, a user gets one place only. */
  lockHoldersMax: 100,
  lockHoldersOfAllUsersMax: 1000,
  locksShownMax: 50_000,
  /** Locks that one command expires: with the longest paths it still fits an entry. */
  expirePathsMax: 200,
  /** A holder that does not renew its lock so long has lost it. */
  lockLeaseMs: 30 * second,
  lockRenewMs: 10 * second,
  /** How often a client that waits for a lock checks whether it is free. */
  lockPollMs: 500,

  // leases on trees (`locked` when there are too many)
  treeLeasesMax: 256,
  /** Other clients wait so long for a holder that is silent. */
  treeLeaseMs: 10 * second,
  /** And so long after the lease was recalled, however often it is renewed. */
  treeRecallMs: 60 * second,
  /** Ranges of inode numbers that one lease has left (no more come before the holder has used the first ones). */
  leaseNumbersMax: 4,
  /** Nobody gets a lease any more once larger numbers were reserved: a client that takes one after the other without end leaves half of all to everything else. */
  leasedInoMax: 2 ** 52,
  /** A tree that nobody else wants stays with a holder that is silent for so long. */
  treeSilenceMsMax: 1 * hour,
  /** Requests that wait at one leader until leases are given back (more: `overloaded`; one user can have half as many under way), and how long a read and a change wait before their client asks again. */
  leaseWaitersMax: 4096,
  leaseReadWaitMs: 4 * second,
  leaseChangeWaitMs: 8 * second,
  /** How often they look even if they heard of nothing. */
  leaseLookMs: 1 * second,
  /** Directories with a quota that are looked at for one below a tree; where there are more, only trees up to the second number of nodes get a lease. */
  leaseQuotasMax: 1000,
  leaseTreeNodesMax: 10_000,

  // locks of WebDAV
  editLockMsMax: hour,
  /** So long an ended lock counts again for its holder. */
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
  /** In a cluster with users, history up to this part of the capacity does not give way to new files; users who have history get equal shares of it. */
  historyReserveShare: 0.05,
  /** While space is short, the leader counts the history of each user again after this time. */
  historyCountMs: 1 * minute,
  /** Before retention is shortened, what would expire within this time is counted, in so many changes at most (then the answer says "at least"). */
  lossWithinMs: 1 * hour,
  lossChangesMax: 50_000,
  /** Named snapshots; a further one is refused with `overloaded`, because all of them are looked at for each version that is pruned. */
  snapshotsMax: 1000,
  /** Of each user; below format level 5, of the cluster (more: `overloaded`). */
  uploadSessionsMax: 10_000,
  /** Requests of `watch` that one tracker holds at once (more: `overloaded`), how long each waits for news, and the least time between two looks for them. */
  watchersMax: 1500,
  watchMs: 4 * second,
  watchCollectMs: 100,
  watchPollMs: 50,
  /** Searches that one tracker runs at once (more: `overloaded`). */
  searchesMax: 96,
} as const;
