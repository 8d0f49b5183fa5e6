// Resolves a link's path, and checks that it still leads to the target that the link was created for (docs/security.md,
// "Links"). A link to a file is bound to the file's directory and name, so that it survives an editor's save-by-rename.

import { joinPath } from '../../../../base/fs-path.ts';
import type { Ino, LogIndex } from '../../../../base/ids.ts';
import { rootUser, type Scope } from '../../../../model/access.ts';
import type { Share } from '../../../../model/share.ts';
import { changeTable } from '../records/records-change.ts';
import { type Dirent, direntTable } from '../records/records-names.ts';
import { type Found, rootIno } from '../namespace/resolve.ts';
import type { Rows, Table } from '../records/tables.ts';
import { lookUp } from '../leases/tree-footprint.ts';
import { identityOf, lastPathOf } from './directory-identity.ts';
import type { LinkRow, LinkTarget } from './records.ts';

/** The fields of a link's row that identify its target. A signed link has no user. */
export type BoundLink = Pick<LinkRow, 'share' | 'made' | 'target'> & { readonly user?: string };

export const emptyScope: Scope = { ino: 0 as Ino, rights: [] };

/** The scope that the path currently resolves to, regardless of the link's original target. */
export function scopeAtPath(rows: Rows, share: Share): Scope {
  const rights = share.kind === 'read' ? (['read', 'list'] as const) : (['write'] as const);
  const found = lookUpShare(rows, share);
  if (found === undefined) return emptyScope;
  if (found.kind === 'root') return { ino: rootIno, rights };
  if (found.kind === 'entry' && found.dirent.kind === 'directory' && share.kind !== 'write')
    return { ino: found.dirent.ino, rights };
  return {
    ino: found.parent,
    name: found.name,
    rights: found.kind === 'entry' || found.rest.length === 0 ? rights : [],
  };
}

/** Undefined if the path does not lead into an existing directory. */
export function targetOf(rows: Rows, share: Share): LinkTarget | undefined {
  return targetOfScope(rows, scopeAtPath(rows, share));
}

/** Returns undefined if the path no longer leads to the link's original target. */
export function boundScope(rows: Rows, link: BoundLink): Scope | undefined {
  const scope = scopeAtPath(rows, link.share);
  if (link.target === undefined) return wasRedirected(rows, link) ? undefined : scope;
  const target = targetOfScope(rows, scope);
  return target?.folder === link.target.folder && target.path === link.target.path ? scope : undefined;
}

/**
 * For a link created below format level 5, which has no target: whether a symbolic link has appeared on its path since, or another user has renamed a
 * directory onto that path.
 */
export function wasRedirected(rows: Rows, { share, made, user }: BoundLink): boolean {
  let isRedirected = false;
  const get = <K, V>(table: Table<K, V>, name: K): V | undefined => {
    const row = rows.get(table, name);
    if (row !== undefined && table.number === direntTable.number)
      isRedirected ||= redirects(rows, row as unknown as Dirent, { made, user });
    return row;
  };
  lookUpShare({ get }, share);
  return isRedirected;
}

export function lookUpShare(rows: Rows, { kind, path }: Share): Found | undefined {
  return lookUp(rows, { path, follow: kind === 'write' ? 'never' : 'final-symlink' });
}

function redirects(
  rows: Rows,
  { kind, since }: Dirent,
  { made, user }: { readonly made: LogIndex; readonly user: string | undefined },
): boolean {
  if (since.index <= made || kind === 'file') return false;
  if (kind === 'symlink') return true;
  const change = rows.get(changeTable, since);
  return user !== undefined && change?.what === 'rename' && change.user !== user && change.user !== rootUser.name;
}

function targetOfScope(rows: Rows, { ino, name, rights }: Scope): LinkTarget | undefined {
  const path = rights.length === 0 ? undefined : lastPathOf(rows, ino);
  if (path === undefined) return undefined;
  return { folder: identityOf(rows, ino), path: name === undefined ? path : joinPath(path, name) };
}
