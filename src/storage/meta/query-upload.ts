// Computes the maximum size of a file at a path under the quotas above it and its owner's quota. It mirrors
// `checkQuotas` and errs toward allowing: it ignores the other hard links of a replaced file.

import { systemPath } from '../../model/console.ts';
import { userNameOf } from './core/accounts/lookup.ts';
import { quotaBytesOf, usageOf } from './core/accounts/owned-bytes.ts';
import { inodeTable } from './core/records/records-names.ts';
import { resolve } from './core/namespace/resolve.ts';
import type { PinnedView } from './pinned-view.ts';
import { above, quotaOf } from './query-quotas.ts';

export interface TightestQuota {
  /** A path, or `User NAME`. */
  readonly tree: string;
  readonly bytes: number;
  readonly fileBytesMax: number;
}

/** The caller must have checked that the user may publish a file there. */
export function tightestQuota(view: PinnedView, path: string, uid: number): TightestQuota | undefined {
  const found = resolve(view, path, 'final-symlink');
  if (found.kind === 'root') return undefined;
  const replaced = found.kind === 'entry' ? view.get(inodeTable, found.dirent.ino) : undefined;
  const replacedBytes = replaced?.kind === 'file' ? replaced.bytes : 0;
  let tightest: TightestQuota | undefined;
  const isOwn = (replaced?.uid ?? uid) === uid && !path.startsWith(`${systemPath}/`);
  const bytes = isOwn ? quotaBytesOf(view, uid) : undefined;
  if (bytes !== undefined)
    tightest = {
      tree: `User ${userNameOf(view, uid)}`,
      bytes,
      fileBytesMax: Math.max(0, bytes - usageOf(view, uid).files) + replacedBytes,
    };
  for (const ino of above(view, found.parent)) {
    const use = quotaOf(view, ino);
    if (use?.quota.bytes === undefined) continue;
    const fileBytesMax = Math.max(0, use.quota.bytes - use.bytes) + replacedBytes;
    if (tightest === undefined || fileBytesMax < tightest.fileBytesMax)
      tightest = { tree: use.path, bytes: use.quota.bytes, fileBytesMax };
  }
  return tightest;
}
