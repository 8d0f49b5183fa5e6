// Removed nodes hang below their last directory, wherever that is now. Like all history, they must also have been
// accessible then: moving a folder into a shared one, or opening its mode, does not expose what was deleted in it.

import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import { isReachable } from '../core/namespace/names.ts';
import { topOf } from '../core/namespace/tree.ts';
import { changeTable } from '../core/records/records-change.ts';
import { standingTable } from '../core/records/records-names.ts';
import type { Rows } from '../core/records/tables.ts';
import { pastView } from '../past-view.ts';
import type { PinnedView } from '../pinned-view.ts';
import type { ReadFilter } from './read-filter.ts';

/** The top of the removed tree that holds the node. Undefined for a node that has a path, or never had one. */
function removedTopOf(rows: Rows, ino: Ino): Ino | undefined {
  const top = topOf(rows, ino);
  const standing = top === undefined ? undefined : rows.get(standingTable, top);
  return standing?.removed === undefined || standing.name === '' || isReachable(rows, ino) ? undefined : top;
}

/** Whether the node was removed from a place that was closed to the user. The caller checks the present permissions. */
export async function wasRemovedOutOfReach(view: PinnedView, filter: ReadFilter, ino: Ino): Promise<boolean> {
  const top = removedTopOf(view, ino);
  const { removed, name } = (top && view.get(standingTable, top)) || {};
  if (removed === undefined || filter.permissions.isOwn(ino)) return false;
  const paths = view.get(changeTable, removed)?.paths.filter((path) => path.endsWith(`/${name}`)) ?? [];
  let isDenied = false;
  for (const path of paths) {
    try {
      if ((await filter.resolveInHistory(pastView(view, (removed.index - 1) as LogIndex), path, 'never')) === top)
        return false;
    } catch (error) {
      if (!isOffshoreError(error) || error.row.status >= 500) throw error;
      isDenied ||= error.code === 'permission-denied';
    }
  }
  return isDenied;
}
