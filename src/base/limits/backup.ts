// Limits on off-site backups, and on requests to other S3 servers.

import { day, hour, KiB, MiB, minute, second } from './measures.ts';

export const backupLimits = {
  /** Targets and skipped directories of a cluster. More are refused with `too-many`. */
  backupTargetsMax: 16,
  backupSkippedMax: 256,
  backupEveryMsDefault: 15 * minute,
  backupOverdueMsDefault: 2 * day,
  /** The pause between two rounds is at least this multiple of the time that reading the state took. */
  backupPauseFactor: 10,
  /** How often a runner looks for due targets, and how long it waits after a failed round at most. */
  backupPollMs: 10 * second,
  backupRetryMs: 2 * minute,
  /** A runner renews its pinned state, and reports its progress, this often. */
  backupRenewMs: 20 * second,
  /** A round stops copying chunks after this time, and writes an incomplete point. */
  backupRoundMsMax: 6 * hour,
  /** Rounds that follow each other at once, because chunks were garbage-collected during the previous round. */
  backupCatchUpRoundsMax: 3,
  /** A retired pack is deleted after this time. A round that has taken half of it writes no point. */
  backupRetiredMs: 1 * day,
  backupVerifyMs: 1 * day,
  backupPruneMs: 7 * day,
  /** The share of the packs that is read before each automatic pruning. */
  backupSampleShare: 0.01,
  /**
   * The size of a tracker's record of changed keys: a tenth of its state, within these bounds. A new file takes 120 to
   * 200 bytes. After more changes than fit, a round reads the whole state.
   */
  backupChangedBytesPerInode: 42,
  backupChangedBytesMin: 16 * MiB,
  backupChangedBytesMax: 1024 * MiB,
  /** The part of that record that is read or deleted at once. */
  backupChangedPageBytes: 1 * MiB,
  /** Incremental rounds only add to the list of chunks. It is rebuilt after this time, or if more chunks are missing. */
  backupRelistMs: 1 * day,
  backupRecheckedChunksMax: 10_000,
  /** The mean size of a block of the state. */
  backupBlockBytes: 12 * KiB,
  /** The mean number of entries in a list of blocks, and in a list of chunks. */
  backupListedBlocks: 96,
  backupListedChunks: 1024,
  /** The rows that a tracker examines for one page of the list of chunks. */
  backupListedRowsMax: 1000,
  /** A pack is uploaded once it has this size. Further blobs wait while this many packs are in memory. */
  backupPackBytes: 16 * MiB,
  backupPackBuffersMax: 3,
  /** Packs and index objects below this size are merged once there are more than this many. */
  backupSmallObjectBytes: 1 * MiB,
  backupSmallObjectsMax: 16,
  /** Concurrent reads of chunks, and concurrent small requests. */
  backupChunksInFlight: 4,
  backupRequestsInFlight: 16,
  /** The default of `--transfers` with `--backup`. */
  backupRestoredFilesInFlight: 8,
  /** Blobs are read in groups of this many. Blobs that are at most this far apart share a request. */
  backupReadBlobsMax: 512,
  backupReadGapBytesMax: 128 * KiB,
  /** For the lists that a runner reads again, and for the bundles and blocks that a restore reads again. */
  backupCacheBytes: 16 * MiB,
  /** Larger blobs are compressed on another thread. */
  backupInlineBytesMax: 64 * KiB,
  /** Concurrent file system calls on one backup directory. Further calls wait. */
  backupDiskCallsMax: 4,
  /**
   * A directory does not respond if no call finishes for this long, plus the time that the awaited bytes take at this
   * rate. A call that was cancelled is abandoned sooner.
   */
  backupDiskIdleMsMax: 30 * second,
  backupDiskBytesPerSecondMin: 64 * KiB,
  backupDiskStopMsMax: 5 * second,

  /** The pause between two cycles of a standby. After a failure, it starts at `backupRetryMs` and doubles. */
  standbyCycleMs: 1 * hour,
  /** How often a standby looks for the requests of `offshore standby`. */
  standbyPollMs: 500,
  /** Each tracker of a standby begins at least this many log entries after the previous one. */
  standbyIndexStep: 2 ** 22,
  /** The standbys of a target that runners and trackers keep track of. Further receipts are ignored. */
  standbyReceiptsMax: 64,

  /** The points that a gateway keeps open for the console, and for how long after their last use. */
  backupOpenPointsMax: 3,
  backupOpenPointIdleMs: 5 * minute,
  /** The console refuses a point whose metadata takes longer to load, or is larger. The shell has no such limits. */
  backupLoadMsMax: 15 * minute,
  backupLoadedStateBytesMax: 2048 * MiB,
  /** The console refuses a backup with a larger index, which the gateway would hold in memory. */
  backupLoadedIndexBytesMax: 64 * MiB,
  /** The restores that a gateway runs at once, at most one for each user, and the files that each has in flight. */
  backupRestoresMax: 2,
  backupRestoreTransfers: 2,
  /** The finished restores that a gateway remembers, and the failed files that it names for each. */
  backupRestoresKeptMax: 32,
  backupRestoreFailuresShownMax: 20,
  /** The names that a restore tries beside the original. After them, it keeps its temporary name. */
  backupRestoredNamesMax: 100,
  /** The points, and the entries of a folder, on one page of the console. */
  backupPointsPerPage: 30,
  backupEntriesPerPage: 200,

  /** A request to another S3 server fails if no byte moves for this long, and is attempted this often. */
  remoteIdleMsMax: 60 * second,
  remoteAttemptsMax: 6,
  /** The redirects and corrections of the address that one attempt follows. */
  remoteRedirectsMax: 3,
  /** The largest response that is held in memory. */
  remoteResponseBytesMax: 64 * MiB,
} as const;
