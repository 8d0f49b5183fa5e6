// Decides what crosses a boundary when a user moves, restores or links a node (format level 6). Only what is all the
// user's own crosses as it is. Anything else stays in the trash of the place that it leaves, and the user gets a copy.
// So nothing leaves a folder without a trace, and no node of one user comes under the grants or the quota of another.

import type { Ino } from '../../../../base/ids.ts';
import type { Actor } from '../../../../model/access.ts';
import type { SingleOperation } from '../../../../model/operation.ts';
import { isPrivate } from '../../../../model/permission.ts';
import { authorizeCopyNode } from '../access/authorize-history.ts';
import { lastNamesOf, lastPathOf } from '../access/directory-identity.ts';
import { PermissionChecker } from '../access/permission-checker.ts';
import { type Context, type Refusal, refusal } from '../context.ts';
import { mustInode } from '../history/history.ts';
import { lookUp } from '../leases/tree-footprint.ts';
import { copyNode } from '../namespace/attach.ts';
import { linksOf } from '../namespace/names.ts';
import { standingOf } from '../namespace/tree.ts';
import { standingTable } from '../records/records-names.ts';
import { type Boundary, boundariesAround, type Crossing, crossingOf } from './boundaries.ts';
import { grantTable, type TreeFinding, type TreeQuestion } from './records.ts';
import { findingFor } from './tree-guards.ts';

/** A node, and the directories that it leaves and enters. */
interface Move {
  readonly ino: Ino;
  readonly from: Ino;
  readonly to: Ino;
}

export const sharedInsideHint =
  "A shared folder cannot be moved out of another user's folder, or together with other users' files. Move it separately, revoke its grants, or use cp -r and rm -r.";

export const unreadableHint =
  'This move crosses the boundary of a folder and needs a copy, so you must be able to read everything.';

/** The node itself, or a detached copy that must take its place. Call it while the node is still at `from`. */
export function nodeToPlace(context: Context, move: Move): Ino {
  const { draft, inspections } = context;
  const { ino } = move;
  const question = questionAbout(context, move);
  if (question === undefined || inspections === undefined) return ino;
  if ((draft.get(grantTable, ino)?.grants.length ?? 0) > 0) throw atBoundary(context, ino, sharedInsideHint);
  const finding = isLeaf(context, ino) ? undefined : inspect(context, ino, question);
  if (finding?.kind === 'copied') return finding.copy;
  // Without a finding the batch is rolled back. Until then the likely result stands in, which is what a dry run reports.
  return question === 'copy' ? copyOf(context, inspections.user, ino) : ino;
}

/** For an exchange of two names, which cannot leave a copy. */
export function mustCrossAsItIs(context: Context, move: Move): void {
  const question = questionAbout(context, move);
  if (question === undefined) return;
  if (question === 'copy' || inspect(context, move.ino, 'is-own')?.kind === 'mixed')
    throw atBoundary(context, move.ino, 'Names cannot be exchanged across the boundary of this folder. Use mv.');
}

/** A second name across a boundary would outlast a revocation. */
export function checkLink(context: Context, move: Move): void {
  const user = context.inspections?.user;
  const crossing = enforcedCrossing(context, move);
  if (user === undefined || crossing === undefined) return;
  if (mustInode(context, move.ino).uid !== user.uid || hasOthers(user, [...crossing.left, ...crossing.entered]))
    throw atBoundary(context, move.ino, 'A hard link cannot cross the boundary of this folder. Use cp.');
}

/** Returns the operation with the node that it must attach. */
export function withNodeToPlace(context: Context, operation: SingleOperation): SingleOperation {
  if (operation.kind !== 'attach' || context.inspections === undefined) return operation;
  const { ino, path, follow = 'never', replace } = operation;
  const [name] = context.draft.get(standingTable, ino)?.removed === undefined ? [] : lastNamesOf(context.draft, ino);
  const found = name && lookUp(context.draft, { path, follow });
  const hasPlace = found?.kind === 'vacant' ? found.rest.length === 0 : found?.kind === 'entry' && replace !== 'never';
  if (name === undefined || !hasPlace || found === undefined || found.kind === 'root') return operation;
  return { ...operation, ino: nodeToPlace(context, { ino, from: name.parent, to: found.parent }) };
}

