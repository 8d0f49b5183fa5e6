// Permission checks by owner, group and mode (path_resolution(7), inode(7)), and by grants. Trackers authorize every
// change and read with these functions, and so does a mount that serves requests from its own memory. Only trackers
// check scopes and paths (`storage/meta/core/access/permission-checker.ts`).

import { limits } from '../base/limits.ts';
import { type Actor, nobody, operators } from './access.ts';
import type { Grant, GrantEffect, GrantLevel } from './grant.ts';
import type { NodeKind } from './node-info.ts';
import type { AttributeChange } from './operation.ts';

export interface OwnedNode {
  readonly kind: NodeKind;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Set for one user by `withGrant`, and never stored. */
  readonly grant?: GrantEffect;
}

/** What lets a user reach a node, weakest first: nothing, a grant that passes closed directories, or the modes alone. */
const reaches = ['none', 'view', 'edit', 'modes'] as const;
type Reach = (typeof reaches)[number];

/** The state of one user's walk down a path. */
export interface PathAccess {
  readonly reach: Reach;
  /** The strongest grant that covers this part of the tree. */
  readonly granted: GrantLevel | 'none';
  /** Below a node that was moved without its owner, a grant from above covers only what all users may read. */
  readonly covers: 'shared' | 'public';
  /** Set where the user has lost `edit`: the owner of that directory, who stands in as the owner of the user's nodes. */
  readonly heir?: number | undefined;
}

export const accessByModes: PathAccess = { reach: 'modes', granted: 'none', covers: 'shared' };
export const noAccess: PathAccess = { ...accessByModes, reach: 'none' };

export interface NodeSharing {
  /** Undefined unless the node is a directory that is, or was, shared. */
  readonly grants: readonly Grant[] | undefined;
  readonly wasMovedByOthers: boolean;
  /** The uids of the users who have lost `edit` on the directory. */
  readonly former: readonly number[] | undefined;
  /** The strongest grant that can cover a node that was moved without its owner. */
  readonly movedMax: GrantLevel;
}

export type User = Pick<Actor, 'uid' | 'gid' | 'groups'>;

const accessBits = { r: 4, w: 2, x: 1, rw: 6, rx: 5, wx: 3, rwx: 7 } as const;
export type AccessMode = keyof typeof accessBits;

const setUidBit = 0o4000;
const setGidBit = 0o2000;
const stickyBit = 0o1000;
const groupExecuteBit = 0o010;

/** Root may do anything. */
export function permits(user: User, node: OwnedNode, access: AccessMode): boolean {
  return user.uid === 0 || (permissionBits(user, node) & accessBits[access]) === accessBits[access];
}

/** The user's r, w and x bits. Exactly one class of the mode applies: owner, else group, else others. */
export function permissionBits(user: User, node: OwnedNode): number {
  const { kind, mode, uid, gid, grant } = node;
  const byMode = (mode >> (uid === user.uid ? 6 : user.groups.includes(gid) ? 3 : 0)) & 7;
  if (grant === undefined || grant === 'traverse') return byMode;
  const readable = byMode | accessBits.r | (kind === 'directory' ? accessBits.x : (mode >> 6) & accessBits.x);
  return grant === 'edit' ? readable | accessBits.w : grant === 'view' ? readable : readable & ~accessBits.w;
}

