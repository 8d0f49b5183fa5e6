// Finds the current path of an inode for one user. Inode numbers can be guessed, so it must never return a name that
// the user could not also find by listing directories.

import { joinPath } from '../../../base/fs-path.ts';
import type { Ino } from '../../../base/ids.ts';
import { lookUp } from '../core/leases/tree-footprint.ts';
import { namesOf } from '../core/namespace/names.ts';
import { rootIno } from '../core/namespace/resolve.ts';
import { standingTable } from '../core/records/records-names.ts';
import type { PinnedView } from '../pinned-view.ts';
import { pathOf } from '../query-names.ts';
import type { ReadFilter } from './read-filter.ts';

/** Of several hard links, one below `near` is preferred. The names in `near` are known to the user already. */
export function visiblePathOf(
  view: PinnedView,
  filter: ReadFilter | undefined,
  { ino, near }: { readonly ino: Ino; readonly near: string },
): string | undefined {
  if (ino === rootIno) return '/';
  if (view.get(standingTable, ino) === undefined) return undefined;
  const paths = namesOf(view, ino).flatMap(({ parent, name }) => {
    const directory = pathOf(view, parent);
    return directory === undefined ? [] : [joinPath(directory, name)];
  });
  const isVisible = (path: string): boolean => filter === undefined || isListed(view, filter, { path, near });
  return paths.find((path) => path.startsWith(`${near}/`) && isVisible(path)) ?? paths.find(isVisible);
}

function isListed(
  view: PinnedView,
  filter: ReadFilter,
  { path, near }: { readonly path: string; readonly near: string },
): boolean {
  for (let at = path; !`${near}/`.startsWith(`${at}/`); at = at.slice(0, at.lastIndexOf('/'))) {
    if (filter.canSeePath(at)) continue;
    const found = lookUp(view, { path: at, follow: 'none' });
    if (found?.kind !== 'entry' || filter.permissions.grants?.passagesOf(found.parent)?.has(found.name) !== true)
      return false;
  }
  return true;
}
