// Reassembles removed trees. The shell removes a tree atomically; a program on a mount removes each file, then each
// directory once it is empty. The program's removals share one operation id, so its removals below a directory belong
// to that directory.

import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RemovedNode } from '../../model/history.ts';
import type { FileHistory } from './file-history.ts';

/** Where a removed node was, relative to the root of its tree: '' or '/below/it'. */
export interface RemovedPart {
  readonly ino: Ino;
  readonly relativePath: string;
}

/** The nodes to restore with a removed node: the node itself first, and each directory before its contents. */
export async function removedPartsOf(
  root: RemovedNode,
  history: FileHistory,
  signal: AbortSignal,
): Promise<readonly RemovedPart[]> {
  const parts: RemovedPart[] = [{ ino: root.ino, relativePath: '' }];
  if (root.kind !== 'directory' || root.operation === undefined) return parts;
  // The directory itself is removed last, so it precedes its parts in the log, which is newest first. Paths are as of
  // the removal.
  let path: string | undefined;
  for await (const { ino, index, what, paths } of history.log({ operation: root.operation, each: 'change' }, signal)) {
    const [removed] = paths;
    if (what !== 'remove' || removed === undefined) continue;
    if (path === undefined && ino === root.ino && index === root.index) path = removed;
    else if (path !== undefined && removed.startsWith(`${path}/`))
      parts.push({ ino, relativePath: removed.slice(path.length) });
  }
  return parts;
}

/** The last index at which a path inside a removed tree was complete: parts of it may have been removed before the tree. */
export async function indexBeforeRemoval(
  path: string,
  tree: RemovedNode,
  history: FileHistory,
  signal: AbortSignal,
): Promise<LogIndex> {
  const { operation } = tree;
  let first: number = tree.index;
  for await (const { index, what, paths } of operation === undefined
    ? []
    : history.log({ operation, path, each: 'change' }, signal))
    if (what === 'remove' && paths[0]?.startsWith(`${path}/`) === true) first = Math.min(first, index);
  return (first - 1) as LogIndex;
}

/**
 * The removed nodes, newest first. A tree that a program removed entry by entry is merged into one row with its totals.
 */
export async function* removedTrees(nodes: AsyncIterable<RemovedNode>): AsyncGenerator<RemovedNode, void, undefined> {
  const open: { node: RemovedNode; seen: number }[] = [];
  let seen = 0;
  for await (const part of nodes) {
    seen += 1;
    const tree = open.find(({ node }) => isPart(part, node));
    if (tree === undefined) {
      open.push({ node: part, seen });
    } else {
      const { bytes, inodes } = tree.node;
      tree.node = { ...tree.node, bytes: bytes + part.bytes, inodes: inodes + part.inodes };
      tree.seen = seen;
    }
    // Other removals may be interleaved with the removals of one tree.
    for (let [first] = open; first !== undefined && first.seen + limits.removedBetweenMax < seen; [first] = open) {
      yield first.node;
      open.shift();
    }
  }
  for (const { node } of open) yield node;
}

export async function* removedAt(index: number, history: FileHistory, signal: AbortSignal): AsyncIterable<RemovedNode> {
  for await (const node of history.removed(signal)) {
    if (node.index < index) return;
    if (node.index === index) yield node;
  }
}

function isPart(part: RemovedNode, tree: RemovedNode): boolean {
  const isSameOperation = part.operation !== undefined && part.operation === tree.operation;
  return isSameOperation && tree.kind === 'directory' && part.path.startsWith(`${tree.path}/`);
}
