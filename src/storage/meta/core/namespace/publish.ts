// Publishes files: creates one or replaces its content in one step, so that readers see old bytes or new ones. Also copies, which share content.

import { mustExist, unreachable } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import type { Attributes } from '../../../../model/node-info.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { PermissionChecker } from '../access/permission-checker.ts';
import { attributesOf, checkExpect } from './attributes.ts';
import { type PreparedContent, prepareContent } from '../content/contents.ts';
import { type Context, refusal } from '../context.ts';
import { extendedAfter } from './extended.ts';
import { type InodeDraft, mustInode, putInode } from '../history/history.ts';
import { createNode, makeParents, type NodePlace } from './make.ts';
import { growNames } from './names.ts';
import type { FileInode, Inode } from '../records/records-names.ts';
import { detachNode } from './remove.ts';
import { type Found, mustResolve, resolve, resolveThrough } from './resolve.ts';
import { asCopiedBy, isTakenOver, modeAfterWrite } from '../access/batch-user.ts';
import { checkOverwrite } from '../s3/object-lock.ts';

const newFile = { mode: 0o644, uid: 0, gid: 0 } as const;

export function publish(context: Context, operation: Extract<Operation, { kind: 'publish' }>): Outcome {
  const { path, attributes } = operation;
  const found = resolveThrough(context.draft, path, operation);
  const vacant = vacancy(context, found, { path, parents: operation.parents });
  const there = found.kind === 'entry' ? mustFile(context, found.dirent.ino, path) : undefined;
  if (found.kind === 'root') throw refusal('is-a-directory', { path });
  checkExpect(context, operation.expect, { ino: there?.ino, path });
  const takesOver = found.kind === 'entry' && there !== undefined && isReplacedByName(context, there.ino);
  if (takesOver) detachNode(context, found);
  const [old, place] = takesOver ? [undefined, found] : [there, vacant];
  const content = prepareContent(context, operation.content);
  const { mode, uid, gid } = old?.inode ?? newFile;
  const inode = fileInode(context, content, { attributes: attributesOf(attributes, { mode, uid, gid, mtimeMs: context.wallMs }), extended: extendedAfter(context, old?.inode.extended, operation) });
  const ino = old === undefined
    ? createNode(context, mustExist(place, 'a file that is not there has a place'), { path, inode, content: 'fresh', inherit: attributes.mode === undefined ? 'group' : undefined, ...(attributes.gid === undefined ? {} : { group: 'own' }) })
    : replaceContent(context, old, inode, 'fresh');
  return { ok: true, index: context.index, ino, version: context.index, contentId: content.contentId };
}

export function copy(context: Context, operation: Extract<Operation, { kind: 'copy' }>): Outcome {
  const { from, to } = operation;
  const source = mustResolve(context.draft, from, operation.follow ?? 'never');
  if (source.kind === 'root' || source.dirent.kind === 'directory') throw refusal('is-a-directory', { path: from });
  const inode = mustInode(context, source.dirent.ino);
  const found = inode.kind === 'symlink' ? resolve(context.draft, to, operation.follow ?? 'never') : resolveThrough(context.draft, to, operation);
  if (found.kind === 'root' || (found.kind === 'entry' && found.dirent.kind === 'directory')) throw refusal('is-a-directory', { path: to });
  if (found.kind === 'entry' && operation.replace === 'never') throw refusal('exists', { path: to });
  if (found.kind === 'entry' && found.dirent.ino === source.dirent.ino) throw refusal('same-file', { path: to, from });
  const ino = copyTo(context, { inode, found, to });
  return { ok: true, index: context.index, ino, version: context.index, ...(inode.kind === 'file' ? { contentId: inode.contentId } : {}) };
}

function copyTo(context: Context, copied: { readonly inode: Inode; readonly found: Exclude<Found, { kind: 'root' }>; readonly to: string }): Ino {
  const { inode, found, to } = copied;
  const fresh = { ...asCopiedBy(context.actor, inode), mtimeMs: context.wallMs, ctimeMs: context.wallMs, links: 1 };
  if (found.kind === 'vacant') {
    const place = mustExist(vacancy(context, found, { path: to, parents: 'must-exist' }), 'vacant');
    return createNode(context, place, { path: to, inode: fresh, content: 'shared' });
  }
  if (inode.kind === 'file' && found.dirent.kind === 'file' && !isReplacedByName(context, found.dirent.ino)) {
    const old = mustFile(context, found.dirent.ino, to);
    const { mode, uid, gid } = old.inode;
    return replaceContent(context, old, { ...fresh, mode: modeAfterWrite(context.actor, mode), uid, gid, kind: 'file', bytes: inode.bytes, contentId: inode.contentId, body: inode.body }, 'shared');
  }
  detachNode(context, found);
  return createNode(context, found, { path: to, inode: fresh, content: 'shared' });
}

function isReplacedByName(context: Context, ino: Ino): boolean {
  const { draft, actor } = context;
  const file = mustInode(context, ino);
  // From level 6 on, a file that has another name in a folder that the user has lost is closed to that user.
  const mayBeClosed = isTakenOver(actor, file) || (context.level >= 6 && file.links > 1);
  return actor !== undefined && mayBeClosed && isTakenOver(actor, new PermissionChecker(draft, actor).withGrant(ino, file));
}

/** Where to make what is not there; undefined when something is. */
function vacancy(context: Context, found: Found, wish: { readonly path: string; readonly parents: 'must-exist' | 'make' }): NodePlace | undefined {
  if (found.kind !== 'vacant') return undefined;
  if (wish.parents === 'must-exist' && found.rest.length > 0) throw refusal('not-found', { path: wish.path });
  return makeParents(context, found, wish.path);
}

export interface OldFile {
  readonly ino: Ino;
  readonly inode: FileInode;
}

function mustFile(context: Context, ino: Ino, path: string): OldFile {
  const inode = mustInode(context, ino);
  switch (inode.kind) {
    case 'file': return { ino, inode };
    case 'directory': throw refusal('is-a-directory', { path });
    case 'symlink': throw refusal('not-a-file', { path });
    default: return unreachable(inode);
  }
}

function fileInode(
  context: Context, { bytes, contentId, body }: PreparedContent, kept: { readonly attributes: Attributes; readonly extended: FileInode['extended'] },
): InodeDraft & { readonly kind: 'file' } {
  const { attributes: { mode, uid, gid, mtimeMs }, extended } = kept;
  const inode = { kind: 'file', mode, uid, gid, mtimeMs, ctimeMs: context.wallMs, links: 1, bytes, contentId, body } as const;
  return extended === undefined ? inode : { ...inode, extended };
}

/** The new version takes the place of the old one, also in the sums of the directories above. */
export function replaceContent(context: Context, old: OldFile, inode: InodeDraft & { readonly kind: 'file' }, content: 'fresh' | 'shared'): Ino {
  checkOverwrite(context, old.ino, old.inode);
  context.running?.previous.set(old.ino, old.inode);
  putInode(context, old.ino, { ...inode, links: old.inode.links }, content);
  const grown = inode.bytes - old.inode.bytes;
  if (grown !== 0) growNames(context, old.ino, old.inode, grown);
  return old.ino;
}
