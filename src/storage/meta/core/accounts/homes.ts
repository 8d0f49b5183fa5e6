// What root creates in a user's home directory belongs to that user, who could not change it otherwise (format level 5).

import { baseName } from '../../../../base/fs-path.ts';
import type { Ino } from '../../../../base/ids.ts';
import { homesPath } from '../../../../model/access.ts';
import { type OwnedNode, withoutSetIds } from '../../../../model/permission.ts';
import { userTable } from '../access/records.ts';
import type { Context } from '../context.ts';
import { rootIno } from '../namespace/resolve.ts';
import { standingOf } from '../namespace/tree.ts';
import { direntTable, inodeTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';

/** Returns the new node with its owner. It loses its set-id bits, as it would by chown(2). */
export function withHomeOwner<Node extends OwnedNode>({ draft, actor, level }: Context, parent: Ino, node: Node): Node {
  const uid = level >= 5 && actor?.uid === 0 && node.uid === 0 ? homeOwnerOf(draft, parent) : undefined;
  if (uid === undefined || uid === 0) return node;
  const mode = node.kind === 'file' ? withoutSetIds(node.mode) : node.mode;
  return { ...node, uid, gid: node.gid === 0 ? uid : node.gid, mode };
}

function homeOwnerOf(rows: Rows, directory: Ino): number | undefined {
  const homes = rows.get(direntTable, { parent: rootIno, name: baseName(homesPath) })?.ino;
  for (let ino = directory; homes !== undefined && ino !== 0; ) {
    const { parent, name } = standingOf(rows, ino);
    if (parent === homes) {
      const uid = rows.get(userTable, name)?.uid;
      return uid === rows.get(inodeTable, ino)?.uid ? uid : undefined;
    }
    ino = parent as Ino;
  }
  return undefined;
}
