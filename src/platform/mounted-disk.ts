// Checks that a disk is mounted at a directory. An empty mount point looks like a disk that has lost all its data, and
// writing to it fills the system disk.

import { type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { OffshoreError } from '../base/errors.ts';

/** Throws `local-io` with a hint. */
export function mustBeMounted(folder: string): void {
  if (isMounted(folder)) return;
  throw new OffshoreError(
    'local-io',
    {
      folder,
      hint: `Mount the disk there. To use this directory on the system disk instead, set OFFSHORE_MOUNT_POINT=none`,
    },
    { message: `No disk is mounted at ${folder}` },
  );
}

/**
 * Compares devices instead of reading the kernel's mount table, because systemd bind-mounts every directory that a
 * sandboxed service may write to. A bind mount (`mount --bind`) from the same disk therefore does not count.
 */
function isMounted(directory: string): boolean {
  const stats = statOf(directory);
  const parentStats = statOf(join(directory, '..'));
  return (
    stats !== undefined && parentStats !== undefined && (stats.dev !== parentStats.dev || stats.ino === parentStats.ino)
  );
}

function statOf(path: string): Stats | undefined {
  return statSync(path, { throwIfNoEntry: false });
}
