// Bounds of uploads that no file refers to yet, and of the rewriting of bundles.

import { GiB, minute, second } from './measures.ts';

export const uploadLimits = {
  /** What a user may have sent to one seeder while no file names it: chunks, bytes, and the share of the disk. More is refused with `quota-exceeded`. */
  unnamedChunksMax: 100_000,
  unnamedBytesMax: 64 * GiB,
  unnamedShareMax: 0.5,
  /** Bundles that lost files, and are joined into one; how long a leader rests after a search for them. */
  bundlesJoinedMax: 16,
  bundleSearchRestMs: 1 * minute,
  bundleSearchRestMsWhenFull: 10 * second,
  /** Bundles of which a smaller share is in use are rewritten; the second one when disks are full and history has given way. */
  bundleInUseMax: 0.5,
  bundleInUseMaxWhenFull: 0.9,
} as const;
