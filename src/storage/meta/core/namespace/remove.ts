// Takes nodes out of the tree, and brings them back. What goes is detached whole by one entry and stays in the state, references and all, until its history is pruned.

import { mustExist, unreachable } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { checkExpect } from './attributes.ts';
import { type Context, now, refusal } from '../context.ts';
import { dropDirent, mustInode, putDirent } from '../history/history.ts';
import { contentIndexTable, detachedTable, type DirentName, namesTable, standingTable } from '../records/records-names.ts';
import { isLive, otherNames, saveNames } from './names.ts';
import { type FoundEntry, mustResolve } from './resolve.ts';
import { growTree, standingOf } from './tree.ts';
import { checkUnlink } from '../s3/object-lock.ts';

export function remove(context: Context, operation: Extract<Operation, { kind: 'remove' }>): Outcome {
  const { path, what, follow = 'never' } = operation;
  const found = mustResolve(context.draft, path, follow);
  if (found.kind === 'root') throw refusal('busy', { path });
  const { dirent } = found;
  checkExpect(context, operation.expect, { ino: dirent.ino, path });
  switch (what) {
    case 'file':
      if (dirent.kind === 'directory') throw refusal('is-a-directory', { path });
      break;
    case 'empty-directory':
      if (dirent.kind !== 'directory') throw refusal('not-a-directory', { path });
      if (childrenOf(context, found) > 0) throw refusal('not-empty', { path });
      break;
    case 'tree': break;
    default: return unreachable(what);
  }
  return { ok: true, index: context.index, ino: dirent.ino, removed: detachNode(context, found) };
}

export function childrenOf(context: Context, found: FoundEntry): number {
  return standingOf(context.draft, found.dirent.ino).tally?.children ?? 0;
}

/** Answers how many inodes went with it, itself included. Constant work, whatever hangs below. A node that has another name only loses this one. */
export function detachNode(context: Context, found: FoundEntry): number {
  const { draft } = context;
  const { ino } = found.dirent;
  checkUnlink(context, ino, found);
  const inode = mustInode(context, ino);
  context.running?.departures.push({ ino, inode, from: found });
  const standing = standingOf(draft, ino);
  const bytes = inode.kind === 'file' ? inode.bytes : standing.tally?.treeBytes ?? 0;
  const inodes = 1 + (standing.tally?.treeInodes ?? 0);
  const others = inode.links === 1 ? [] : otherNames(draft, ino, found);
  dropDirent(context, found);
  if (!others.some((name) => isLive(draft, name))) {
    if (standing.removed !== undefined) draft.remove(detachedTable, { since: standing.removed, ino });
    draft.put(standingTable, ino, { ...standing, parent: 0, removed: now(context) });
    draft.insert(detachedTable, { since: now(context), ino }, { bytes, inodes, left: 'all' });
    if (inode.kind === 'file' && others.length === 0) draft.remove(contentIndexTable, { contentId: inode.contentId, ino });
  }
  if (inode.links > 1) saveNames(context, ino, others);
  growTree(context, found.parent, { children: -1, bytes: -bytes, inodes: -inodes, node: ino });
  return inodes;
}

/** The top of a tree that was removed, or built out of sight, gets a place; the place is vacant. Constant work, as removing it is. */
export function attachNode(context: Context, ino: Ino, place: DirentName): void {
  const { draft } = context;
  const inode = mustInode(context, ino);
  const { removed, ...standing } = standingOf(draft, ino);
  const top = { since: mustExist(removed, 'only what is not in the namespace is attached'), ino };
  const { bytes, inodes, left } = mustExist(draft.get(detachedTable, top), 'a removed tree is listed');
  if (left !== 'all') throw refusal('pruned', { ino, index: top.since.index });
  if (context.running !== undefined) context.running.attachesCopy = standing.name === '';
  draft.remove(detachedTable, top);
  (context.moved ??= []).push({ ino, from: top.since });
  putDirent(context, place, { ino, kind: inode.kind });
  draft.put(standingTable, ino, { ...standing, parent: place.parent, name: place.name });
  const listed = draft.get(namesTable, ino);
  if (listed !== undefined) saveNames(context, ino, [...listed, { parent: place.parent, name: place.name }]);
  if (inode.kind === 'file') draft.put(contentIndexTable, { contentId: inode.contentId, ino }, true);
  growTree(context, place.parent, { children: 1, bytes, inodes, node: ino });
}
