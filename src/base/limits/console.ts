// Bounds of the console. States rely on `browserKeyMs`: it must never change.

import { day, hour, KiB, MiB, minute, second } from './measures.ts';

export const consoleLimits = {
  browserKeyMs: 30 * day,
  loginCodeMs: 5 * minute,
  /** Of one upload request: 16 MiB of files, and their names. */
  consoleBodyBytesMax: 17 * MiB,
  /** Pieces of 8 MiB in one file: 5 TB. */
  consolePiecesMax: 600_000,
  /** Names in one call, and shown rows of a list that is not a folder; hidden rows do not count. */
  consoleNamesMax: 10_000,
  consoleRowsMax: 1000,
  consoleFollowMsMax: minute,
  consoleStatusMs: second,
  consoleNewsRestMs: 200,
  /** nginx closes an answer that is silent for a minute. */
  consoleSilenceMsMax: 15 * second,
  consoleSweepMs: 6 * hour,
  thumbnailBytesMax: 64 * KiB,
} as const;
