// Puts removed trees together again. The shell removes a tree in one step; a program on a mount removes each file, then each
// directory once it is empty. Its removals share one operation id, so what it removed below a directory belongs to that directory.

import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RemovedNode } from '../../model/history.ts';
import type { FileHistory } from './file-history.ts';

/** Where a removed node was, relative to the top of its tree: '' or '/below/it'. */
export interface RemovedPart {
  readonly ino: Ino;
  readonly below: string;
}

/** Everything that has to come back with a removed node, itself first, each directory before what was in it. */
export async function partsOf(
  top: RemovedNode,
  history: FileHistory,
  signal: AbortSignal,
): Promise<readonly RemovedPart[]> {
  const parts: RemovedPart[] = [{ ino: top.ino, below: '' }];
  if (top.kind !== 'directory' || top.operation === undefined) return parts;
  // The directory itself goes last, so in the log, newest first, it comes before its parts. Paths are those of the time.
  let path: string | undefined;
  for await (const { ino, index, what, paths } of history.log({ operation: top.operation, each: 'change' }, signal)) {
    const [removed] = paths;
    if (what !== 'remove' || removed === undefined) continue;
    if (path === undefined && ino === top.ino && index === top.index) path = removed;
    else if (path !== undefined && removed.startsWith(`${path}/`))
      parts.push({ ino, below: removed.slice(path.length) });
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

/** The list of removed nodes, newest first, with a tree that a program removed piece by piece as one row that has the sums of all. */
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
    // Other removals may lie between those of one tree.
    for (let [first] = open; first !== undefined && first.seen + limits.removedBetweenMax < seen; [first] = open) {
      yield first.node;
      open.shift();
    }
  }
  for (const { node } of open) yield node;
}

function isPart(part: RemovedNode, tree: RemovedNode): boolean {
  const isSameRun = part.operation !== undefined && part.operation === tree.operation;
  return isSameRun && tree.kind === 'directory' && part.path.startsWith(`${tree.path}/`);
}
