// Authorizes each operation (docs/security.md, "Permissions"). It runs in apply, immediately before the operation,
// so that even the latest `chmod` takes effect. If an operation would fail for every user, such as on a missing name,
// it is allowed here and reports its own error.

import { unreachable } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { rights } from '../../../../model/access.ts';
import { lockedIno } from '../../../../model/lock.ts';
import type { Follow, SingleOperation } from '../../../../model/operation.ts';
import { isOperator, isUnrestrictedRoot, mayLink, owns } from '../../../../model/permission.ts';
import type { Retention } from '../../../../model/retention.ts';
import { type Context, Refusal } from '../context.ts';
import { type DirectoryInode, type Inode, inodeTable, standingTable } from '../records/records-names.ts';
import { type Found, rootIno } from '../namespace/resolve.ts';
import { isTakenOver } from './batch-user.ts';
import {
  authorizeAttributes,
  isAclOrLock,
  isBucketSetting,
  maySetExtended,
  withoutExposure,
  withPermittedAttributes,
} from './authorize-attributes.ts';
import { authorizeAttach, authorizeCopyNode, authorizeUndo } from './authorize-history.ts';
import { denied, type PermissionChecker, treeLocationOf } from './permission-checker.ts';

type OperationOf<Kind extends SingleOperation['kind']> = Extract<SingleOperation, { readonly kind: Kind }>;

/** Returns the operation without the owners and modes that this user may not set. Throws `permission-denied`. */
export function authorizeOperation(
  context: Context,
  permissions: PermissionChecker,
  operation: SingleOperation,
): SingleOperation {
  if (operation.kind === 'publish') return authorizePublish(context, permissions, operation);
  if (operation.kind === 'set-attributes') return authorizeAttributes(context, permissions, operation);
  if (isAllowed(context, permissions, operation)) return operation;
  throw denied('path' in operation ? operation.path : 'to' in operation ? operation.to : '');
}

function isAllowed(
  context: Context,
  permissions: PermissionChecker,
  operation: Exclude<SingleOperation, { kind: 'publish' | 'set-attributes' }>,
): boolean {
  const { actor } = permissions;
  switch (operation.kind) {
    case 'make-directory':
    case 'symlink': {
      const follows = operation.kind === 'make-directory' && operation.parents === 'make';
      const found = permissions.resolve(operation.path, operation.follow ?? (follows ? 'final-symlink' : 'never'));
      return found.kind !== 'vacant' || (found.rest.length > 0 && !follows) || permissions.canCreate(found);
    }
    case 'remove':
      return mayRemove(context, permissions, operation);
    case 'rename':
      return mayRename(context, permissions, operation);
    case 'copy':
      return mayCopy(permissions, operation);
    case 'link': {
      const follow = operation.follow ?? 'never';
      // A hard link to a file outside the scopes would bring the file into them.
      const isUsable = (node: Inode, found: Found): boolean =>
        mayLink(actor, node) &&
        permissions.allows(treeLocationOf(found), 'read') &&
        permissions.allows(treeLocationOf(found), 'write');
      return (
        checkNode(permissions, operation.from, follow, isUsable) &&
        mayCreateOrReplace(permissions, permissions.resolve(operation.to, follow), operation.replace)
      );
    }
    case 'set-extended':
      return checkNode(permissions, operation.path, operation.follow, (node, found) => {
        const location = treeLocationOf(found);
        if (!maySetExtended(permissions, node, operation.name)) return false;
        // A policy that denies everything must not prevent the owner from changing it.
        if (isBucketSetting(node, operation.name))
          return owns(actor, node) && rights.every((right) => permissions.scopesAllow(location, right));
        return (
          permissions.allows(location, 'write') &&
          (context.level < 5 || !isAclOrLock(operation) || permissions.canExpose(location, node))
        );
      });
    case 'set-policy':
      return checkNode(
        permissions,
        operation.path,
        operation.follow ?? 'final-symlink',
        (node, found) => owns(actor, node) && permissions.allows(treeLocationOf(found), 'write'),
      );
    case 'set-retention':
      return checkNode(
        permissions,
        operation.path,
        operation.follow ?? 'final-symlink',
        (node, found) =>
          owns(actor, node) &&
          permissions.allows(treeLocationOf(found), 'write') &&
          preservesRetention(context, treeLocationOf(found).ino ?? rootIno, operation.retention),
      );
    case 'set-quota':
    case 'drop-snapshot':
      return isUnrestrictedRoot(actor);
    // A snapshot keeps the files of all users from being deleted.
    case 'make-snapshot':
      return isOperator(actor);
    case 'take-lease':
      return checkNode(
        permissions,
        operation.path,
        'none',
        (node, found) =>
          permissions.has(node, 'rwx') && rights.every((right) => permissions.allows(treeLocationOf(found), right)),
      );
    case 'journal': {
      // A patch preserves part of the file's content, so it also requires read permission.
      const mayPatch = (node: Inode, found: Found): boolean =>
        mayWriteInPlace(permissions, found) &&
        permissions.has(node, 'r') &&
        permissions.allows(treeLocationOf(found), 'read');
      return operation.file === undefined || checkNode(permissions, operation.file.path, 'none', mayPatch);
    }
    case 'edit-lock': {
      const { path, step } = operation;
      const found = permissions.resolve(path, 'final-symlink');
      const node = permissions.inode(treeLocationOf(found).ino ?? (0 as Ino));
      if (step.kind === 'drop' || step.kind === 'heed') return true;
      // A lock blocks writers, so a user who can only read may not take one.
      return (
        permissions.allows(treeLocationOf(found), 'write') &&
        (node === undefined
          ? actor.uid === 0
          : owns(actor, node) || (step.kind === 'take' && permissions.has(node, 'w')))
      );
    }
    case 'take-lock':
      return mayLock(permissions, operation.path);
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
      return authorizeUndo(context, permissions, operation);
    case 'copy-node':
      return authorizeCopyNode(context, permissions, operation);
    case 'attach':
      return authorizeAttach(context, permissions, operation);
    default:
      return unreachable(operation);
  }
}

