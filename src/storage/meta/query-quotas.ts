// Which trees have a quota, and how much of it they use.

import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { QuotaUse } from '../../model/tree-quota.ts';
import { readU64 } from './core/records/key.ts';
import { inodeTable, quotaTable, standingTable } from './core/records/records-names.ts';
import { inoOf, mustResolve, parentOf, rootIno } from './core/namespace/resolve.ts';
import { mustBeFounded, type PinnedView } from './pinned-view.ts';
import { pathOf } from './query-names.ts';

/** All of them, by inode, at most a page; with a path those that bound what is there, the nearest first. */
export async function quotas(view: PinnedView, path: string | undefined): Promise<readonly QuotaUse[]> {
  mustBeFounded(view);
  if (path !== undefined) return above(view, inoOf(mustResolve(view, path, 'final-symlink'))).flatMap((ino) => quotaOf(view, ino) ?? []);
  return (await view.scan(quotaTable, {}, limits.listPageMax)).flatMap(({ body }) => quotaOf(view, readU64(body, 0) as Ino) ?? []);
}

/** The node itself first, the root last. */
export function above(view: PinnedView, node: Ino): Ino[] {
  const found = [node];
  for (let ino = node; ino !== rootIno; found.push(ino)) ino = parentOf(view, ino);
  return found;
}

/** Undefined for a node without one, or in a removed tree. */
export function quotaOf(view: PinnedView, ino: Ino): QuotaUse | undefined {
  const inode = view.get(inodeTable, ino);
  const path = inode?.kind === 'directory' && inode.quota !== undefined ? pathOf(view, ino) : undefined;
  const tally = view.get(standingTable, ino)?.tally;
  if (inode?.kind !== 'directory' || inode.quota === undefined || path === undefined || tally === undefined) return undefined;
  return { path, version: inode.since.index, quota: inode.quota, bytes: tally.treeBytes, inodes: tally.treeInodes };
}
