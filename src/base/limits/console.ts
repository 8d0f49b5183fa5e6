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
  /** A purge starts a sweep, at most this often, and a second one later. */
  consoleSweepRestMs: minute,
  consoleSweepAgainMs: 10 * minute,
  thumbnailBytesMax: 64 * KiB,
  /** The area of a generated thumbnail. Its quality is lowered until it fits the size: 200 tiles take under 6 MB. */
  thumbnailPixels: 384 * 288,
  thumbnailGeneratedBytesMax: 28_000,
  /** A picture past one of these five is refused, unless it has an embedded preview. 50 megapixel cameras fit. */
  pictureBytesMax: 64 * MiB,
  picturePixelsMax: 52_000_000,
  /** Of a progressive JPEG. Each scan may cover all pixels, and encoders write about ten. */
  pictureScansMax: 64,
  pictureDecodeMsMax: 30 * second,
  /** A decoder's WebAssembly memory. With less than 4 GiB, a machine allows an eighth of its own, and fewer pixels. */
  pictureMemoryBytesMax: 512 * MiB,
  /** The part of a larger file that is searched for a preview. */
  picturePrefixBytes: 256 * KiB,
  /** Pictures that a gateway decodes at once: one for each core, and at least two. A user gets all but one. */
  pictureThreadsMax: 4,
  /** Thumbnails and refusals in a gateway's memory. The oldest entry of the user who has the most is evicted. */
  thumbnailCacheEntriesMax: 4000,
  thumbnailCacheMs: day,
  /** A decoder may have been stopped only because the machine was busy, so the picture gets another attempt. */
  thumbnailRetryMs: hour,
} as const;