/** Also true if the path does not exist. */
function checkNode(
  permissions: PermissionChecker,
  path: string,
  follow: Follow,
  test: (node: Inode, found: Found) => boolean,
): boolean {
  const found = permissions.resolve(path, follow);
  const { ino } = treeLocationOf(found);
  const node = ino === undefined ? undefined : permissions.inode(ino);
  return node === undefined || test(node, found);
}

/** Authorizes a new name, which may replace an existing node. */
function mayCreateOrReplace(permissions: PermissionChecker, found: Found, replace: 'allowed' | 'never'): boolean {
  if (found.kind === 'vacant') return found.rest.length > 0 || permissions.canCreate(found);
  return found.kind === 'root' || replace === 'never' || permissions.canUnlink(found, found.dirent.ino, 'write');
}

/** Removing a tree is authorized like moving it away, because it can be restored. */
function mayRemove(
  { draft }: Context,
  permissions: PermissionChecker,
  { path, follow, what }: OperationOf<'remove'>,
): boolean {
  const found = permissions.resolve(path, follow ?? 'never');
  if (found.kind !== 'entry') return true;
  const { ino } = found.dirent;
  const isTree = what === 'tree' && (draft.get(standingTable, ino)?.tally?.children ?? 0) > 0;
  return isTree ? permissions.canRemoveTree(found, ino) : permissions.canUnlink(found, ino, 'remove');
}

function mayRename(
  { level }: Context,
  permissions: PermissionChecker,
  { from, to, follow, replace }: OperationOf<'rename'>,
): boolean {
  const [source, target] = [permissions.resolve(from, follow ?? 'never'), permissions.resolve(to, follow ?? 'never')];
  if (source.kind !== 'entry' || target.kind === 'root' || (target.kind === 'vacant' && target.rest.length > 0))
    return true;
  if (target.kind === 'entry' && target.dirent.ino === source.dirent.ino) return true;
  const mayMove = (entry: typeof source, destination: typeof target): boolean => {
    const { ino } = entry.dirent;
    const [before, after] = [treeLocationOf(entry), { parent: destination.parent, name: destination.name }];
    // A key that may not read a file must not move it to where this key, the user's other keys or more users can read
    // it.
    const gainsAccess =
      !permissions.allows(before, 'read') &&
      (permissions.allows(after, 'read') ||
        (permissions.isDenied(before, 'read') && !permissions.isDenied(after, 'read')) ||
        (level >= 5 && permissions.isMoreAccessible({ from: entry.parent, to: destination.parent })));
    return (
      !gainsAccess &&
      (entry.parent === destination.parent
        ? permissions.canUnlink(entry, ino, 'remove')
        : permissions.canMoveAway(entry, ino))
    );
  };
  if (replace !== 'exchange') return mayMove(source, target) && mayCreateOrReplace(permissions, target, replace);
  return (
    target.kind === 'vacant' ||
    (mayMove(source, target) &&
      mayMove(target, source) &&
      permissions.canCreate(source) &&
      permissions.canCreate(target))
  );
}

