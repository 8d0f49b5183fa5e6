// Limits of recovery, of finding machines again, and of trust in the wall clock (docs/failures.md).

import { day, MiB, minute, second, hour } from './measures.ts';

export const recoveryLimits = {
  /** Clocks that differ by less agree. */
  clockToleranceMs: 5 * minute,
  /** A clock that is further ahead of the last log entry is doubted. */
  clockLeapMsMax: 30 * day,
  /** A clock must agree with itself for this long before a doubt ends, and before its leap deletes anything. */
  clockTrustMs: day,
  /** While the clock is doubted, a default retention lasts longer by up to this much. */
  clockLockExtraMsMax: 366 * day,
  /** An idle leader records the time this often, so that a restart does not look like a leap. */
  clockRecordMs: 7 * day,
  /** Of leaps and of corrections. Beyond it, leaps are merged and the oldest corrections are dropped. */
  clockRecordsMax: 32,
  /** A copy of the names is written this long after the previous one for each MiB, within the next two bounds. */
  nameCopyMsPerMiB: 10 * second,
  nameCopyMsMin: 10 * second,
  nameCopyMsMax: 15 * minute,
  /** The upper bound grows if writing these copies would take more than this share of the time. */
  nameCopyTimeShare: 0.01,
  /** The file that a tracker gives up piece by piece when another program fills its disk; at most 2 % of the disk. */
  trackerReserveBytes: 64 * MiB,
  /** A tracker that responds, lags and stores no entry for this long is reported. */
  trackerStalledMs: 15 * second,
  /** How long `status` reports that a tracker was rolled back. */
  rollbackReportMs: day,
  /** The least gap between the Raft ids of a recovered cluster and those that its state knows. */
  recoveredIdGap: 1000,
  /** After a recovery, a refill from the backups that fails is repeated after a pause, which doubles between these. */
  refillRetryMsMin: 5 * second,
  refillRetryMsMax: 6 * hour,
  /** How often `serve` looks at its own addresses and connections. */
  networkCheckMs: 3 * second,
  /** A changed address must last this long, so that a renewed DHCP lease restarts nothing. */
  addressSettleMs: 10 * second,
  /** How often `serve` searches for absent machines. In the first period it searches at every check. */
  discoveryMs: 30 * second,
  /** How long responses to a multicast query are collected, and how long a tracker has to show its key. */
  discoveryWaitMs: second,
  discoveryProbeMs: 2 * second,
  /** Further responses to one query are ignored. */
  discoveryAnswersMax: 32,
} as const;
