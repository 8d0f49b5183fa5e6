// Whether seeders are low on space, and by how much. The threshold is reached before they reject chunks, so that
// history can be discarded in time.

import { limits } from '../../../base/limits.ts';

export interface SeederCapacity {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/**
 * The bytes to free across all seeders. Zero while only one of several is low: the others take its chunks, and moving
 * chunks is cheaper than discarding history.
 */
export function bytesToReclaim(seeders: readonly SeederCapacity[]): number {
  const lowSeeders = seeders.filter((seeder) => seeder.freeBytes < lowSpaceThreshold(seeder));
  if (lowSeeders.length === 0 || lowSeeders.length < Math.min(2, seeders.length)) return 0;
  return lowSeeders.reduce((sum, seeder) => sum + 1.5 * lowSpaceThreshold(seeder) - seeder.freeBytes, 0);
}

function lowSpaceThreshold({ totalBytes }: SeederCapacity): number {
  return Math.min(limits.roomBytesMin, totalBytes * limits.roomShareMin);
}