/** One step of a walk: the access to a node, given the access to the entries of its directory. */
export function accessTo(user: User, node: OwnedNode, sharing: NodeSharing, directory: PathAccess): PathAccess {
  const covers = sharing.wasMovedByOthers ? 'public' : directory.covers;
  const isHidden = covers === 'public' ? (node.mode & 0o004) === 0 : isPrivate(node);
  const isLimited = covers === 'public' && directory.granted === 'edit';
  const inherited = isHidden ? 'none' : isLimited ? sharing.movedMax : directory.granted;
  // The owner of a shared directory edits whatever others put there, but gains no way through closed parents.
  const isManager = sharing.grants !== undefined && node.uid === user.uid && canModify(directory);
  const own = (sharing.grants ?? [])
    .filter((grant) => isGrantee(user, grant))
    .reduce<GrantLevel | 'none'>((best, { level }) => stronger(best, level), isManager ? 'edit' : 'none');
  const granted = stronger(inherited, own);
  const wasEditor = node.uid !== user.uid && sharing.former?.includes(user.uid) === true;
  const heir = granted === 'edit' ? undefined : heirAt(user, node, wasEditor ? node.uid : directory.heir);
  if (own === 'none') return { reach: directory.reach, granted, covers, heir };
  return { reach: stronger(directory.reach, own), granted, covers: 'shared', heir };
}

/** Another user's directory that the modes let a former editor write is open to them, as it is to anyone else. */
function heirAt(user: User, node: OwnedNode, heir: number | undefined): number | undefined {
  if (heir === undefined || node.kind !== 'directory' || node.uid === user.uid) return heir;
  return permits(user, inheritedBy(heir, user, node), 'wx') ? undefined : heir;
}

/** The node as if the user did not own it, neither directly nor by the user's own group. */
function inheritedBy<Node extends OwnedNode>(heir: number | undefined, user: User, node: Node): Node {
  if (heir === undefined) return node;
  return { ...node, uid: node.uid === user.uid ? heir : node.uid, gid: node.gid === user.gid ? nobody.uid : node.gid };
}

/** No grant covers a private node. */
export function isPrivate({ mode }: Pick<OwnedNode, 'mode'>): boolean {
  return (mode & 0o077) === 0;
}

/** The access to the entries of a directory, given the access to the directory itself. */
export function accessInside(user: User, directory: OwnedNode, access: PathAccess): PathAccess {
  return permits(user, inheritedBy(access.heir, user, directory), 'x') ? access : { ...access, reach: access.granted };
}

/** A grant does not override the mode of the user's own nodes, so that they can protect a file from themselves. */
export function withGrant<Node extends OwnedNode>(user: User, node: Node, { reach, granted, heir }: PathAccess): Node {
  if (heir !== undefined) {
    const inherited = { ...inheritedBy(heir, user, node), mode: node.mode & ~0o222 };
    return granted === 'none' ? inherited : { ...inherited, grant: 'view-only' };
  }
  if (granted === 'none') return node;
  if (reach === 'view') return { ...node, grant: 'view-only' };
  return node.uid === user.uid ? node : { ...node, grant: granted };
}

/** A former editor, or a user who gets in only by a `view` grant, changes nothing, whatever the modes and owners are. */
export function canModify({ reach, heir }: PathAccess): boolean {
  return heir === undefined && (reach === 'modes' || reach === 'edit');
}

export function isGrantee(user: User, { to, id }: Pick<Grant, 'to' | 'id'>): boolean {
  return to === 'user' ? id === user.uid : user.groups.includes(id);
}

/** For a file with several names. */
export function strongerAccess(left: PathAccess, right: PathAccess): PathAccess {
  const [reach, granted] = [stronger(left.reach, right.reach), stronger(left.granted, right.granted)];
  return { ...left, reach, granted, heir: left.heir ?? right.heir };
}

function stronger<Level extends Reach>(left: Level, right: Level): Level {
  return reaches.indexOf(left) >= reaches.indexOf(right) ? left : right;
}

export function owns(user: User, node: Pick<OwnedNode, 'uid'>): boolean {
  return user.uid === 0 || node.uid === user.uid;
}

/** In a directory with the sticky bit, only the owner of a node or of the directory may unlink or rename the node. */
export function passesSticky(user: User, directory: OwnedNode, node: OwnedNode): boolean {
  return (directory.mode & stickyBit) === 0 || owns(user, directory) || owns(user, node) || node.grant === 'edit';
}

