// Authorizes each operation (docs/security.md, "Who may do what"). It runs in apply, immediately before the operation,
// so that even the latest `chmod` takes effect. If an operation would fail for every user, such as on a missing name,
// it is allowed here and reports its own error.

import { unreachable } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { rights } from '../../../../model/access.ts';
import { lockedIno } from '../../../../model/lock.ts';
import type { AttributeChange, Follow, SingleOperation } from '../../../../model/operation.ts';
import {
  isAlmighty,
  isOperator,
  mayChange,
  mayLink,
  modeGiven,
  owns,
  widensAccess,
  withoutSetIds,
  withoutWidening,
} from '../../../../model/permission.ts';
import type { Retention } from '../../../../model/retention.ts';
import { type Context, Refusal, refusal } from '../context.ts';
import { type DirectoryInode, type Inode, inodeTable, standingTable } from '../records/records-names.ts';
import { type Found, rootIno } from '../namespace/resolve.ts';
import { isTakenOver } from './batch-user.ts';
import { judgeAttach, judgeCopyNode, judgeTakeBack } from './judge-history.ts';
import { denied, type May, placeOf } from './may.ts';
import { s3Attributes } from '../../../../model/s3.ts';

type Of<Kind extends SingleOperation['kind']> = Extract<SingleOperation, { readonly kind: Kind }>;

/** Returns the operation without the owners and modes that this user may not set. Throws `permission-denied`. */
export function judge(context: Context, may: May, operation: SingleOperation): SingleOperation {
  if (operation.kind === 'publish') return judgePublish(context, may, operation);
  if (operation.kind === 'set-attributes') return judgeAttributes(context, may, operation);
  if (isAllowed(context, may, operation)) return operation;
  throw denied('path' in operation ? operation.path : 'to' in operation ? operation.to : '');
}

function isAllowed(
  context: Context,
  may: May,
  operation: Exclude<SingleOperation, { kind: 'publish' | 'set-attributes' }>,
): boolean {
  const { actor } = may;
  switch (operation.kind) {
    case 'make-directory':
    case 'symlink': {
      const follows = operation.kind === 'make-directory' && operation.parents === 'make';
      const found = may.reach(operation.path, operation.follow ?? (follows ? 'final-symlink' : 'never'));
      return found.kind !== 'vacant' || (found.rest.length > 0 && !follows) || may.canMake(found);
    }
    case 'remove':
      return mayRemove(context, may, operation);
    case 'rename':
      return mayRename(context, may, operation);
    case 'copy':
      return mayCopy(may, operation);
    case 'link': {
      const follow = operation.follow ?? 'never';
      // A hard link to a file outside the scopes would bring the file into them.
      const isUsable = (node: Inode, found: Found): boolean =>
        mayLink(actor, node) && may.grants(placeOf(found), 'read') && may.grants(placeOf(found), 'write');
      return (
        atNode(may, operation.from, follow, isUsable) &&
        mayTakeName(may, may.reach(operation.to, follow), operation.replace)
      );
    }
    case 'set-extended':
      return atNode(may, operation.path, operation.follow, (node, found) => {
        const place = placeOf(found);
        if (!mayLabel(may, node, operation.name)) return false;
        // A policy that denies everything must not prevent the owner from changing it.
        if (rulesBucket(node, operation.name))
          return owns(actor, node) && rights.every((right) => may.scopesGrant(place, right));
        return (
          may.grants(place, 'write') && (context.level < 5 || !isAclOrLock(operation) || may.canExpose(place, node))
        );
      });
    case 'set-policy':
      return atNode(
        may,
        operation.path,
        operation.follow ?? 'final-symlink',
        (node, found) => owns(actor, node) && may.grants(placeOf(found), 'write'),
      );
    case 'set-retention':
      return atNode(
        may,
        operation.path,
        operation.follow ?? 'final-symlink',
        (node, found) =>
          owns(actor, node) &&
          may.grants(placeOf(found), 'write') &&
          keepsAsLong(context, placeOf(found).ino ?? rootIno, operation.retention),
      );
    case 'set-quota':
    case 'drop-snapshot':
      return isAlmighty(actor);
    // A snapshot keeps the files of all users from being deleted.
    case 'make-snapshot':
      return isOperator(actor);
    case 'take-lease':
      return atNode(
        may,
        operation.path,
        'none',
        (node, found) => may.has(node, 'rwx') && rights.every((right) => may.grants(placeOf(found), right)),
      );
    case 'journal': {
      // A patch preserves part of the file's content, so it also requires read permission.
      const mayPatch = (node: Inode, found: Found): boolean =>
        mayWriteInPlace(may, found) && may.has(node, 'r') && may.grants(placeOf(found), 'read');
      return operation.file === undefined || atNode(may, operation.file.path, 'none', mayPatch);
    }
    case 'edit-lock': {
      const { path, step } = operation;
      const found = may.reach(path, 'final-symlink');
      const node = may.inode(placeOf(found).ino ?? (0 as Ino));
      if (step.kind === 'drop' || step.kind === 'heed') return true;
      // A lock blocks writers, so a user who can only read may not take one.
      return (
        may.grants(placeOf(found), 'write') &&
        (node === undefined ? actor.uid === 0 : owns(actor, node) || (step.kind === 'take' && may.has(node, 'w')))
      );
    }
    case 'take-lock':
      return mayLock(may, operation.path);
    case 'open-upload':
    case 'stage':
      return (
        [...actor.scopes, ...(actor.link === undefined ? [] : [actor.link])].some((scope) =>
          scope.rights.includes('write'),
        ) ||
        (actor.scopes.length === 0 && actor.link === undefined)
      );
    // These refer to random ids that only the client knows.
    case 'close-upload':
    case 'drop-lock':
    case 'renew-lease':
    case 'drop-lease':
      return true;
    case 'take-back':
      return judgeTakeBack(context, may, operation);
    case 'copy-node':
      return judgeCopyNode(context, may, operation);
    case 'attach':
      return judgeAttach(may, operation);
    default:
      return unreachable(operation);
  }
}

