// Limits on the prewritten files of trackers and seeders, and on the small bodies that pass through the log.

import { KiB, MiB, second } from './measures.ts';

export const logLimits = {
  /** A tracker's log and witness store each write to LevelDB when their prewritten file is full. */
  prewrittenBytes: 4 * MiB,
  /** They are compacted when their tables exceed twice their live size by this much. They check after so many bytes. */
  queueSlackBytes: 128 * MiB,
  queueCheckBytes: 4 * MiB,
  /** A seeder writes zeros ahead of a run of groups up to this size: eight times the run's bytes, up to a maximum. */
  prewrittenGroupBytesMax: 128 * KiB,
  prewrittenAheadBytesMax: 2 * MiB,

  /** A gateway or an S3 role puts a body up to this size into the log (docs/decisions/0320). */
  loggedBodyBytesMax: 16 * KiB,
  /** With this much waiting to be moved, the trackers refuse more with `reupload`. Clients stop at half of it. */
  loggedBytesMax: 128 * MiB,
  /** The leader moves bodies to the seeders when they have waited this long, or when they fill a bundle. */
  loggedBodyMs: 15 * second,
  loggedMoveBytesMin: 3 * MiB,
  loggedMoveRestMs: 100,
  /** With fewer voters, a majority may be a single disk. */
  loggedVotersMin: 3,
  /** A user with this many concurrent writes bundles its bodies for so long, instead of logging them. */
  busyWriterRequestsMin: 16,
  busyWriterMs: 1 * second,
} as const;
