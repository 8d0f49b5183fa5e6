// Takes one change back: what it replaced or removed comes back, what it made goes. All that is needed is in history, under the change's own name.
// Somebody who changed the same things since is not overruled unless that is asked for; what has to make room can be brought back itself.

import type { Ino } from '../../../../base/ids.ts';
import type { Operation, OperationId, Outcome } from '../../../../model/operation.ts';
import { type Context, now, refusal, type Refusal } from '../context.ts';
import { mustInode, putInode } from './history.ts';
import { giveName, isReachable } from '../namespace/names.ts';
import { replaceContent } from '../namespace/publish.ts';
import { isSameChange, type Since } from '../records/record-parts.ts';
import { type ChangeRow, changeTable } from '../records/records-change.ts';
import { type Dirent, type DirentName, direntTable, historyTable, inodeTable, isGivenUp, type RecordName, standingTable } from '../records/records-names.ts';
import { attachNode, childrenOf, detachNode } from '../namespace/remove.ts';
import { rootIno } from '../namespace/resolve.ts';
import { checkDepth, topOf, touchDirectory } from '../namespace/tree.ts';
import { keptDirectory } from '../../../../model/bucket-settings.ts';
import { attributeText, hasAttribute, s3Attributes } from '../../../../model/s3.ts';
import { lastNamesOf } from '../access/directory-identity.ts';
import { nodeToPlace } from '../sharing/crossing.ts';
import { checkAttributeChange } from '../s3/object-lock.ts';

/** The change to take back, and who does: what both of them did is nobody else's. */
interface Task {
  readonly change: Since;
  readonly row: ChangeRow;
  readonly by: OperationId;
  readonly conflicts: 'refuse' | 'overrule';
}

export function takeBack(context: Context, operation: Extract<Operation, { kind: 'take-back' }>, by: OperationId): Outcome {
  const { change, conflicts } = operation;
  const row = context.draft.get(changeTable, change);
  if (row === undefined) throw refusal('pruned', { index: change.index });
  const task: Task = { change, row, by, conflicts };
  // Backwards: directories were made from the top down, and taken away from the bottom up.
  const places = row.records.flatMap((record) => (record.kind === 'dirent' ? [placeOf(context, task, record)] : [])).reverse()
    .filter(({ before, present }) => before?.ino !== present?.ino);
  for (const record of row.records) if (record.kind === 'inode') revert(context, task, record.ino, places);
  const returning = places.map((place) => nodeToReturn(context, place, places));
  for (const place of places) clear(context, task, place);
  places.forEach((place, at) => fill(context, task, place, returning[at]));
  return { ok: true, index: context.index, ino: row.ino, version: context.index };
}

/** Without a version in history the change made the node: its directory entry says what becomes of it. */
function revert(context: Context, task: Task, ino: Ino, places: readonly Place[]): void {
  const { draft } = context;
  const stored = draft.get(historyTable, { of: { kind: 'inode', ino }, until: task.change });
  const present = draft.get(inodeTable, ino);
  if (stored === undefined) return;
  const before = inodeTable.decode(stored);
  if (present === undefined || !isReachable(draft, ino)) throw conflict(task, 'it was removed since');
  const origins = originsOf(context, { kind: 'inode', ino }, present.since);
  if (origins.some((since) => isSameChange(since, before.since))) return;
  if (!origins.some((since) => isByUs(context, task, since))) refuse(task, 'it was changed since');
  // A node that goes back to the trash keeps the mode that a private bucket gave it, because it can return there as it is.
  const isRemoved = present.links === 1 && places.some((place) => place.present?.ino === ino) && !places.some((place) => place.before?.ino === ino);
  if (context.level >= 6 && isRemoved) return;
  if (isGivenUp(before)) throw refusal('pruned', { path: task.row.paths.at(-1) ?? '', index: task.change.index });
  // How many names a node has is no matter of its versions.
  const version = { ...before, links: present.links, ctimeMs: context.wallMs };
  checkAttributeChange(context, ino, { before: present, after: version });
  context.running?.previous.set(ino, present);
  if (version.kind === 'file' && present.kind === 'file') replaceContent(context, { ino, inode: present }, version, 'shared');
  else putInode(context, ino, version, 'shared');
  if (version.kind === 'directory' && version.mtimeMs !== present.mtimeMs) touchDirectory(context, ino, version.mtimeMs);
}

interface Place {
  readonly name: DirentName;
  readonly before: Dirent | undefined;
  readonly present: Dirent | undefined;
}

function placeOf({ draft }: Context, task: Task, of: { readonly kind: 'dirent' } & DirentName): Place {
  const stored = draft.get(historyTable, { of, until: task.change });
  return { name: of, before: stored === undefined ? undefined : direntTable.decode(stored), present: draft.get(direntTable, of) };
}

/** The node that had the name, or its copy if it is now beyond a boundary. */
function nodeToReturn(context: Context, { name, before }: Place, places: readonly Place[]): Ino | undefined {
  if (before === undefined || context.inspections === undefined) return before?.ino;
  const { ino } = before;
  const names = lastNamesOf(context.draft, ino);
  // Of several names, the one that this change gave it; a name that is only given back crosses nothing.
  const from = places.find(({ present }) => present?.ino === ino)?.name ?? (names.some(({ parent }) => parent === name.parent) || wasLinked(context, ino) ? undefined : names[0]);
  return from === undefined ? ino : nodeToPlace(context, { ino, from: from.parent, to: name.parent });
}

