// Only root may change a quota, so from format level 5 on only root may move or remove a directory that has one.
// Otherwise its owner could recreate it without the quota.

import type { Context, Running } from '../context.ts';
import { refusal } from '../context.ts';
import { indexRules, mustInode } from '../history/history.ts';
import { direntTable, inodeTable } from '../records/records-names.ts';
import { tallyOf } from '../namespace/tree.ts';
import type { Ino } from '../../../../base/ids.ts';
import type { TreeQuota } from '../../../../model/tree-quota.ts';

/**
 * Call after an operation. A restored directory inherits the quota of the directory that it replaces. Any other copy
 * that a user attaches has no quota.
 */
export function checkQuotasPreserved(context: Context, { operation, departures, attachesCopy }: Running): void {
  const { draft, actor } = context;
  if (actor === undefined || actor.uid === 0) return;
  if (operation.kind === 'attach' && attachesCopy) setQuota(context, operation.ino, undefined);
  for (const { ino, inode, from } of departures) {
    if (inode.kind !== 'directory' || inode.quota === undefined) continue;
    const successor = draft.get(direntTable, from)?.ino;
    if (successor !== undefined && operation.kind === 'attach') setQuota(context, successor, inode.quota);
    const next = successor === undefined ? undefined : mustInode(context, successor);
    const quota = next?.kind === 'directory' ? next.quota : undefined;
    if (successor === undefined || quota?.bytes !== inode.quota.bytes || quota?.inodes !== inode.quota.inodes)
      throw refusal('permission-denied', {
        name: from.name,
        reason: 'quota',
        hint: `${from.name} has a quota, so only root can remove or rename it.`,
      });
    const { treeBytes, treeInodes } = tallyOf(draft, ino);
    context.weighed.set(successor, { bytes: treeBytes, inodes: treeInodes });
  }
}

function setQuota(context: Context, ino: Ino, quota: TreeQuota | undefined): void {
  const before = mustInode(context, ino);
  if (before.kind !== 'directory' || (before.quota ?? quota) === undefined) return;
  const { quota: _old, ...rest } = before;
  const after = quota === undefined ? rest : { ...rest, quota };
  context.draft.put(inodeTable, ino, after);
  indexRules(context, ino, { before, after });
}
