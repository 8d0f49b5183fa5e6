// Computes the maximum size of a file at a path under the quotas above it. It mirrors `checkQuotas` and errs toward
// allowing: it ignores the other hard links of a replaced file.

import { inodeTable } from './core/records/records-names.ts';
import { resolve } from './core/namespace/resolve.ts';
import type { PinnedView } from './pinned-view.ts';
import { above, quotaOf } from './query-quotas.ts';

export interface TightestQuota {
  readonly tree: string;
  readonly bytes: number;
  readonly fileBytesMax: number;
}

/** The caller must have checked that the user may publish a file there. */
export function tightestQuota(view: PinnedView, path: string): TightestQuota | undefined {
  const found = resolve(view, path, 'final-symlink');
  if (found.kind === 'root') return undefined;
  const replaced = found.kind === 'entry' ? view.get(inodeTable, found.dirent.ino) : undefined;
  const replacedBytes = replaced?.kind === 'file' ? replaced.bytes : 0;
  let tightest: TightestQuota | undefined;
  for (const ino of above(view, found.parent)) {
    const use = quotaOf(view, ino);
    if (use?.quota.bytes === undefined) continue;
    const fileBytesMax = Math.max(0, use.quota.bytes - use.bytes) + replacedBytes;
    if (tightest === undefined || fileBytesMax < tightest.fileBytesMax)
      tightest = { tree: use.path, bytes: use.quota.bytes, fileBytesMax };
  }
  return tightest;
}
