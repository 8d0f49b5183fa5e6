// The identity and path of a directory, by which keys and links recognize the directory that they were created for. A
// restore creates new inodes, so the identity is the inode number of the original in a chain of copies.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { refusal } from '../context.ts';
import { changeTable } from '../records/records-change.ts';
import { foundedFact } from '../records/records-facts.ts';
import {
  type DirentName,
  direntTable,
  historyTable,
  inodeTable,
  namesTable,
  standingTable,
} from '../records/records-names.ts';
import { isLive } from '../namespace/names.ts';
import { resolve, rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';

export function identityOf(rows: Rows, directory: Ino): Ino {
  const inode = rows.get(inodeTable, directory);
  return (inode?.kind === 'directory' ? inode.origin : undefined) ?? directory;
}

/**
 * The names of a node or, for the root of a removed tree, its last name. Empty for the root, and for a tree that is
 * still being built.
 */
export function lastNamesOf(rows: Rows, ino: Ino): readonly DirentName[] {
  const location = rows.get(standingTable, ino);
  if (location === undefined) return [];
  const listed = location.tally === undefined ? rows.get(namesTable, ino) : undefined;
  if (location.parent !== 0) return listed ?? [{ parent: location.parent as Ino, name: location.name }];
  const until = location.removed;
  for (const of of until === undefined ? [] : (rows.get(changeTable, until)?.records ?? [])) {
    const stored = of.kind === 'dirent' && until !== undefined ? rows.get(historyTable, { of, until }) : undefined;
    if (of.kind === 'dirent' && stored !== undefined && direntTable.decode(stored).ino === ino)
      return [{ parent: of.parent, name: of.name }, ...(listed ?? [])];
  }
  return listed ?? [];
}

/** From format level 6 on, a name in a removed tree gives no access to a file that lives on under another name. */
export function accessNamesOf(rows: Rows, ino: Ino): readonly DirentName[] {
  const all = lastNamesOf(rows, ino);
  if (all.length < 2 || (rows.get(foundedFact, 'only')?.level ?? 0) < 6) return all;
  const live = all.filter((name) => isLive(rows, name));
  return live.length > 0 ? live : all;
}

/** The path without symbolic links. For a removed node it is the last path, as long as history retains it. */
export function lastPathOf(rows: Rows, ino: Ino): string | undefined {
  const names: string[] = [];
  for (let at = ino; at !== rootIno; ) {
    const [name] = lastNamesOf(rows, at);
    if (name === undefined || names.length > 2 * limits.directoryDepthMax) return undefined;
    names.push(name.name);
    at = name.parent;
  }
  return `/${names.reverse().join('/')}`;
}

/**
 * Throws `permission-denied` if the path follows a symbolic link owned by a user other than root and `trusted`, because
 * that user would control what is granted.
 */
export function mustTrustSymlinks(rows: Rows, path: string, trusted: readonly number[]): void {
  resolve(rows, path, 'final-symlink', (ino) => {
    const inode = rows.get(inodeTable, ino);
    if (inode?.kind !== 'symlink' || inode.uid === 0 || trusted.includes(inode.uid)) return;
    throw refusal('permission-denied', {
      path,
      hint: `${lastPathOf(rows, ino) ?? path} is another user's symbolic link. Check its target, and use that path instead.`,
    });
  });
}
