// Decides which files a backup skips. In doubt, a file is backed up.

import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { lastNamesOf, lastPathOf } from '../core/access/directory-identity.ts';
import { backupsOf } from '../core/backup/records.ts';
import { rootIno } from '../core/namespace/resolve.ts';
import { topOf } from '../core/namespace/tree.ts';
import type { Rows } from '../core/records/tables.ts';

export function isSkippedPath(skipped: readonly string[], path: string | undefined): boolean {
  return path !== undefined && skipped.some((directory) => `${path}/`.startsWith(`${directory}/`));
}

/**
 * A file is skipped, with its older versions, if all of its names are in skipped directories. A removed tree is skipped
 * only as a whole, because it can be restored only as a whole.
 */
export function skipFilter(rows: Rows): (file: Ino) => boolean {
  if (backupsOf(rows).skipped.length === 0) return () => false;
  const isSkipped = skippedDirectories(rows);
  return (file) => {
    const names = lastNamesOf(rows, file);
    return names.length > 0 && names.every(({ parent }) => isSkipped(parent));
  };
}

export function skippedDirectories(rows: Rows): (directory: Ino) => boolean {
  const { skipped } = backupsOf(rows);
  const directories = new LruCache<Ino, boolean>(limits.backupListedRowsMax);
  return (directory) => {
    const cached = directories.get(directory);
    if (cached !== undefined) return cached;
    const top = topOf(rows, directory) ?? directory;
    const verdict = isSkippedPath(skipped, lastPathOf(rows, top === rootIno ? directory : top));
    directories.set(directory, verdict);
    return verdict;
  };
}
