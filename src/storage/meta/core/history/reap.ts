// Takes removed trees apart, from their leaves up, because apply cannot list what is below: the leader names some of it at a time. The top goes last.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino, LogIndex } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { CommandResult, RemovedTree } from '../command.ts';
import { releaseContent } from '../content/contents.ts';
import type { Context } from '../context.ts';
import { awaitsEvents } from '../s3/event-queues.ts';
import { forgetSharing } from '../sharing/grants.ts';
import { indexRules } from './history.ts';
import { isHeldByEarlier, otherNames, saveNames } from '../namespace/names.ts';
import type { Since } from '../records/record-parts.ts';
import { collectionFact, noCollection } from '../records/records-facts.ts';
import { contentIndexTable, type Detached, detachedTable, type DirentName, direntTable, inodeTable, namesTable, standingTable } from '../records/records-names.ts';
import { holdsTable } from '../retention/holds.ts';
import { isEmptiable, isPruned, isPurged, isShortLived } from '../retention/retention.ts';
import { retireDirent, retireInode } from './snapshots.ts';
import { forgetNames, growTree, standingOf, topOf } from '../namespace/tree.ts';

/**
 * A tree goes only when no index that can still be read shows it. One that its directory keeps for a shorter time than the cluster is emptied before:
 * then its top stays, so that listings of the past are whole, and whoever asks for what was in it is told that it is gone.
 */
export function reap(context: Context, trees: readonly RemovedTree[]): CommandResult {
  const { draft } = context;
  const fact = draft.get(collectionFact, 'only') ?? noCollection;
  let { reapedThrough } = fact;
  let accepted = 0;
  let released = 0;
  for (const tree of trees) {
    if (released >= limits.entryChunkRefsMax) break;
    if (draft.get(detachedTable, tree) === undefined || awaitsEvents(draft, tree.since)) continue;
    const isOver = isPruned(draft, tree);
    if (!isOver && !isShortLived(draft, tree, context)) continue;
    let work = 0;
    const taking: Context = tree.since.index <= fact.dropHistoryThrough || isPurged(draft, tree.ino) ? { ...context, forGood: true } : context;
    for (const name of tree.below) work += reapBelow(taking, tree, name);
    if (!isOver && work > 0) reapedThrough = Math.max(reapedThrough, tree.since.index) as LogIndex;
    if (isLeaf(context, tree.ino)) work += isOver ? reapTop(taking, tree) : emptyTop(taking, tree);
    released += work;
    if (isOver || work > 0) accepted += 1;
  }
  if (reapedThrough > fact.reapedThrough) draft.put(collectionFact, 'only', { ...fact, reapedThrough });
  return { kind: 'counted', accepted, skipped: trees.length - accepted };
}

/** A removed file keeps its inode, without bytes. */
function emptyTop(context: Context, { since, ino }: RemovedTree): number {
  const { draft } = context;
  const inode = mustExist(draft.get(inodeTable, ino), 'a node has an inode');
  if (!isEmptiable(draft, { since, ino }, inode)) return 0;
  draft.put(inodeTable, ino, { ...inode, body: { kind: 'given-up' } });
  draft.update(detachedTable, { since, ino }, withoutContents);
  return 1 + releaseContent(context, inode.body);
}

/** Other names keep a node; then only this removal is forgotten. */
function reapTop(context: Context, tree: RemovedTree): number {
  const { draft } = context;
  const others = draft.get(namesTable, tree.ino) ?? [];
  if (isHeldByEarlier(draft, tree.ino, others, tree.since)) return 0;
  draft.remove(detachedTable, tree);
  if (others.length === 0) return dropNode(context, tree.ino, tree.since);
  const { removed: _over, ...standing } = standingOf(draft, tree.ino);
  draft.put(standingTable, tree.ino, standing);
  saveNames(context, tree.ino, others);
  return 1;
}

function withoutContents(sums: Detached): Detached {
  return sums.left === 'purged' ? sums : { ...sums, left: 'name' };
}

/** Removes one name and its node, if it hangs in the tree and nothing hangs below it. */
function reapBelow(context: Context, tree: RemovedTree, name: DirentName): number {
  const { draft } = context;
  const dirent = draft.get(direntTable, name);
  if (dirent === undefined || topOf(draft, name.parent) !== tree.ino || !isLeaf(context, dirent.ino)) return 0;
  const inode = mustExist(draft.get(inodeTable, dirent.ino), 'a directory entry names an inode');
  const others = inode.links === 1 ? [] : otherNames(draft, dirent.ino, name);
  if (inode.links > 1 && isHeldByEarlier(draft, dirent.ino, others, tree.since)) return 0;
  const bytes = inode.kind === 'file' ? inode.bytes : 0;
  growTree(context, name.parent, { children: -1, bytes: -bytes, inodes: -1, node: dirent.ino });
  forgetNames(draft, name.parent, tree.since.index);
  draft.update(detachedTable, { since: tree.since, ino: tree.ino }, (sums) => withoutContents({ ...sums, bytes: sums.bytes - bytes, inodes: sums.inodes - 1 }));
  draft.remove(direntTable, name);
  retireDirent(context, name, { row: dirent, until: tree.since });
  if (others.length === 0 && standingOf(draft, dirent.ino).removed === undefined) return dropNode(context, dirent.ino, tree.since);
  saveNames(context, dirent.ino, others);
  if (others.length === 0 && inode.kind === 'file') draft.remove(contentIndexTable, { contentId: inode.contentId, ino: dirent.ino });
  return 1;
}

/** Versions of the node in history are gone already, or filed: they ended before it was removed. */
function dropNode(context: Context, ino: Ino, removed: Since): number {
  const { draft } = context;
  const inode = mustExist(draft.get(inodeTable, ino), 'a node has an inode');
  draft.remove(inodeTable, ino);
  draft.remove(standingTable, ino);
  if (context.level >= 5) draft.remove(holdsTable, ino);
  if (context.level >= 5) forgetSharing(context, ino);
  if (inode.kind === 'directory') indexRules(context, ino, { before: inode, after: {} });
  if (inode.kind === 'file') draft.remove(contentIndexTable, { contentId: inode.contentId, ino });
  return 1 + retireInode(context, { kind: 'inode', ino }, { row: inode, until: removed });
}

function isLeaf(context: Context, ino: Ino): boolean {
  return (standingOf(context.draft, ino).tally?.children ?? 0) === 0;
}
