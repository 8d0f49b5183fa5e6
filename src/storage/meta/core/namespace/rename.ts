// rename(2) of POSIX and Linux: one entry, constant work for any tree, never a moment without the target. The client's `mv` builds on it.

import type { Operation, Outcome } from '../../../../model/operation.ts';
import { checkExpect } from './attributes.ts';
import { type Context, refusal } from '../context.ts';
import { dropDirent, mustInode, putDirent } from '../history/history.ts';
import { otherNames, saveNames } from './names.ts';
import { checkName } from './path.ts';
import { type DirentName, standingTable } from '../records/records-names.ts';
import { attachNode, childrenOf, detachNode } from './remove.ts';
import { type FoundEntry, mustResolve, resolve, type Vacant } from './resolve.ts';
import { checkDepth, growTree, isWithin, standingOf } from './tree.ts';
import { checkUnlink } from '../s3/object-lock.ts';
import { mustCrossAsItIs, nodeToPlace } from '../sharing/crossing.ts';

export function rename(context: Context, operation: Extract<Operation, { kind: 'rename' }>): Outcome {
  const { from, to, follow = 'never' } = operation;
  const { draft } = context;
  const source = mustResolve(draft, from, follow);
  if (source.kind === 'root') throw refusal('busy', { path: from });
  checkExpect(context, operation.expect, { ino: source.dirent.ino, path: from });
  const target = resolve(draft, to, follow);
  if (target.kind === 'root') throw refusal('busy', { path: to });
  if (target.kind === 'vacant' && target.rest.length > 0) throw refusal('not-found', { path: to });
  if (target.kind === 'entry' && target.dirent.ino === source.dirent.ino) return { ok: true, index: context.index, ino: source.dirent.ino };
  if (operation.replace === 'exchange') return exchange(context, source, { target, from, to });
  if (target.kind === 'entry' && operation.replace === 'never') throw refusal('exists', { path: to });
  if (source.dirent.kind === 'directory' && isWithin(draft, target.parent, source.dirent.ino)) throw refusal('into-itself', { path: from, to });
  if (target.kind === 'entry') checkReplaceable(context, { source, target, to });
  checkName(target.name, to);
  checkDepth(draft, target.parent, { levels: 1, path: to });
  checkUnlink(context, source.dirent.ino, source, target);
  const ino = nodeToPlace(context, { ino: source.dirent.ino, from: source.parent, to: target.parent });
  if (target.kind === 'entry') detachNode(context, target);
  if (ino === source.dirent.ino) {
    move(context, source, target);
  } else {
    detachNode(context, source);
    attachNode(context, ino, target);
  }
  return { ok: true, index: context.index, ino };
}

/** RENAME_EXCHANGE: each node gets the other's name, whatever the two are. */
function exchange(context: Context, source: FoundEntry, other: { readonly target: FoundEntry | Vacant; readonly from: string; readonly to: string }): Outcome {
  const { draft } = context;
  const { target, from, to } = other;
  if (target.kind === 'vacant') throw refusal('not-found', { path: to });
  const contains = (top: FoundEntry, inner: FoundEntry): boolean => top.dirent.kind === 'directory' && isWithin(draft, inner.parent, top.dirent.ino);
  if (contains(source, target) || contains(target, source)) throw refusal('into-itself', { path: from, to });
  checkUnlink(context, source.dirent.ino, source, target);
  checkUnlink(context, target.dirent.ino, target, source);
  mustCrossAsItIs(context, { ino: source.dirent.ino, from: source.parent, to: target.parent });
  mustCrossAsItIs(context, { ino: target.dirent.ino, from: target.parent, to: source.parent });
  const leaving = [takeFrom(context, source), takeFrom(context, target)] as const;
  putAt(context, target, leaving[0]);
  putAt(context, source, leaving[1]);
  return { ok: true, index: context.index, ino: source.dirent.ino };
}

function checkReplaceable(context: Context, pair: { readonly source: FoundEntry; readonly target: FoundEntry; readonly to: string }): void {
  const { source, target, to } = pair;
  if (source.dirent.kind !== 'directory' && target.dirent.kind === 'directory') throw refusal('is-a-directory', { path: to });
  if (source.dirent.kind === 'directory' && target.dirent.kind !== 'directory') throw refusal('not-a-directory', { path: to });
  if (target.dirent.kind === 'directory' && childrenOf(context, target) > 0) throw refusal('not-empty', { path: to });
}

function move(context: Context, source: FoundEntry, target: FoundEntry | Vacant): void {
  putAt(context, target, takeFrom(context, source));
}

/** A node between two names. */
interface Leaving {
  readonly dirent: FoundEntry['dirent'];
  readonly others: readonly DirentName[];
  readonly bytes: number;
  readonly inodes: number;
}

function takeFrom(context: Context, source: FoundEntry): Leaving {
  const { draft } = context;
  const { ino } = source.dirent;
  const { tally } = standingOf(draft, ino);
  const inode = mustInode(context, ino);
  context.running?.departures.push({ ino, inode, from: source });
  const bytes = inode.kind === 'file' ? inode.bytes : tally?.treeBytes ?? 0;
  const inodes = 1 + (tally?.treeInodes ?? 0);
  const others = inode.links > 1 ? otherNames(draft, ino, source) : [];
  dropDirent(context, source);
  growTree(context, source.parent, { children: -1, bytes: -bytes, inodes: -inodes, node: ino });
  return { dirent: source.dirent, others, bytes, inodes };
}

function putAt(context: Context, { parent, name }: DirentName, { dirent, others, bytes, inodes }: Leaving): void {
  const { draft } = context;
  const { ino, kind } = dirent;
  putDirent(context, { parent, name }, { ino, kind });
  if (mustInode(context, ino).links > 1) saveNames(context, ino, [...others, { parent, name }]);
  else draft.put(standingTable, ino, { ...standingOf(draft, ino), parent, name });
  growTree(context, parent, { children: 1, bytes, inodes, node: ino });
}