/** Also true if the path does not exist. */
function atNode(may: May, path: string, follow: Follow, test: (node: Inode, found: Found) => boolean): boolean {
  const found = may.reach(path, follow);
  const { ino } = placeOf(found);
  const node = ino === undefined ? undefined : may.inode(ino);
  return node === undefined || test(node, found);
}

/** Authorizes a new name, which may replace an existing node. */
function mayTakeName(may: May, found: Found, replace: 'allowed' | 'never'): boolean {
  if (found.kind === 'vacant') return found.rest.length > 0 || may.canMake(found);
  return found.kind === 'root' || replace === 'never' || may.canUnlink(found, found.dirent.ino, 'write');
}

/** Removing a tree is authorized like moving it away, because it can be restored. */
function mayRemove({ draft }: Context, may: May, { path, follow, what }: Of<'remove'>): boolean {
  const found = may.reach(path, follow ?? 'never');
  if (found.kind !== 'entry') return true;
  const { ino } = found.dirent;
  const isTree = what === 'tree' && (draft.get(standingTable, ino)?.tally?.children ?? 0) > 0;
  return isTree ? may.canMoveAway(found, ino) : may.canUnlink(found, ino, 'remove');
}

function mayRename({ level }: Context, may: May, { from, to, follow, replace }: Of<'rename'>): boolean {
  const [source, target] = [may.reach(from, follow ?? 'never'), may.reach(to, follow ?? 'never')];
  if (source.kind !== 'entry' || target.kind === 'root' || (target.kind === 'vacant' && target.rest.length > 0))
    return true;
  if (target.kind === 'entry' && target.dirent.ino === source.dirent.ino) return true;
  const mayLeave = (entry: typeof source, there: typeof target): boolean => {
    const { ino } = entry.dirent;
    const [before, after] = [placeOf(entry), { parent: there.parent, name: there.name }];
    // A key that may not read a file must not move it to where this key, the user's other keys or more users can read
    // it.
    const gains =
      !may.grants(before, 'read') &&
      (may.grants(after, 'read') ||
        (may.isDenied(before, 'read') && !may.isDenied(after, 'read')) ||
        (level >= 5 && may.isMoreOpen({ from: entry.parent, to: there.parent })));
    return (
      !gains && (entry.parent === there.parent ? may.canUnlink(entry, ino, 'remove') : may.canMoveAway(entry, ino))
    );
  };
  if (replace !== 'exchange') return mayLeave(source, target) && mayTakeName(may, target, replace);
  return (
    target.kind === 'vacant' ||
    (mayLeave(source, target) && mayLeave(target, source) && may.canMake(source) && may.canMake(target))
  );
}

