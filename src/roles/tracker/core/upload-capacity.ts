// How many more bytes of a storage class the seeders could store. It is an upper bound, because it is used to reject
// uploads early and must not reject one that fits.

import { limits } from '../../../base/limits.ts';
import { minDurable, type StorageClass, widthOf } from '../../../model/storage-class.ts';

export interface SeederBytes {
  readonly freeBytes: number;
  readonly chunkBytes: number;
  /** Deleted chunks that compaction frees when space runs short. */
  readonly deadBytes?: number;
}

/**
 * `currentFileBytes` is the total size of all current files. Everything else on the seeders is assumed to be discardable.
 */
export function uploadCapacity(
  seeders: readonly SeederBytes[],
  storageClass: StorageClass,
  currentFileBytes: number,
): number {
  const data = storageClass.kind === 'ec' ? storageClass.data : 1;
  const cost = Math.min(widthOf(storageClass), seeders.length) / data;
  const free = seeders.map(({ freeBytes, deadBytes = 0 }) => freeBytes + deadBytes).sort((left, right) => right - left);
  // A write also succeeds when only the emptiest seeders take it.
  const needed = minDurable(storageClass, { bytes: limits.chunkBytesMax, seedersInList: seeders.length });
  const freeBytes = Math.max(sum(free) / cost, (free[needed - 1] ?? 0) * data);
  const historyBytes = Math.max(0, sum(seeders.map(({ chunkBytes }) => chunkBytes)) / cost - currentFileBytes);
  return Math.floor(freeBytes + historyBytes);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
