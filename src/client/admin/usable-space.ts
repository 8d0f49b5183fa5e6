// The space available for files (the capacity of all seeders, less the redundancy of a storage class), and how much of
// it history uses.

import { type StorageClass, widthOf, defaultClass, parseStorageClass } from '../../model/storage-class.ts';
import type { ClusterStatus } from '../../protocol/status-api.ts';
import type { RemoteFiles } from '../remote-files.ts';

export interface UsableSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

export function usableSpace({ seeders }: Pick<ClusterStatus, 'seeders'>, storageClass: StorageClass): UsableSpace {
  const isReplicated = storageClass.kind === 'copies';
  // With fewer seeders than copies, each seeder holds one copy.
  const overhead = isReplicated
    ? Math.max(1, Math.min(storageClass.copies, seeders.length))
    : widthOf(storageClass) / storageClass.data;
  const sum = (key: 'totalBytes' | 'freeBytes'): number =>
    seeders.reduce((total, seeder) => total + (seeder[key] ?? 0), 0);
  return { totalBytes: Math.floor(sum('totalBytes') / overhead), freeBytes: Math.floor(sum('freeBytes') / overhead) };
}

/**
 * The bytes that only removed files and replaced versions use. A lower bound, because identical data is stored once
 * however many files contain it.
 */
export function historyBytes({ classes, bytes }: Pick<ClusterStatus, 'classes' | 'bytes'>): number {
  return Math.max(0, classes.reduce((sum, { liveBytes }) => sum + liveBytes, 0) - bytes);
}

/**
 * Used and free space under the tightest quota at or above the path, or on the disks if they have less. `quota`: the
 * directory or the user that has the quota.
 */
export async function spaceAt(
  files: Pick<RemoteFiles, 'status' | 'quotas' | 'access'>,
  path: string,
  signal: AbortSignal,
): Promise<{ readonly usedBytes: number; readonly freeBytes: number; readonly quota?: string }> {
  const [status, quotas, own] = await Promise.all([
    files.status(signal),
    files.quotas(path, signal),
    ownQuota(files, signal),
  ]);
  const disks = {
    usedBytes: status.bytes,
    freeBytes: usableSpace(status, parseStorageClass(status.classes[0]?.storageClass ?? '') ?? defaultClass).freeBytes,
  };
  const bounded = quotas.flatMap((usage) =>
    usage.quota.bytes === undefined
      ? []
      : [{ usedBytes: usage.bytes, freeBytes: Math.max(0, usage.quota.bytes - usage.bytes), quota: usage.path }],
  );
  if (own !== undefined)
    bounded.push({ usedBytes: own.usedBytes, freeBytes: Math.max(0, own.quotaBytes - own.usedBytes), quota: own.name });
  return bounded.reduce((least, each) => (each.freeBytes < least.freeBytes ? each : least), disks);
}

/** Undefined if the caller has no quota. */
export async function ownQuota(
  { access }: Pick<RemoteFiles, 'access'>,
  signal: AbortSignal,
): Promise<{ readonly name: string; readonly usedBytes: number; readonly quotaBytes: number } | undefined> {
  const [me, { users }] = await Promise.all([access.me(signal), access.users(signal)]);
  const { name = '', usedBytes = 0, quotaBytes } = users.find(({ uid }) => uid === me?.uid) ?? {};
  return quotaBytes === undefined ? undefined : { name, usedBytes, quotaBytes };
}

/** One machine with several disks: the data has copies, but the only tracker does not. */
export function hasNamesOnOneDisk({ trackers, seeders }: Pick<ClusterStatus, 'trackers' | 'seeders'>): boolean {
  return (
    trackers.length === 1 &&
    (trackers[0]?.nameCopies ?? 0) < 2 &&
    seeders.length > 1 &&
    seeders.every(({ name }) => name.startsWith(`${trackers[0]?.name}-disk`))
  );
}
