// From a path to what stands there, following links as POSIX.1-2017 4.13 (Pathname Resolution) says, `..` of link targets included.
// Reads only; runs on a draft in apply and on a pinned state in queries.

import { assert, mustExist, unreachable } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Follow } from '../../../../model/operation.ts';
import { mayFollow, type OwnedNode } from '../../../../model/permission.ts';
import { refusal } from '../context.ts';
import { parsePath } from './path.ts';
import { direntTable, type Dirent, inodeTable, standingTable, type SymlinkInode } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';

export const rootIno = 1 as Ino;

export interface FoundEntry {
  readonly kind: 'entry';
  readonly parent: Ino;
  readonly name: string;
  readonly dirent: Dirent;
}

/** Nothing has this name in `parent`. `rest`: names that would follow below it; `via`: whether the name is the user's or a link's. */
export interface Vacant {
  readonly kind: 'vacant';
  readonly parent: Ino;
  readonly name: string;
  readonly rest: readonly string[];
  readonly via: 'path' | 'link';
}

export type Found = { readonly kind: 'root' } | FoundEntry | Vacant;

/** Throws `not-a-directory`, `too-many-links`, `symlink-in-path`, `permission-denied` (see `mustFollow`), and what the form of the path throws. A missing name is `vacant`, wherever it is. `passing` hears of every node on the way. */
export function resolve(rows: Rows, path: string, follow: Follow, passing?: (ino: Ino) => void): Found {
  const pending = parsePath(path).reverse();
  passing?.(rootIno);
  let current = rootIno;
  let hops = 0;
  /** Names still pending that came from the last link; the rest is the user's own. */
  let linked = 0;
  for (;;) {
    const name = pending.pop();
    if (name === undefined) return foundDirectory(rows, current);
    const via = linked > 0 ? 'link' : 'path';
    linked = Math.max(0, linked - 1);
    if (name === '' || name === '.') continue;
    if (name === '..') {
      current = parentOf(rows, current);
      continue;
    }
    const dirent = rows.get(direntTable, { parent: current, name });
    if (dirent === undefined) return { kind: 'vacant', parent: current, name, rest: pending.slice().reverse(), via };
    passing?.(dirent.ino);
    const last = pending.length === 0;
    if (last && (dirent.kind !== 'symlink' || follow !== 'final-symlink')) return { kind: 'entry', parent: current, name, dirent };
    switch (dirent.kind) {
      case 'directory':
        current = dirent.ino;
        break;
      case 'file': throw refusal('not-a-directory', { path });
      case 'symlink': {
        if (follow === 'none') throw refusal('symlink-in-path', { path });
        hops += 1;
        if (hops > limits.symlinkHopsMax) throw refusal('too-many-links', { path });
        const link = symlinkOf(rows, dirent.ino);
        mustFollow(rows, { directory: mustExist(rows.get(inodeTable, current), 'a directory has an inode'), link, path });
        const { target } = link;
        const names = target.split('/');
        linked += names.length;
        pending.push(...names.reverse());
        if (target.startsWith('/')) current = rootIno;
        break;
      }
      default: return unreachable(dirent.kind);
    }
  }
}

/** Throws `permission-denied` for another user's symbolic link in a sticky directory that everyone may write. */
export function mustFollow({ follower }: Rows, step: { readonly directory: OwnedNode; readonly link: OwnedNode; readonly path: string }): void {
  if (follower === undefined || mayFollow(follower, step)) return;
  throw refusal('permission-denied', { path: step.path, hint: "The path contains another user's symbolic link in a world-writable sticky directory. Such links are not followed." });
}

/** For what is about a file or directory: a link as the last name is followed, or refused where no link may be. */
export function resolveThrough(rows: Rows, path: string, { follow = 'final-symlink' }: { readonly follow?: Follow }): Found {
  const found = resolve(rows, path, follow);
  if (follow === 'none' && found.kind === 'entry' && found.dirent.kind === 'symlink') throw refusal('symlink-in-path', { path });
  return found;
}

/** As `resolveThrough`; throws `not-found` when nothing is there. */
export function mustResolveThrough(rows: Rows, path: string, how: { readonly follow?: Follow }): FoundEntry | { readonly kind: 'root' } {
  return mustBeThere(resolveThrough(rows, path, how), path);
}

/** What exists at the path; throws `not-found` otherwise. */
export function mustResolve(rows: Rows, path: string, follow: Follow): FoundEntry | { readonly kind: 'root' } {
  return mustBeThere(resolve(rows, path, follow), path);
}

function mustBeThere(found: Found, path: string): FoundEntry | { readonly kind: 'root' } {
  if (found.kind === 'vacant') throw refusal('not-found', { path });
  return found;
}

export function inoOf(found: FoundEntry | { readonly kind: 'root' }): Ino {
  return found.kind === 'root' ? rootIno : found.dirent.ino;
}

/** The directory above; the root is above itself. */
export function parentOf(rows: Rows, directory: Ino): Ino {
  const standing = mustExist(rows.get(standingTable, directory), 'every inode has a standing');
  return standing.parent === 0 ? rootIno : standing.parent as Ino;
}

function foundDirectory(rows: Rows, ino: Ino): Found {
  if (ino === rootIno) return { kind: 'root' };
  const standing = mustExist(rows.get(standingTable, ino), 'every inode has a standing');
  const parent = standing.parent as Ino;
  const dirent = mustExist(rows.get(direntTable, { parent, name: standing.name }), 'a standing names its directory entry');
  return { kind: 'entry', parent, name: standing.name, dirent };
}

function symlinkOf(rows: Rows, ino: Ino): SymlinkInode {
  const inode = mustExist(rows.get(inodeTable, ino), 'a directory entry names an inode');
  assert(inode.kind === 'symlink', 'a directory entry and its inode are of one kind');
  return inode;
}
