// Whether seeders are low on space, and by how much. The threshold is reached before they reject chunks, so that
// history can be discarded in time.

import { limits } from '../../../base/limits.ts';

export interface SeederRoom {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/**
 * The bytes to free across all seeders. Zero while only one of several is low: the others take its chunks, and moving
 * chunks is cheaper than discarding history.
 */
export function roomNeeded(seeders: readonly SeederRoom[]): number {
  const short = seeders.filter((seeder) => seeder.freeBytes < floorOf(seeder));
  if (short.length === 0 || short.length < Math.min(2, seeders.length)) return 0;
  return short.reduce((sum, seeder) => sum + 1.5 * floorOf(seeder) - seeder.freeBytes, 0);
}

function floorOf({ totalBytes }: SeederRoom): number {
  return Math.min(limits.roomBytesMin, totalBytes * limits.roomShareMin);
}
