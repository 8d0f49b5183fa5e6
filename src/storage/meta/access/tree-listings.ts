// Lists trees by inode for the leader, which moves, restores and purges them on behalf of a user. Clients never see
// these listings, so they are not filtered.

import type { Ino } from '../../../base/ids.ts';
import type { DirectoryEntry } from '../../../model/node-info.ts';
import { hasAttribute, s3Attributes } from '../../../model/s3.ts';
import { rowsOf } from '../claims/rows-of.ts';
import { describe } from '../core/namespace/describe.ts';
import { readUtf8, u64 } from '../core/records/key.ts';
import { direntTable, inodeTable, namesTable } from '../core/records/records-names.ts';
import { grantTable } from '../core/sharing/records.ts';
import type { PinnedView } from '../pinned-view.ts';

export async function* entriesOf(view: PinnedView, directory: Ino): AsyncGenerator<DirectoryEntry, void, undefined> {
  for await (const { body, row } of rowsOf(view, direntTable, { from: u64(directory), to: u64(directory + 1) }))
    yield { name: readUtf8(body, 8), node: describe(view, row.ino) };
}

/**
 * Whether the user owns every node of a tree. For a `move`, no file may have a name outside the tree, and the contents
 * of shared directories do not matter, because they stay inside their boundary.
 */
export async function isOwnTree(
  view: PinnedView,
  { top, uid, purpose }: { readonly top: Ino; readonly uid: number; readonly purpose: 'move' | 'purge' },
): Promise<boolean> {
  const directories = [top];
  const unseenNames = new Map<Ino, number>();
  for (const directory of directories) {
    for await (const { node } of entriesOf(view, directory)) {
      const { ino } = node;
      if (node.uid !== uid) return false;
      // Only a copy sheds an object lock, which must not enter another user's bucket.
      if (purpose === 'move' && node.kind === 'file' && hasAttribute(node, s3Attributes.lock)) return false;
      if (node.kind !== 'directory') {
        const unseen = (unseenNames.get(ino) ?? view.get(namesTable, ino)?.length ?? 1) - 1;
        if (unseen === 0) unseenNames.delete(ino);
        else unseenNames.set(ino, unseen);
      } else if (purpose === 'purge' || view.get(grantTable, ino) === undefined) directories.push(ino);
    }
  }
  return view.get(inodeTable, top)?.uid === uid && (purpose === 'purge' || unseenNames.size === 0);
}
