// Marks files that were moved by a user who cannot read them. A link reads with its creator's rights, so without the mark anyone who may write a shared
// directory could move the creator's private files into it, or onto a shared name, and download them.

import type { SingleOperation } from '../../../../model/operation.ts';
import { owns, permits } from '../../../../model/permission.ts';
import type { Context } from '../context.ts';
import { direntTable } from '../records/records-names.ts';
import { PermissionChecker } from './permission-checker.ts';

/** Call it right after the operation, while `context.touched` lists what it wrote. */
export function markUnreadMoves({ draft, actor, level, touched }: Context, { kind }: SingleOperation): void {
  if (level < 5 || actor === undefined || actor.uid === 0) return;
  if (kind !== 'rename' && kind !== 'attach' && kind !== 'take-back') return;
  for (const record of touched.values()) {
    if (record.kind !== 'dirent') continue;
    const dirent = draft.get(direntTable, record);
    const file = dirent?.kind === 'file' ? new PermissionChecker(draft, actor).inode(dirent.ino) : undefined;
    if (dirent !== undefined && file !== undefined && !owns(actor, file) && !permits(actor, file, 'r'))
      draft.put(direntTable, record, { ...dirent, movedUnread: true });
  }
}
