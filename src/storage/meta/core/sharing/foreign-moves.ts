// Marks nodes that were moved by a user who neither owns them nor may edit them. Write permission on a directory lets
// a user move files that they cannot read or write; without the mark, they could do so by moving them into a directory
// and then sharing it.

import type { SingleOperation } from '../../../../model/operation.ts';
import { owns, permits } from '../../../../model/permission.ts';
import type { Context } from '../context.ts';
import { standingOf } from '../namespace/tree.ts';
import { inodeTable } from '../records/records-names.ts';
import { lastNameOf } from '../retention/retention.ts';
import { isS3 } from '../s3/actor.ts';
import { GrantResolver } from './grant-resolver.ts';
import { movedByOthersTable } from './records.ts';

/** Call right after the operation, while `context.moved` lists what it moved. */
export function markForeignMoves(
  { draft, actor, level, moved, index, running }: Context,
  { kind }: SingleOperation,
): void {
  if (level < 5 || actor === undefined || isS3(actor)) return;
  if (kind !== 'rename' && kind !== 'attach' && kind !== 'take-back') return;
  // The leader has marked the nodes of a restored tree.
  if (level >= 6 && kind === 'attach' && running?.attachesCopy === true) return;
  for (const { ino, from } of moved ?? []) {
    const source = typeof from === 'number' ? from : lastNameOf(draft, { since: from, ino })?.parent;
    const node = draft.get(inodeTable, ino);
    const { parent, removed } = standingOf(draft, ino);
    if (node === undefined || removed !== undefined || (parent === source && node.links === 1)) continue;
    if (owns(actor, node)) draft.remove(movedByOthersTable, ino);
    else if (node.kind === 'directory' || !permits(actor, node, level < 6 ? 'r' : 'rw')) {
      const access = source === undefined ? undefined : GrantResolver.of(draft, actor)?.inside(source);
      if (access?.granted !== 'edit' || access.covers === 'public') draft.put(movedByOthersTable, ino, index);
    }
  }
}