function mayCopy(may: May, { from, to, follow, replace }: Of<'copy'>): boolean {
  return atNode(may, from, follow ?? 'never', (source, place) => {
    if (!may.has(source, 'r') || !may.grants(placeOf(place), 'read')) return false;
    if (source.kind === 'symlink') return mayTakeName(may, may.reach(to, follow ?? 'never'), replace);
    const target = may.reach(to, follow ?? 'final-symlink');
    return mayWriteInPlace(may, target) || mayTakeName(may, target, replace);
  });
}

function mayWriteInPlace(may: May, found: Found): boolean {
  return (
    found.kind === 'entry' &&
    found.dirent.kind === 'file' &&
    may.has(may.inode(found.dirent.ino), 'w') &&
    may.grants(placeOf(found), 'write')
  );
}

function judgePublish({ level }: Context, may: May, operation: Of<'publish'>): Of<'publish'> {
  const { path, follow = 'final-symlink', parents, expect } = operation;
  const found = may.reach(path, follow);
  const isMade = found.kind === 'vacant' && parents === 'make';
  const isAllowedThere = isMade
    ? may.canMake(found)
    : mayWriteInPlace(may, found) || mayTakeName(may, found, expect?.kind === 'absent' ? 'never' : 'allowed');
  if (!isAllowedThere) throw denied(path);
  const there = found.kind === 'entry' ? may.inode(found.dirent.ino) : undefined;
  if (level < 5) return withGivenAttributes(may, operation, there);
  const isBlind = !may.canExpose(placeOf(found), { kind: 'file' });
  if (isBlind && operation.extended?.some(isAclOrLock) === true) throw denied(path);
  if (there?.kind !== 'file') return withGivenAttributes(may, operation, there);
  const attributes = isBlind ? narrowed(operation.attributes, there) : operation.attributes;
  // A file that replaces another user's file must not be more accessible than the old one.
  const kept =
    isTakenOver(may.actor, there) && attributes.mode === undefined ? { mode: there.mode & 0o777, gid: there.gid } : {};
  return withGivenAttributes(may, { ...operation, attributes: { ...kept, ...attributes } }, there);
}

/** Drops the changes that would expose the file, and with it its older versions, to other users. */
function narrowed({ uid: _uid, gid: _gid, mode, ...rest }: AttributeChange, file: Inode): AttributeChange {
  return mode === undefined ? rest : { ...rest, mode: withoutWidening(mode, file.mode) };
}

/** Drops the owners and modes that this user may not set. `there` is the node that currently has the name. */
function withGivenAttributes({ actor }: May, operation: Of<'publish'>, there: Inode | undefined): Of<'publish'> {
  if (actor.uid === 0) return operation;
  if (operation.extended?.some(({ name }) => isRootsAttribute(name)) === true) throw denied(operation.path);
  const old = there !== undefined && !isTakenOver(actor, there) ? there : undefined;
  const isOwner = old === undefined || owns(actor, old);
  const { uid: _uid, gid: wished, mode: given, ...rest } = operation.attributes;
  const gid = isOwner && wished !== undefined && actor.groups.includes(wished) ? wished : undefined;
  const mode =
    isOwner && given !== undefined
      ? modeGiven(actor, given, gid ?? old?.gid ?? actor.gid)
      : old && withoutSetIds(old.mode);
  return {
    ...operation,
    attributes: { ...rest, ...(gid === undefined ? {} : { gid }), ...(mode === undefined ? {} : { mode }) },
  };
}

