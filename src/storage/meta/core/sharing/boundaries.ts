// Finds the boundaries between two directories (docs/sharing.md, "Moves, links and restores"). A home, a bucket, a
// shared directory, and a private directory inside a shared one each have a boundary. It only reads rows;
// `crossing.ts` decides what happens to a node that crosses one.

import { baseName } from '../../../../base/fs-path.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { homesPath } from '../../../../model/access.ts';
import { isGrantee, isPrivate, permits, type User } from '../../../../model/permission.ts';
import { lastNamesOf } from '../access/directory-identity.ts';
import { rootIno } from '../namespace/resolve.ts';
import { direntTable, inodeTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno } from '../s3/actor.ts';
import { grantTable } from './records.ts';

export interface Boundary {
  /** The same for a directory and its restored copy. */
  readonly id: string;
  readonly kind: 'shared' | 'home-or-bucket' | 'private';
  readonly ino: Ino;
  /** The directory's owner. */
  readonly uid: number;
}

export interface Crossing {
  readonly left: readonly Boundary[];
  readonly entered: readonly Boundary[];
}

/** The boundaries around the entries of a directory, nearest first. A removed tree has those of its last place. */
export function boundariesAround(rows: Rows, directory: Ino): readonly Boundary[] {
  const roots = [homesIno(rows), bucketsIno(rows)];
  const found: Boundary[] = [];
  let ino: Ino | undefined = directory;
  for (let steps = 0; ino !== undefined && steps < 2 * limits.directoryDepthMax; steps += 1) {
    const inode = rows.get(inodeTable, ino);
    if (inode === undefined) break;
    const { uid } = inode;
    const [name] = lastNamesOf(rows, ino);
    const shared = rows.get(grantTable, ino);
    if (shared !== undefined) found.push({ id: `shared ${shared.inos[0]}`, kind: 'shared', ino, uid });
    else if (name !== undefined && roots.includes(name.parent))
      found.push({ id: `${roots.indexOf(name.parent)} ${uid} ${name.name}`, kind: 'home-or-bucket', ino, uid });
    else if (isPrivate(inode)) found.push({ id: `private ${uid}`, kind: 'private', ino, uid });
    ino = name?.parent;
  }
  const outermostShared = found.findLastIndex(({ kind }) => kind === 'shared');
  return found.filter(({ kind }, at) => kind !== 'private' || at < outermostShared);
}

/** Undefined if both directories are inside the same boundaries. */
export function crossingOf(rows: Rows, { from, to }: { readonly from: Ino; readonly to: Ino }): Crossing | undefined {
  if (from === to) return undefined;
  const [before, after] = [boundariesAround(rows, from), boundariesAround(rows, to)];
  const left = before.filter(({ id }) => !after.some((each) => each.id === id));
  const entered = after.filter(({ id }) => !before.some((each) => each.id === id));
  return left.length + entered.length === 0 ? undefined : { left, entered };
}

/** Whether the directory is in another user's shared directory, in which the user may write only by a grant. */
export function isGuestAt(rows: Rows, user: User, directory: Ino): boolean {
  return boundariesAround(rows, directory).some(({ ino, uid }) => {
    const isEditor = rows
      .get(grantTable, ino)
      ?.grants.some((grant) => grant.level === 'edit' && isGrantee(user, grant));
    const inode = isEditor === true && uid !== user.uid ? rows.get(inodeTable, ino) : undefined;
    return inode !== undefined && !permits(user, inode, 'wx');
  });
}

export function homesIno(rows: Rows): Ino | undefined {
  return rows.get(direntTable, { parent: rootIno, name: baseName(homesPath) })?.ino;
}