/**
 * The rules of chmod(2), chown(2) and utimensat(2). A user with write permission may also set the time to the current
 * time, and clear a file's set-id bits as a write does. An editor may set any time, as sync programs do.
 */
export function mayChange(user: User, node: OwnedNode, change: AttributeChange, nowMs: number): boolean {
  if (user.uid === 0) return true;
  const { mode, uid = node.uid, gid = node.gid, mtimeMs = nowMs } = change;
  if (uid !== node.uid) return false;
  if (owns(user, node)) return gid === node.gid || user.groups.includes(gid);
  const isTimeAllowed = node.grant === 'edit' || Math.abs(mtimeMs - nowMs) <= limits.touchSkewMsMax;
  const keepsMode =
    mode === undefined || (node.kind === 'file' && mode !== node.mode && mode === withoutSetIds(node.mode));
  return change.uid === undefined && change.gid === undefined && keepsMode && isTimeAllowed && permits(user, node, 'w');
}

/**
 * Like Linux with `fs.protected_hardlinks`: a user cannot pin another user's file without read and write access to it.
 * A grant does not suffice, because the new name would outlast it.
 */
export function mayLink(user: User, { grant: _grant, ...node }: OwnedNode): boolean {
  return (
    owns(user, node) || (node.kind === 'file' && node.mode === withoutSetIds(node.mode) && permits(user, node, 'rw'))
  );
}

/**
 * The mode after a change by a user who may not keep the set-id bits. Without group execute permission, a file's
 * set-gid bit has another meaning and is kept.
 */
export function withoutSetIds(mode: number): number {
  return mode & ~setUidBit & ((mode & groupExecuteBit) === 0 ? ~0 : ~setGidBit);
}

/** Clears the set-gid bit unless the user is root or a member of the group. */
export function permittedMode(user: User, mode: number, gid: number): number {
  return user.uid === 0 || user.groups.includes(gid) ? mode : mode & ~setGidBit;
}

/** Clears the bits of `mode` that would grant other users more than `before` does. */
export function withoutWidening(mode: number, before: number): number {
  return (mode & (before | stickyBit | 0o700)) | (before & stickyBit);
}

/** Whether the change could grant rights to other users. */
export function widensAccess(before: OwnedNode, after: Pick<OwnedNode, 'mode' | 'uid' | 'gid'>): boolean {
  return (
    after.uid !== before.uid || after.gid !== before.gid || after.mode !== withoutWidening(after.mode, before.mode)
  );
}

/**
 * Like Linux with `fs.protected_symlinks`, which applies to root too: in a directory such as /tmp, anyone could have
 * planted the link.
 */
export function mayFollow(
  uid: number,
  { directory, link }: { readonly directory: OwnedNode; readonly link: OwnedNode },
): boolean {
  const isPublic = (directory.mode & (stickyBit | 0o002)) === (stickyBit | 0o002);
  return !isPublic || link.uid === uid || link.uid === directory.uid;
}

/**
 * The mode of a node created without an explicit mode: it inherits the group permissions of a group-writable set-gid
 * directory.
 */
export function inheritedMode(node: Pick<OwnedNode, 'kind' | 'mode'>, directoryMode: number): number {
  const isShared = (directoryMode & (setGidBit | 0o020)) === (setGidBit | 0o020);
  return isShared ? node.mode | (directoryMode & (node.kind === 'directory' ? 0o070 : 0o060)) : node.mode;
}

/** Whether the actor is root with an unrestricted key. */
export function isUnrestrictedRoot({ uid, scopes, link }: Actor): boolean {
  return uid === 0 && scopes.length === 0 && link === undefined;
}

export function isAdmin(actor: Actor): boolean {
  return actor.isAdmin === true || isUnrestrictedRoot(actor);
}

export function isOperator(actor: Actor): boolean {
  return (
    isAdmin(actor) || (actor.groups.includes(operators.gid) && actor.scopes.length === 0 && actor.link === undefined)
  );
}
