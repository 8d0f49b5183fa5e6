// What the cluster's disks hold for files: the space of all seeders, without what the copies of a storage class take. And how much of it history has.

import { type StorageClass, widthOf, defaultClass, parseStorageClass } from '../../model/storage-class.ts';
import type { ClusterStatus } from '../../protocol/status-api.ts';
import type { RemoteFiles } from '../remote-files.ts';

export interface UsableSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

export function usableSpace({ seeders }: Pick<ClusterStatus, 'seeders'>, storageClass: StorageClass): UsableSpace {
  const isWhole = storageClass.kind === 'copies';
  // With fewer seeders than copies each of them has one.
  const cost = isWhole
    ? Math.max(1, Math.min(storageClass.copies, seeders.length))
    : widthOf(storageClass) / storageClass.data;
  const sum = (key: 'totalBytes' | 'freeBytes'): number =>
    seeders.reduce((total, seeder) => total + (seeder[key] ?? 0), 0);
  return { totalBytes: Math.floor(sum('totalBytes') / cost), freeBytes: Math.floor(sum('freeBytes') / cost) };
}

/**
 * What only removed files and replaced versions need, at least: equal data is stored once however many files have it, so there may be more.
 */
export function historyBytes({ classes, bytes }: Pick<ClusterStatus, 'classes' | 'bytes'>): number {
  return Math.max(0, classes.reduce((sum, { liveBytes }) => sum + liveBytes, 0) - bytes);
}

/** By the quota at or above the path that has least room, else by the disks. `quota`: the directory that has it. */
export async function spaceAt(
  files: Pick<RemoteFiles, 'status' | 'quotas'>,
  path: string,
  signal: AbortSignal,
): Promise<{ readonly usedBytes: number; readonly freeBytes: number; readonly quota?: string }> {
  const [status, quotas] = await Promise.all([files.status(signal), files.quotas(path, signal)]);
  const disks = {
    usedBytes: status.bytes,
    freeBytes: usableSpace(status, parseStorageClass(status.classes[0]?.storageClass ?? '') ?? defaultClass).freeBytes,
  };
  const bounded = quotas.flatMap((use) =>
    use.quota.bytes === undefined
      ? []
      : [{ usedBytes: use.bytes, freeBytes: Math.max(0, use.quota.bytes - use.bytes), quota: use.path }],
  );
  return bounded.reduce((least, each) => (each.freeBytes < least.freeBytes ? each : least), disks);
}
