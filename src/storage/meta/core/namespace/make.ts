// Makes nodes: directories, symbolic links, and whatever `publish` and `copy` need made. One place writes dirent, inode, standing and sums of a new node.

import type { Ino, LogIndex } from '../../../../base/ids.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { inheritedMode } from '../../../../model/permission.ts';
import { s3Attributes, toAttribute } from '../../../../model/s3.ts';
import { withHomeOwner } from '../accounts/homes.ts';
import { takeIno } from '../allocate.ts';
import { attributesOf, mustMode } from './attributes.ts';
import { type Context, refusal } from '../context.ts';
import { type InodeDraft, insertInode, mustInode, putDirent } from '../history/history.ts';
import { checkName, checkTarget } from './path.ts';
import { standingTable } from '../records/records-names.ts';
import { resolve, resolveThrough, type Vacant } from './resolve.ts';
import { afterSetAttribute } from '../s3/system-attributes.ts';
import { checkDepth, growTree } from './tree.ts';
import { asCreatedBy } from '../access/batch-user.ts';

/** Permission bits of directories made on the way (`mkdir -p`). */
const parentMode = 0o755;

export function makeDirectory(context: Context, operation: Extract<Operation, { kind: 'make-directory' }>): Outcome {
  const mode = mustMode(operation.mode);
  const found = operation.parents === 'make' ? resolveThrough(context.draft, operation.path, operation) : resolve(context.draft, operation.path, operation.follow ?? 'never');
  if (found.kind === 'vacant') {
    if (operation.parents === 'must-exist' && found.rest.length > 0) throw refusal('not-found', { path: operation.path });
    // The link itself is there, whatever it points to (mkdir(2): EEXIST).
    if (found.via === 'link') throw refusal('exists', { path: operation.path });
    const at = makeParents(context, found, operation.path);
    const inode = operation.implied ? { ...directory(context, mode), extended: [toAttribute(s3Attributes.implied, '')] } : directory(context, mode);
    const ino = createNode(context, at, { path: operation.path, inode, content: 'fresh', inherit: operation.inherit });
    if (operation.implied) afterSetAttribute(context, ino, s3Attributes.implied);
    return made(context, ino);
  }
  const ino = found.kind === 'root' ? undefined : found.dirent;
  if (operation.parents === 'must-exist' || (ino !== undefined && ino.kind !== 'directory')) throw refusal('exists', { path: operation.path });
  return { ok: true, index: context.index };
}

export function makeSymlink(context: Context, operation: Extract<Operation, { kind: 'symlink' }>): Outcome {
  checkTarget(operation.target, operation.path);
  const found = resolve(context.draft, operation.path, operation.follow ?? 'never');
  if (found.kind !== 'vacant') throw refusal('exists', { path: operation.path });
  if (found.rest.length > 0) throw refusal('not-found', { path: operation.path });
  const inode = {
    kind: 'symlink', target: operation.target, mode: 0o777, uid: 0, gid: 0, mtimeMs: context.wallMs, ctimeMs: context.wallMs, links: 1,
  } as const;
  return made(context, createNode(context, found, { path: operation.path, inode, content: 'fresh' }));
}

export interface NodePlace {
  readonly parent: Ino;
  readonly name: string;
}

/** Makes the directories that lead to the last name of a vacant path, if it is more than one name away. */
export function makeParents(context: Context, vacant: Vacant, path: string): NodePlace {
  if (vacant.rest.length > 0 && (vacant.via === 'link' || vacant.rest.some((name) => name === '' || name === '.' || name === '..'))) throw refusal('not-found', { path });
  const levels = vacant.rest.length;
  if (levels === 0) return { parent: vacant.parent, name: vacant.name };
  checkDepth(context.draft, vacant.parent, { levels, path });
  let place: NodePlace = { parent: vacant.parent, name: vacant.name };
  vacant.rest.forEach((name, i) => {
    // Each holds the ones made after it: known now, so the sums above change once and not once a level.
    const below = levels - 1 - i;
    const ino = placeNode(context, place, { path, inode: directory(context, parentMode), content: 'fresh', inherit: 'group', children: below > 0 ? 1 : 0, inodes: below });
    place = { parent: ino, name };
  });
  growTree(context, vacant.parent, { children: 1, bytes: 0, inodes: levels });
  return place;
}

export interface NewNode {
  /** For messages. */
  readonly path: string;
  readonly inode: InodeDraft;
  readonly content: 'fresh' | 'shared';
  /** `own`: whoever makes it names its group, or it is an exact copy. Otherwise a directory with the set-gid bit gives it its own. */
  readonly group?: 'own';
  /** `group`: the creator gave no mode, so a group-writable set-gid directory passes its group's rights on. */
  readonly inherit?: 'group' | undefined;
}

export function createNode(context: Context, place: NodePlace, node: NewNode): Ino {
  const { path, inode } = node;
  checkDepth(context.draft, place.parent, { levels: 1, path });
  const ino = placeNode(context, place, { ...node, children: 0, inodes: 0 });
  growTree(context, place.parent, { children: 1, bytes: inode.kind === 'file' ? inode.bytes : 0, inodes: 1, node: ino });
  return ino;
}

/** The node's own rows; the sums of the directories above are the caller's. */
function placeNode(context: Context, { parent, name }: NodePlace, node: NewNode & { readonly children: number; readonly inodes: number }): Ino {
  const { path, content, children, inodes } = node;
  checkName(name, path);
  const { draft } = context;
  const own = withHomeOwner(context, parent, asCreatedBy(context.actor, node.inode, node.group === 'own' ? 'named' : 'own'));
  const grouped = node.group === 'own' ? own : withGroupOf(context, parent, own);
  const inode = node.inherit === undefined ? grouped : withInheritedMode(context, parent, grouped);
  const ino = takeIno(context);
  putDirent(context, { parent, name }, { ino, kind: inode.kind });
  insertInode(context, ino, inode, content);
  const tally = inode.kind === 'directory' ? { children, mtimeMs: inode.mtimeMs, treeBytes: 0, treeInodes: inodes, changed: context.index, namesSince: 0 as LogIndex } : undefined;
  draft.insert(standingTable, ino, tally === undefined ? { parent, name } : { parent, name, tally });
  return ino;
}

const setGidBit = 0o2000;

/** What is made in a directory with the set-gid bit gets its group, and a directory the bit as well (mkdir(2), open(2)). */
function withGroupOf(context: Context, parent: Ino, inode: InodeDraft): InodeDraft {
  if (context.level < 2) return inode;
  const { mode, gid } = mustInode(context, parent);
  if ((mode & setGidBit) === 0) return inode;
  return inode.kind === 'directory' ? { ...inode, gid, mode: inode.mode | setGidBit } : { ...inode, gid };
}

function withInheritedMode(context: Context, parent: Ino, inode: InodeDraft): InodeDraft {
  const directory = mustInode(context, parent);
  const mode = context.level < 5 || inode.gid !== directory.gid ? inode.mode : inheritedMode(inode, directory.mode);
  return mode === inode.mode ? inode : { ...inode, mode };
}

function directory(context: Context, mode: number): InodeDraft {
  return { kind: 'directory', ...attributesOf({ mode }, { mode, uid: 0, gid: 0, mtimeMs: context.wallMs }), ctimeMs: context.wallMs, links: 1 };
}

export function made(context: Context, ino: Ino): Outcome {
  return { ok: true, index: context.index, ino, version: context.index };
}
