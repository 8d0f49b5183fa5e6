// Rebinds keys that are limited to a directory to the directory's restored copy, and back when the restore is undone.
// Apply cannot list a tree, so it checks the keys instead: once per batch, and only after a batch that can restore a
// directory.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Scope } from '../../../../model/access.ts';
import { singlesOf } from '../../../../model/operation.ts';
import type { BatchCommand } from '../command.ts';
import type { Context, Steps } from '../context.ts';
import { direntTable, standingTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { topOf } from '../namespace/tree.ts';
import { selfAndAncestors, lookUp } from '../leases/tree-footprint.ts';
import { identityOf, lastPathOf } from './directory-identity.ts';
import { type ScopeDirectory, keyTable, accountsFact, userTable } from './records.ts';

export function mayRestore({ level }: Context, { operations }: BatchCommand): boolean {
  return level >= 5 && singlesOf(operations).some(({ kind }) => kind === 'attach' || kind === 'take-back');
}

export function* rebindKeys(context: Context): Steps<void> {
  const { draft } = context;
  for (const { name } of draft.get(accountsFact, 'only')?.users ?? []) {
    for (const id of draft.get(userTable, name)?.keys ?? []) rebindKey(context, id);
    yield;
  }
}

export function scopeDirectoryOf(rows: Rows, { ino }: Pick<Scope, 'ino'>): ScopeDirectory {
  return { identity: identityOf(rows, ino), path: lastPathOf(rows, ino) ?? '/', earlier: [] };
}

function rebindKey(context: Context, id: string): void {
  const { draft } = context;
  const key = draft.get(keyTable, id);
  if (key === undefined || key.scopes.every(({ ino }) => topOf(draft, ino) === rootIno)) return;
  const bound = key.scopes.map((scope, at) => {
    const folder = key.folders?.[at] ?? scopeDirectoryOf(draft, scope);
    const ino = topOf(draft, scope.ino) === rootIno ? undefined : successorOf(context, scope.ino, folder);
    if (ino === undefined) return { scope, folder };
    const earlier = [scope.ino, ...folder.earlier.filter((each) => each !== ino)].slice(0, limits.keyRestoresMax);
    return { scope: { ...scope, ino }, folder: { ...folder, earlier } };
  });
  draft.put(keyTable, id, {
    ...key,
    scopes: bound.map(({ scope }) => scope),
    folders: bound.map(({ folder }) => folder),
  });
}

/** The directory that this log entry restored in place of a removed one. */
export function successorOf(
  context: Context,
  removed: Ino,
  { identity, path, earlier }: ScopeDirectory,
): Ino | undefined {
  const { draft } = context;
  const copies = [lastPathOf(draft, removed) ?? path, path].flatMap((each) => {
    const found = lookUp(draft, { path: each, follow: 'none' });
    return found?.kind === 'entry' && identityOf(draft, found.dirent.ino) === identity ? [found.dirent.ino] : [];
  });
  return [...earlier, ...copies].find((ino) => topOf(draft, ino) === rootIno && wasJustAttached(context, ino));
}

/** Whether this log entry gave the directory, or one of its ancestors, its name. */
function wasJustAttached({ draft, index }: Context, directory: Ino): boolean {
  return [...selfAndAncestors(draft, directory)].some((ino) => {
    const { parent = 0, name = '' } = draft.get(standingTable, ino) ?? {};
    return draft.get(direntTable, { parent: parent as Ino, name })?.since.index === index;
  });
}
