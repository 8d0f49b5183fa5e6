// A user may permanently delete only a tree in which every node is their own. Apply cannot list a tree, so the leader
// checks this before it proposes the purge. Other users cannot add anything to a removed tree meanwhile.

import { OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import type { Actor } from '../../../model/access.ts';
import { isOwnTree } from '../../../storage/meta/access/tree-listings.ts';
import { inodeTable, standingTable } from '../../../storage/meta/core/records/records-names.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';

export async function mustOwnPurgedTree(view: PinnedView, top: Ino, { uid }: Pick<Actor, 'uid'>): Promise<void> {
  if (uid === 0 || view.get(inodeTable, top)?.uid !== uid) return;
  // Apply refuses it too, unless the tree is removed before the purge is applied.
  if (view.get(standingTable, top)?.removed === undefined) throw new OffshoreError('not-found', { ino: top });
  if (!(await isOwnTree(view, { top, uid, purpose: 'purge' })))
    throw new OffshoreError('permission-denied', { hint: "Only root can permanently delete other users' files." });
}
