// Decides which owners, modes, times and extended attributes a user may set on a node. `authorize.ts` calls it for the
// operations that carry attributes. It never writes rows.

import type { AttributeChange, SingleOperation } from '../../../../model/operation.ts';
import {
  mayChange,
  type OwnedNode,
  owns,
  permittedMode,
  widensAccess,
  withoutSetIds,
  withoutWidening,
} from '../../../../model/permission.ts';
import { s3Attributes } from '../../../../model/s3.ts';
import { type Context, refusal } from '../context.ts';
import type { Inode } from '../records/records-names.ts';
import { isTakenOver } from './batch-user.ts';
import { denied, type PermissionChecker, treeLocationOf } from './permission-checker.ts';

type OperationOf<Kind extends SingleOperation['kind']> = Extract<SingleOperation, { readonly kind: Kind }>;

export function authorizeAttributes(
  { enteredMs, level }: Context,
  permissions: PermissionChecker,
  operation: OperationOf<'set-attributes'>,
): OperationOf<'set-attributes'> {
  const { actor } = permissions;
  const found = permissions.resolve(operation.path, operation.follow);
  const { ino } = treeLocationOf(found);
  const node = ino === undefined ? undefined : permissions.inode(ino);
  if (node === undefined) return operation;
  const change = actor.uid === 0 ? operation.change : withoutCopiedOwner(permissions, operation.change, node);
  if (!permissions.allows(treeLocationOf(found), 'write') || !mayChange(actor, node, change, enteredMs))
    throw denied(operation.path);
  if (level >= 5 && !permissions.canExpose(treeLocationOf(found), node) && widensAccess(node, { ...node, ...change }))
    throw refusal('permission-denied', {
      path: operation.path,
      hint: 'Giving other users access to a file or directory requires a key with read and list rights.',
    });
  const { gid = node.gid } = change;
  // chown(2) clears the set-id bits of a file, even for root, and even if the owner is unchanged.
  const isChown = node.kind === 'file' && (change.uid ?? change.gid) !== undefined;
  const mode =
    change.mode ?? (isChown && node.mode !== withoutSetIds(node.mode) ? withoutSetIds(node.mode) : undefined);
  return { ...operation, change: mode === undefined ? change : { ...change, mode: permittedMode(actor, mode, gid) } };
}

/** Drops the changes that would expose the file, and with it its older versions, to other users. */
export function withoutExposure(
  { uid: _uid, gid: _gid, mode, ...rest }: AttributeChange,
  file: Inode,
): AttributeChange {
  return mode === undefined ? rest : { ...rest, mode: withoutWidening(mode, file.mode) };
}

/** Drops the owners and modes that this user may not set. `existing` is the node that currently has the name. */
export function withPermittedAttributes(
  { actor }: PermissionChecker,
  operation: OperationOf<'publish'>,
  existing: Inode | undefined,
): OperationOf<'publish'> {
  if (actor.uid === 0) return operation;
  if (operation.extended?.some(({ name }) => isPrivilegedAttribute(name)) === true) throw denied(operation.path);
  const old = existing !== undefined && !isTakenOver(actor, existing) ? existing : undefined;
  const isOwner = old === undefined || owns(actor, old);
  const { uid: _uid, gid: requestedGid, mode: requestedMode, ...rest } = operation.attributes;
  const gid = isOwner && requestedGid !== undefined && actor.groups.includes(requestedGid) ? requestedGid : undefined;
  const mode =
    isOwner && requestedMode !== undefined
      ? permittedMode(actor, requestedMode, gid ?? old?.gid ?? actor.gid)
      : old && withoutSetIds(old.mode);
  return {
    ...operation,
    attributes: { ...rest, ...(gid === undefined ? {} : { gid }), ...(mode === undefined ? {} : { mode }) },
  };
}

/** A policy lets others act as the bucket's owner, and lifecycle rules remove files. */
export function isBucketSetting(node: Inode, name: string): boolean {
  return node.kind === 'directory' && (name === s3Attributes.bucket || name === s3Attributes.lock);
}

/** An object's record holds its ACL, which can make it public, and a lock can keep it forever. */
export function isAclOrLock({ name }: { readonly name: string }): boolean {
  return name === s3Attributes.object || name === s3Attributes.lock;
}

/** A mount stores high-resolution times in a system attribute, which the owner may set regardless of the mode. */
export function maySetExtended(permissions: PermissionChecker, node: Inode, name: string): boolean {
  if (isPrivilegedAttribute(name)) return permissions.actor.uid === 0;
  return permissions.has(node, 'w') || (name.startsWith('offshore.') && owns(permissions.actor, node));
}

/**
 * A change that also sets the mode or time is copying all attributes of another node, as `cp -p` does. Owners that the
 * user may not set are then ignored, and so is the mode that an editor copies onto another user's node.
 */
function withoutCopiedOwner({ actor }: PermissionChecker, change: AttributeChange, node: OwnedNode): AttributeChange {
  if (change.mode === undefined && change.mtimeMs === undefined) return change;
  if (node.grant === 'edit' && change.mtimeMs !== undefined) return { mtimeMs: change.mtimeMs };
  const { uid: _uid, gid, ...rest } = change;
  return gid !== undefined && actor.groups.includes(gid) ? { ...rest, gid } : rest;
}

function isPrivilegedAttribute(name: string): boolean {
  return name.startsWith('trusted.') || name.startsWith('security.');
}