/** Making a directory private draws a new boundary, which must not hide other users' files from a folder's owner. */
export function checkNewBoundary(context: Context, operation: SingleOperation): void {
  const { draft, inspections } = context;
  if (operation.kind !== 'set-attributes' || inspections === undefined) return;
  const { mode } = operation.change;
  const found = mode !== undefined && isPrivate({ mode }) ? lookUp(draft, operation) : undefined;
  if (found?.kind !== 'entry') return;
  const { ino } = found.dirent;
  if (isLeaf(context, ino) || isPrivate(mustInode(context, ino))) return;
  const shared = boundariesAround(draft, found.parent).filter(({ kind }) => kind === 'shared');
  if (hasOthers(inspections.user, shared) && inspect(context, ino, 'is-own')?.kind === 'mixed')
    throw atBoundary(context, ino, "A folder with other users' files cannot be made private in a shared folder.");
}

/** Undefined if the node crosses as it is. */
function questionAbout(context: Context, move: Move): TreeQuestion | undefined {
  const { draft, inspections } = context;
  const { ino } = move;
  const crossing = enforcedCrossing(context, move);
  if (inspections === undefined || crossing === undefined) return undefined;
  const { user } = inspections;
  const inode = mustInode(context, ino);
  if (inode.uid !== user.uid || hasOthers(user, crossing.left)) return 'copy';
  if (hasOthers(user, crossing.entered) && hasOtherName(context, ino)) return 'copy';
  // The contents of a shared directory stay inside its own boundary.
  return isLeaf(context, ino) || draft.get(grantTable, ino) !== undefined ? undefined : 'copy-unless-own';
}

/**
 * A copy cannot replace a node that a lease holder has already moved. A lease contains no shared directory, so a holder
 * can be trusted with the boundaries that are its user's own, and with private directories.
 */
function enforcedCrossing({ draft, inspections }: Context, move: Move): Crossing | undefined {
  const crossing = inspections && crossingOf(draft, move);
  if (crossing === undefined || inspections?.isWriteBack !== true) return crossing;
  const crossed = [...crossing.left, ...crossing.entered].filter(({ kind }) => kind !== 'private');
  return hasOthers(inspections.user, crossed) ? crossing : undefined;
}

function inspect(context: Context, top: Ino, question: TreeQuestion): TreeFinding | undefined {
  const finding = findingFor(context, top);
  if (finding?.kind === 'refused')
    throw refusal(finding.code, { path: finding.path || lastPathOf(context.draft, top), hint: finding.hint });
  const answers = { copy: ['copied'], 'copy-unless-own': ['own', 'copied'], 'is-own': ['own', 'mixed'] }[question];
  if (finding !== undefined && answers.includes(finding.kind)) return finding;
  const { ordinal, since } = mustInode(context, top);
  if (ordinal === 0 && since.index === context.index)
    throw refusal('busy', {
      path: lastPathOf(context.draft, top),
      hint: 'The folder was created in the same request. Try again.',
    });
  context.inspections?.wanted.set(top, question);
  return undefined;
}

function copyOf(context: Context, user: Actor, ino: Ino): Ino {
  const source = { ino, version: mustInode(context, ino).since.index };
  const operation = { kind: 'copy-node', source, times: 'kept' } as const;
  if (!authorizeCopyNode(context, new PermissionChecker(context.draft, user), operation))
    throw atBoundary(context, ino, unreadableHint);
  const { touched } = context;
  const copy = copyNode(context, operation).ino;
  // The change lists the copy as its own, so that undo notices later writes to it.
  context.touched = touched;
  return copy;
}

function hasOthers(user: Actor, boundaries: readonly Boundary[]): boolean {
  return boundaries.some(({ uid }) => uid !== user.uid);
}

/** A name in the trash counts, because it can be restored. */
function hasOtherName(context: Context, ino: Ino): boolean {
  return linksOf(context.draft, ino, mustInode(context, ino)) > 1 || lastNamesOf(context.draft, ino).length > 1;
}

function isLeaf({ draft }: Context, ino: Ino): boolean {
  return (standingOf(draft, ino).tally?.children ?? 0) === 0;
}

function atBoundary({ draft }: Context, ino: Ino, hint: string): Refusal {
  return refusal('permission-denied', { path: lastPathOf(draft, ino), reason: 'boundary', hint });
}