function wasLinked({ draft }: Context, ino: Ino): boolean {
  return (draft.get(inodeTable, ino)?.links ?? 1) > 1 && isReachable(draft, ino);
}

function clear(context: Context, task: Task, { name, present }: Place): void {
  const { draft } = context;
  // Whatever was in a directory that is gone went with it.
  if (present === undefined || topOf(draft, name.parent) !== rootIno) return;
  const found = { kind: 'entry', ...name, dirent: present } as const;
  if (!isOurs(context, task, { kind: 'dirent', ...name }, present.since)) refuse(task, 'something else has its name now');
  const isMade = task.row.records.some((record) => record.kind === 'inode' && record.ino === present.ino) && !wasOnlyChanged(context, task, present.ino);
  // Other keys of S3 have come to live in a directory that was made on the way to this one.
  if (isMade && context.level >= 4 && childrenOf(context, found) > 0 && isImplied(context, present.ino)) return;
  if (isMade && !isOurs(context, task, { kind: 'inode', ino: present.ino }, mustInode(context, present.ino).since)) refuse(task, 'it was changed since');
  if (isMade && childrenOf(context, found) > 0) refuse(task, 'something was put into it since');
  detachNode(context, found);
}

function isImplied(context: Context, directory: Ino): boolean {
  const inode = mustInode(context, directory);
  return hasAttribute(inode, s3Attributes.implied) && (context.level < 5 || attributeText(inode, s3Attributes.implied) !== keptDirectory);
}

/** From level 5 on, a move into a bucket may change the mode of what it moves. */
function wasOnlyChanged({ draft, level }: Context, task: Task, ino: Ino): boolean {
  return level >= 5 && draft.get(historyTable, { of: { kind: 'inode', ino }, until: task.change }) !== undefined;
}

function fill(context: Context, task: Task, { name, before }: Place, returning: Ino | undefined): void {
  const { draft } = context;
  if (before === undefined || returning === undefined) return;
  const standing = draft.get(standingTable, before.ino);
  if (standing === undefined) throw refusal('pruned', { index: task.change.index });
  // What the node's other names are is no matter of this one.
  if (standing.removed === undefined && mustInode(context, before.ino).links > 1) {
    checkPlace(context, task, name);
    return returning === before.ino ? giveName(context, before.ino, name) : attachNode(context, returning, name);
  }
  if (standing.removed === undefined) {
    if (topOf(draft, before.ino) !== rootIno) throw conflict(task, 'it was removed since');
    refuse(task, 'it was moved since');
    detachNode(context, { kind: 'entry', parent: standing.parent as Ino, name: standing.name, dirent: before });
  } else if (!isOursToRestore(context, task, standing.removed)) {
    refuse(task, 'it was removed again since');
  }
  checkPlace(context, task, name);
  attachNode(context, returning, name);
  // A directory may have held more than its quota, which then was set too late: what comes back with it is as welcome as it was.
  context.weighed.set(returning, { bytes: Infinity, inodes: Infinity });
}

function checkPlace({ draft }: Context, task: Task, name: DirentName): void {
  if (topOf(draft, name.parent) !== rootIno) throw conflict(task, 'its directory is gone');
  checkDepth(draft, name.parent, { levels: 1, path: name.name });
}

function isOurs(context: Context, task: Task, of: RecordName, written: Since): boolean {
  return originsOf(context, of, written).some((since) => isByUs(context, task, since));
}

/**
 * Who wrote a version, and the one it was made from if that was a taking back, and so on: what somebody wrote and took back again is in nobody's way,
 * because the version that came back then is as old as it was before.
 */
function originsOf({ draft }: Context, of: RecordName, written: Since): readonly Since[] {
  const origins = [written];
  for (let since = written; ;) {
    const undone = draft.get(changeTable, since)?.undoes;
    const stored = undone === undefined ? undefined : draft.get(historyTable, { of, until: undone });
    if (stored === undefined) return origins;
    since = (of.kind === 'inode' ? inodeTable : direntTable).decode(stored).since;
    origins.push(since);
  }
}

/** Who took back that something came to be did not mean to remove it. */
function isOursToRestore(context: Context, task: Task, removed: Since): boolean {
  return isByUs(context, task, removed) || context.draft.get(changeTable, removed)?.undoes !== undefined;
}

function isByUs(context: Context, { change, row, by }: Task, since: Since): boolean {
  if (isSameChange(since, change) || isSameChange(since, now(context))) return true;
  const operation = context.draft.get(changeTable, since)?.operation;
  return operation === row.operation || operation === by;
}

function refuse(task: Task, reason: string): void {
  if (task.conflicts === 'refuse') throw conflict(task, reason);
}

function conflict({ row, change }: Task, reason: string): Refusal {
  return refusal('precondition-failed', { path: row.paths.at(-1) ?? '', index: change.index, reason });
}
