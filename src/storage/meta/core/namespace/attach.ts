// Trees that are not in the namespace: built out of sight, node by node, or removed; and how one gets a place. A tree that nobody attaches goes as a
// removed one does, so whoever builds may die half-way.

import type { Ino, LogIndex } from '../../../../base/ids.ts';
import type { NodeVersion, Operation, Outcome } from '../../../../model/operation.ts';
import { hasAttribute, s3Attributes } from '../../../../model/s3.ts';
import { withAttributes } from '../s3/system-attributes.ts';
import { allocate } from '../allocate.ts';
import { type Context, now, refusal } from '../context.ts';
import { type InodeDraft, insertInode } from '../history/history.ts';
import { createNode } from './make.ts';
import { giveName, isReachable } from './names.ts';
import { checkName } from './path.ts';
import { contentIndexTable, detachedTable, direntTable, historyTable, type Inode, inodeTable, isGivenUp, standingTable } from '../records/records-names.ts';
import { attachNode, detachNode } from './remove.ts';
import { resolve, rootIno } from './resolve.ts';
import { propagateRetention, withoutShortRule } from '../retention/carry.ts';
import { checkDepth, standingOf, tallyOf, topOf, touchDirectory } from './tree.ts';
import { grantTable, restoredTreeTable } from '../sharing/records.ts';
import { lastNamesOf } from '../access/directory-identity.ts';
import { asCopiedBy } from '../access/batch-user.ts';

type CopyNode = Extract<Operation, { kind: 'copy-node' }>;

/** Shares the bytes of the version that is copied. */
export function copyNode(context: Context, { source, into, times }: CopyNode, ownership?: Pick<Inode, 'uid' | 'gid' | 'mode'>): Outcome & { readonly ok: true; readonly ino: Ino } {
  const version = withoutLock(context, mustVersion(context, source));
  const inode = withoutShortRule(context, { ...asCopiedBy(context.actor, version), ...ownership, ...originOf(context, source.ino, version), links: 1, ctimeMs: context.wallMs, mtimeMs: times === 'kept' ? version.mtimeMs : context.wallMs });
  const ino = into === undefined ? createTop(context, inode) : addBelow(context, inode, into, () =>
    createNode(context, { parent: into.directory, name: into.name }, { path: into.name, inode, content: 'shared', group: 'own' }));
  if (inode.kind === 'directory' && inode.retention !== undefined) propagateRetention(context, ino);
  if (inode.kind === 'directory') keepFormerEditors(context, source.ino, ino);
  // Nobody can see it yet, so there is no change to tell, to prune or to take back: `attach` is that.
  context.touched = new Map();
  return { ok: true, index: context.index, ino, version: context.index };
}

/** A hard link within one tree that is being built. */
export function linkNode(context: Context, { source, into }: CopyNode): Outcome {
  const { draft } = context;
  const { ino, version } = source;
  const inode = mustVersion(context, { ino, version });
  if (inode.kind === 'directory') throw refusal('is-a-directory', { ino });
  if (into === undefined || topOf(draft, ino) !== topOf(draft, into.directory) || isReachable(draft, ino)) {
    throw refusal('bad-request', { ino, reason: 'both names must be in the same detached tree' });
  }
  checkName(into.name, into.name);
  addBelow(context, inode, into, () => {
    giveName(context, ino, { parent: into.directory, name: into.name });
    return ino;
  });
  context.touched = new Map();
  return { ok: true, index: context.index, ino, version };
}

/** A user's copy could otherwise carry a lock into another user's bucket, inside a tree. */
function withoutLock({ level, actor }: Context, version: Inode): Inode {
  const isLocked = level >= 6 && (actor?.uid ?? 0) !== 0 && version.kind === 'file' && hasAttribute(version, s3Attributes.lock);
  return isLocked ? withAttributes(version, [{ name: s3Attributes.lock }]) : version;
}

