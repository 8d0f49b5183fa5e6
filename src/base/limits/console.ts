// Limits of the console. Stored state depends on `browserKeyMs`: it must never change.

import { day, hour, KiB, MiB, minute, second } from './measures.ts';

export const consoleLimits = {
  browserKeyMs: 30 * day,
  loginCodeMs: 5 * minute,
  /** Per upload request: 16 MiB of files, plus their names. */
  consoleBodyBytesMax: 17 * MiB,
  /** Pieces of 8 MiB in one file: 5 TB. */
  consolePiecesMax: 600_000,
  /** Names per call, and visible rows of a list other than a folder. Hidden rows do not count. */
  consoleNamesMax: 10_000,
  consoleRowsMax: 1000,
  consoleFollowMsMax: minute,
  consoleStatusMs: second,
  consoleFeedPauseMs: 200,
  /** nginx closes a response that has been idle for a minute. */
  consoleKeepAliveMs: 15 * second,
  consoleSweepMs: 6 * hour,
  thumbnailBytesMax: 64 * KiB,
} as const;