function mayCopy(permissions: PermissionChecker, { from, to, follow, replace }: OperationOf<'copy'>): boolean {
  return checkNode(permissions, from, follow ?? 'never', (source, location) => {
    if (!permissions.has(source, 'r') || !permissions.allows(treeLocationOf(location), 'read')) return false;
    if (source.kind === 'symlink')
      return mayCreateOrReplace(permissions, permissions.resolve(to, follow ?? 'never'), replace);
    const target = permissions.resolve(to, follow ?? 'final-symlink');
    return mayWriteInPlace(permissions, target) || mayCreateOrReplace(permissions, target, replace);
  });
}

function mayWriteInPlace(permissions: PermissionChecker, found: Found): boolean {
  return (
    found.kind === 'entry' &&
    found.dirent.kind === 'file' &&
    permissions.has(permissions.inode(found.dirent.ino), 'w') &&
    permissions.allows(treeLocationOf(found), 'write')
  );
}

function authorizePublish(
  { level }: Context,
  permissions: PermissionChecker,
  operation: OperationOf<'publish'>,
): OperationOf<'publish'> {
  const { path, follow = 'final-symlink', parents, expect } = operation;
  const found = permissions.resolve(path, follow);
  const createsPath = found.kind === 'vacant' && parents === 'make';
  const isPermitted = createsPath
    ? permissions.canCreate(found)
    : mayWriteInPlace(permissions, found) ||
      mayCreateOrReplace(permissions, found, expect?.kind === 'absent' ? 'never' : 'allowed');
  if (!isPermitted) throw denied(path);
  const existing = found.kind === 'entry' ? permissions.inode(found.dirent.ino) : undefined;
  if (level < 5) return withPermittedAttributes(permissions, operation, existing);
  const isWriteOnly = !permissions.canExpose(treeLocationOf(found), { kind: 'file' });
  if (isWriteOnly && operation.extended?.some(isAclOrLock) === true) throw denied(path);
  if (existing?.kind !== 'file') return withPermittedAttributes(permissions, operation, existing);
  const attributes = isWriteOnly ? withoutExposure(operation.attributes, existing) : operation.attributes;
  // A file that replaces another user's file must not be more accessible than the old one.
  const inherited =
    isTakenOver(permissions.actor, existing) && attributes.mode === undefined
      ? { mode: existing.mode & 0o777, gid: existing.gid }
      : {};
  return withPermittedAttributes(permissions, { ...operation, attributes: { ...inherited, ...attributes } }, existing);
}

/** Only root may shorten history, so that a stolen key cannot destroy it. */
function preservesRetention({ draft, settings }: Context, directory: Ino, requested: Retention | undefined): boolean {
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
    (field) => (requested?.[field] ?? above[field]) >= (own?.[field] ?? above[field]),
  );
}

/**
 * As with flock(2), users may lock any file that they can open. They may lock a name without a file if they could
 * create one there.
 */
function mayLock(permissions: PermissionChecker, path: string): boolean {
  const canOpen = (node: Inode | undefined): boolean =>
    permissions.has(node, 'r') || permissions.has(node, 'w') || (node !== undefined && owns(permissions.actor, node));
  const ino = lockedIno(path);
  // A mount may lock a file before it has flushed the file to the trackers.
  if (ino !== undefined)
    return permissions.inode(ino) === undefined || (canOpen(permissions.inode(ino)) && permissions.canReach(ino));
  try {
    const found = permissions.resolve(path, 'never');
    return found.kind === 'vacant'
      ? permissions.canCreate(found)
      : canOpen(permissions.inode(treeLocationOf(found).ino ?? rootIno));
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}
