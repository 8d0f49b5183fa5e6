// The copies that the leader builds when a user restores a tree in place (format level 6). They keep their owners, which
// a user's own copies never do. The leader has authorized each node, and the tree can be attached only where it was.

import type { Ino } from '../../../../base/ids.ts';
import type { Outcome, RestoredNode, SingleOperation } from '../../../../model/operation.ts';
import type { Context } from '../context.ts';
import { copyNode, linkNode } from '../namespace/attach.ts';
import type { Found } from '../namespace/resolve.ts';
import { direntTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { crossingOf } from './boundaries.ts';
import { heirTable, movedByOthersTable, restoredTreeTable } from './records.ts';

type CopyNode = Extract<SingleOperation, { readonly kind: 'copy-node' }>;

export function restoreNode(context: Context, operation: CopyNode, restored: RestoredNode): Outcome {
  const { draft, actor, index } = context;
  const { source, into } = operation;
  const { uid, gid, mode, marks, place } = restored;
  if (marks.includes('link')) return linkNode(context, operation);
  // Without an actor, nothing gives the copy to its creator.
  const outcome = copyNode({ ...context, actor: undefined, touched: new Map() }, operation, { uid, gid, mode });
  const { ino } = outcome;
  if (marks.includes('moved') || draft.get(movedByOthersTable, source.ino) !== undefined)
    draft.put(movedByOthersTable, ino, index);
  if (marks.includes('unread') && into !== undefined)
    draft.update(direntTable, { parent: into.directory, name: into.name }, (dirent) => ({
      ...dirent,
      movedUnread: true as const,
    }));
  const heirs = draft.get(heirTable, source.ino);
  if (heirs !== undefined) draft.put(heirTable, ino, heirs);
  if (place !== undefined) draft.put(restoredTreeTable, ino, { ...place, uid: actor?.uid ?? 0 });
  return outcome;
}

/** Undefined unless the node is the top of such a tree. */
export function mayAttachRestored(
  rows: Rows,
  uid: number,
  { ino, path, found }: { readonly ino: Ino; readonly path: string; readonly found: Found },
): boolean | undefined {
  const tree = rows.get(restoredTreeTable, ino);
  if (tree === undefined) return undefined;
  if (tree.uid !== uid || tree.path !== path || found.kind === 'root') return false;
  return crossingOf(rows, { from: tree.directory, to: found.parent }) === undefined;
}
