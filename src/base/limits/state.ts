// Bounds of what users hold in the state and at a tracker: sessions, locks, leases, history, snapshots and watches.
// States rely on the bounds of edit locks, and on the first five of leases: they must never change.

import { day, hour, KiB, minute, second } from './measures.ts';

export const stateLimits = {
  // sessions (registration refused with `sessions-full`)
  sessionsMax: 10_000,
  sessionSequencesMax: 64,
  sessionAgeMsMax: 24 * hour,
  /** When there are too many, sessions unused this long make room, so many at a time. */
  sessionIdleMsMin: 10 * minute,
  sessionsEvictedAtOnce: 64,
  /** Outcomes one session may have remembered; a further batch is refused with `overloaded`. */
  sessionOutcomesMax: 4096,

  // advisory locks (more paths or holders: `overloaded`)
  locksMax: 1000,
  lockHoldersMax: 100,
  /** A holder that does not renew its lock so long has lost it. */
  lockLeaseMs: 30 * second,
  lockRenewMs: 10 * second,
  /** How often whoever waits for a lock looks whether it is free. */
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
  /** Requests that wait at one leader until leases are given back (more: `overloaded`), and how long a read and a change wait before their client asks again. */
  leaseWaitersMax: 1000,
  leaseReadWaitMs: 4 * second,
  leaseChangeWaitMs: 8 * second,
  /** How often they look even if they heard of nothing. */
  leaseLookMs: 1 * second,
  /** Directories with a quota that are looked at for one below a tree; where there are more, nobody gets a lease. */
  leaseQuotasMax: 1000,

  // locks of WebDAV
  editLockMsMax: hour,
  /** So long an ended lock counts again for its holder. */
  editLockGraceMs: day,
  editLockNoteMax: KiB,
  editLocksPerUserMax: 1000,
  editLocksShownMax: 10_000,

  // history, snapshots, uploads and watches
  historyAgeMsDefault: 7 * day,
  historyVersionsDefault: 1000,
  historyVersionsMax: 1_000_000_000,
  /** All versions of the last ten minutes, then one a minute, after an hour one an hour, after a day one a day. States rely on it: it must never change. */
  historyThinningDefault: '10m/1m,1h/1h,1d/1d',
  /** Named snapshots; a further one is refused with `overloaded`, because all of them are looked at for each version that is pruned. */
  snapshotsMax: 1000,
  uploadSessionsMax: 10_000,
  /** Requests of `watch` that one tracker holds at once (more: `overloaded`), how long each waits for news, and the least time between two looks for them. */
  watchersMax: 1000,
  watchMs: 4 * second,
  watchCollectMs: 100,
  watchPollMs: 50,
} as const;