/** In a copy that keeps the owners, former editors still own files. Grants follow a restored directory only once it is attached. */
function keepFormerEditors({ draft, level, actor }: Context, source: Ino, copy: Ino): void {
  const former = level >= 6 && (actor?.uid ?? 0) === 0 ? draft.get(grantTable, source)?.former : undefined;
  if (former !== undefined) draft.put(grantTable, copy, { grants: [], inos: [copy], former });
}

/** Keys and links recognize a restored directory by it. */
function originOf({ level }: Context, ino: Ino, version: Inode): { readonly origin?: Ino } {
  return level >= 5 && version.kind === 'directory' ? { origin: version.origin ?? ino } : {};
}

function mustVersion({ draft }: Context, { ino, version, until }: NodeVersion): Inode {
  const stored = until === undefined ? undefined : draft.get(historyTable, { of: { kind: 'inode', ino }, until });
  const inode = until === undefined ? draft.get(inodeTable, ino) : stored && inodeTable.decode(stored);
  if (inode?.since.index !== version) throw refusal('changed', { ino, version });
  if (isGivenUp(inode)) throw refusal('pruned', { ino, version });
  return inode;
}

function createTop(context: Context, inode: InodeDraft): Ino {
  const { draft } = context;
  const ino = allocate(draft, 'ino') as Ino;
  insertInode(context, ino, inode, 'shared');
  // Files are listed by content only where they have a path, or had one.
  if (inode.kind === 'file') draft.remove(contentIndexTable, { contentId: inode.contentId, ino });
  const tally = inode.kind === 'directory' ? { tally: { children: 0, mtimeMs: inode.mtimeMs, treeBytes: 0, treeInodes: 0, changed: context.index, namesSince: 0 as LogIndex } } : {};
  draft.insert(standingTable, ino, { parent: 0, name: '', removed: now(context), ...tally });
  draft.put(detachedTable, { since: now(context), ino }, { bytes: inode.kind === 'file' ? inode.bytes : 0, inodes: 1, left: 'all' });
  return ino;
}

function addBelow(context: Context, inode: InodeDraft, { directory, name }: NonNullable<CopyNode['into']>, addEntry: () => Ino): Ino {
  const { draft } = context;
  const top = topOf(draft, directory);
  const since = top === undefined ? undefined : standingOf(draft, top).removed;
  if (top === undefined || since === undefined) throw refusal('not-found', { ino: directory, reason: 'no tree out of sight' });
  if (draft.get(inodeTable, directory)?.kind !== 'directory') throw refusal('not-a-directory', { ino: directory });
  if (draft.get(direntTable, { parent: directory, name }) !== undefined) throw refusal('exists', { path: name });
  const { mtimeMs } = tallyOf(draft, directory);
  const ino = addEntry();
  // A copy of a directory has the time that it was given, however long it takes to fill it.
  touchDirectory(context, directory, mtimeMs);
  draft.update(detachedTable, { since, ino: top }, (sums) => ({ ...sums, bytes: sums.bytes + (inode.kind === 'file' ? inode.bytes : 0), inodes: sums.inodes + 1 }));
  return ino;
}

export function attach(context: Context, { ino, path, replace, follow }: Extract<Operation, { kind: 'attach' }>): Outcome {
  const { draft } = context;
  if (ino === rootIno || draft.get(standingTable, ino)?.removed === undefined) throw refusal('not-found', { ino, reason: 'not removed' });
  const found = resolve(draft, path, follow ?? 'never');
  if (found.kind === 'root') throw refusal('busy', { path });
  if (found.kind === 'vacant' && found.rest.length > 0) throw refusal('not-found', { path });
  if (found.kind === 'entry' && replace === 'never') throw refusal('exists', { path });
  checkName(found.name, path);
  checkDepth(draft, found.parent, { levels: 1, path });
  const isReturn = context.level >= 6 && (draft.get(restoredTreeTable, ino) !== undefined || lastNamesOf(draft, ino)[0]?.parent === found.parent);
  if (isReturn && context.running !== undefined) context.running.isReturn = true;
  if (found.kind === 'entry') detachNode(context, found);
  attachNode(context, ino, found);
  if (context.level >= 6) draft.remove(restoredTreeTable, ino);
  return { ok: true, index: context.index, ino };
}
