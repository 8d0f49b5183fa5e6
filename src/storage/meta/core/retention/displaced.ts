// The data that one change still retains in history: the file versions that it replaced, and the files and trees that
// it removed.

import type { Ino } from '../../../../base/ids.ts';
import type { Since } from '../records/record-parts.ts';
import type { ChangeRow } from '../records/records-change.ts';
import { detachedTable, historyTable, type Inode, inodeTable, isGivenUp } from '../records/records-names.ts';
import { leftAt } from './retention.ts';
import type { Rows } from '../records/tables.ts';

export interface Displaced {
  readonly kind: 'version' | 'removed';
  readonly ino: Ino;
  readonly inode: Inode;
  readonly bytes: number;
  /** Including all descendants. */
  readonly nodes: number;
}

export function displacedBy(rows: Rows, change: Since, { records }: ChangeRow): readonly Displaced[] {
  return records.flatMap((of): readonly Displaced[] => {
    if (of.kind === 'inode') {
      const stored = rows.get(historyTable, { of, until: change });
      const inode = stored === undefined ? undefined : inodeTable.decode(stored);
      if (inode?.kind !== 'file' || isGivenUp(inode)) return [];
      // A change of mode, times or attributes leaves the bytes in use.
      const current = rows.get(inodeTable, of.ino);
      const isShared = current?.kind === 'file' && current.contentId === inode.contentId;
      return [{ kind: 'version', ino: of.ino, inode, bytes: isShared ? 0 : inode.bytes, nodes: 1 }];
    }
    const ino = leftAt(rows, of, change)?.ino;
    const tree = ino === undefined ? undefined : rows.get(detachedTable, { since: change, ino });
    const inode = ino === undefined || tree?.left !== 'all' ? undefined : rows.get(inodeTable, ino);
    if (ino === undefined || tree === undefined || inode === undefined) return [];
    return [{ kind: 'removed', ino, inode, bytes: tree.bytes, nodes: tree.inodes }];
  });
}