function judgeAttributes(
  { enteredMs, level }: Context,
  may: May,
  operation: Of<'set-attributes'>,
): Of<'set-attributes'> {
  const { actor } = may;
  const found = may.reach(operation.path, operation.follow);
  const { ino } = placeOf(found);
  const node = ino === undefined ? undefined : may.inode(ino);
  if (node === undefined) return operation;
  const change = actor.uid === 0 ? operation.change : withoutCopiedOwner(may, operation.change);
  if (!may.grants(placeOf(found), 'write') || !mayChange(actor, node, change, enteredMs)) throw denied(operation.path);
  if (level >= 5 && !may.canExpose(placeOf(found), node) && widensAccess(node, { ...node, ...change }))
    throw refusal('permission-denied', {
      path: operation.path,
      hint: 'Giving other users access to a file or directory requires a key with read and list rights.',
    });
  const { gid = node.gid } = change;
  // chown(2) clears the set-id bits of a file, even for root, and even if the owner is unchanged.
  const isChown = node.kind === 'file' && (change.uid ?? change.gid) !== undefined;
  const mode =
    change.mode ?? (isChown && node.mode !== withoutSetIds(node.mode) ? withoutSetIds(node.mode) : undefined);
  return { ...operation, change: mode === undefined ? change : { ...change, mode: modeGiven(actor, mode, gid) } };
}

/**
 * A change that also sets the mode or time is copying all attributes of another node, as `cp -p` does. Owners that the
 * user may not set are then ignored.
 */
function withoutCopiedOwner({ actor }: May, change: AttributeChange): AttributeChange {
  if (change.mode === undefined && change.mtimeMs === undefined) return change;
  const { uid: _uid, gid, ...rest } = change;
  return gid !== undefined && actor.groups.includes(gid) ? { ...rest, gid } : rest;
}

/** A policy lets others act as the bucket's owner, and lifecycle rules remove files. */
function rulesBucket(node: Inode, name: string): boolean {
  return node.kind === 'directory' && (name === s3Attributes.bucket || name === s3Attributes.lock);
}

/** An object's record holds its ACL, which can make it public, and a lock can keep it forever. */
function isAclOrLock({ name }: { readonly name: string }): boolean {
  return name === s3Attributes.object || name === s3Attributes.lock;
}

function isRootsAttribute(name: string): boolean {
  return name.startsWith('trusted.') || name.startsWith('security.');
}

/** A mount stores high-resolution times in a system attribute, which the owner may set regardless of the mode. */
function mayLabel(may: May, node: Inode, name: string): boolean {
  if (isRootsAttribute(name)) return may.actor.uid === 0;
  return may.has(node, 'w') || (name.startsWith('offshore.') && owns(may.actor, node));
}

/** Only root may shorten history, so that a stolen key cannot destroy it. */
function keepsAsLong({ draft, settings }: Context, directory: Ino, wished: Retention | undefined): boolean {
  const inherited = <Field extends keyof Retention>(field: Field): number | undefined => {
    for (let ino = directory; ino !== rootIno; ) {
      ino = (draft.get(standingTable, ino)?.parent ?? rootIno) as Ino;
      const value = (draft.get(inodeTable, ino) as DirectoryInode | undefined)?.retention?.[field];
      if (value !== undefined) return value;
    }
    return undefined;
  };
  const own = (draft.get(inodeTable, directory) as DirectoryInode | undefined)?.retention;
  const above = {
    ageMs: inherited('ageMs') ?? settings.historyAgeMs,
    versions: inherited('versions') ?? settings.historyVersions,
  };
  return (['ageMs', 'versions'] as const).every(
    (field) => (wished?.[field] ?? above[field]) >= (own?.[field] ?? above[field]),
  );
}

/**
 * As with flock(2), users may lock any file that they can open. They may lock a name without a file if they could
 * create one there.
 */
function mayLock(may: May, path: string): boolean {
  const canOpen = (node: Inode | undefined): boolean =>
    may.has(node, 'r') || may.has(node, 'w') || (node !== undefined && owns(may.actor, node));
  const ino = lockedIno(path);
  // A mount may lock a file before it has flushed the file to the trackers.
  if (ino !== undefined) return may.inode(ino) === undefined || (canOpen(may.inode(ino)) && may.canReach(ino));
  try {
    const found = may.reach(path, 'never');
    return found.kind === 'vacant' ? may.canMake(found) : canOpen(may.inode(placeOf(found).ino ?? rootIno));
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}
