// Nodes with several names (hard links). Nearly every node has one, and its standing says which; the others are listed. Each name counts in the sums
// above it like a file of its own, so that moving or removing a tree stays one step, whatever has names elsewhere.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { type Context, refusal } from '../context.ts';
import { mustInode, putDirent } from '../history/history.ts';
import { isEarlierChange, type Since } from '../records/record-parts.ts';
import { detachedTable, type DirentName, type Inode, inodeTable, namesTable, standingTable } from '../records/records-names.ts';
import { rootIno } from './resolve.ts';
import type { Rows } from '../records/tables.ts';
import { growTree, standingOf, topOf } from './tree.ts';

/** Directory entries that lead to the node, also in removed trees; none for the top of one. */
export function namesOf(rows: Rows, ino: Ino): readonly DirentName[] {
  const { parent, name } = standingOf(rows, ino);
  return rows.get(namesTable, ino) ?? (parent === 0 ? [] : [{ parent: parent as Ino, name }]);
}

export function otherNames(rows: Rows, ino: Ino, than: DirentName): readonly DirentName[] {
  return namesOf(rows, ino).filter((each) => !isSameName(each, than));
}

export function isLive(rows: Rows, name: DirentName): boolean {
  return topOf(rows, name.parent) === rootIno;
}

/** Whether some path leads to the node now. */
export function isReachable(rows: Rows, ino: Ino): boolean {
  return rows.get(namesTable, ino)?.some((name) => isLive(rows, name)) ?? topOf(rows, ino) === rootIno;
}

/** Names that lead to the node now, as `stat` tells them. An inode that never had two is not looked up. */
export function linksOf(rows: Rows, ino: Ino, inode: Inode): number {
  return inode.links === 1 ? 1 : Math.max(1, namesOf(rows, ino).filter((name) => isLive(rows, name)).length);
}

/** One more name for a node that has others; the place is vacant. */
export function giveName(context: Context, ino: Ino, { parent, name }: DirentName): void {
  const { draft } = context;
  const inode = mustInode(context, ino);
  const names = namesOf(draft, ino);
  if (names.length >= limits.namesMax) throw refusal('names-full', { ino, names: names.length });
  putDirent(context, { parent, name }, { ino, kind: inode.kind });
  // No version of its own: what the node is has not changed.
  if (inode.links === 1) draft.put(inodeTable, ino, { ...inode, links: 2 });
  saveNames(context, ino, [...names, { parent, name }]);
  growTree(context, parent, { children: 1, bytes: inode.kind === 'file' ? inode.bytes : 0, inodes: 1, node: ino });
}

/** The list of names, and a standing that is one of them. Directory entries and sums are the caller's. */
export function saveNames(context: Context, ino: Ino, names: readonly DirentName[]): void {
  const { draft } = context;
  const standing = standingOf(draft, ino);
  const isRemoved = standing.removed !== undefined;
  if (names.length > 1 || (names.length === 1 && isRemoved)) draft.put(namesTable, ino, names);
  else draft.remove(namesTable, ino);
  const [first] = names;
  if (isRemoved || first === undefined || names.some((name) => isSameName(name, standing))) return;
  draft.put(standingTable, ino, { ...standing, parent: first.parent, name: first.name });
}

/** A file became longer or shorter: in the sums above each of its names, and of removed trees that hold one. */
export function growNames(context: Context, ino: Ino, { links }: Inode, bytes: number): void {
  const { draft } = context;
  const change = { children: 0, bytes, inodes: 0 };
  if (links === 1) return growTree(context, standingOf(draft, ino).parent as Ino, change);
  const names = namesOf(draft, ino);
  for (const { parent } of names) growTree(context, parent, change);
  for (const top of [...names.map(({ parent }) => mustExist(topOf(draft, parent), 'a name is in a directory')), ino]) {
    const { removed } = standingOf(draft, top);
    if (removed !== undefined) draft.update(detachedTable, { since: removed, ino: top }, (sums) => ({ ...sums, bytes: sums.bytes + bytes }));
  }
}

/**
 * Whether a removal before this one holds the node too. Names are forgotten in the order of their removals, because the last one says until when
 * the node could be seen.
 */
export function isHeldByEarlier(rows: Rows, ino: Ino, others: readonly DirentName[], removal: Since): boolean {
  const tops = others.map(({ parent }) => mustExist(topOf(rows, parent), 'a name is in a directory'));
  return [...tops, ino].some((top) => {
    const { removed } = standingOf(rows, top);
    return removed !== undefined && isEarlierChange(removed, removal);
  });
}

function isSameName(left: DirentName, right: { readonly parent: number; readonly name: string }): boolean {
  return left.parent === right.parent && left.name === right.name;
}
