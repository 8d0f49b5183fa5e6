// Finds the leased trees that a read or a change of a path enters. Every path into a tree passes through its root,
// whatever symbolic links and `..` it contains. The only exception is a node with several hard links. Runs on a draft
// in apply, and on a pinned state in queries.

import type { Ino } from '../../../../base/ids.ts';
import type { Follow, SingleOperation } from '../../../../model/operation.ts';
import { Refusal } from '../context.ts';
import { namesOf } from '../namespace/names.ts';
import { inodeTable, standingTable } from '../records/records-names.ts';
import { type Found, inoOf, resolve } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';

export interface PathLookup {
  readonly path: string;
  readonly follow: Follow;
  /** `tree` includes everything below the node. */
  readonly extent: 'itself' | 'tree';
}

/** `everywhere`: any tree may be affected. `inos` are inode numbers. */
export type Footprint = 'everywhere' | { readonly looks: readonly PathLookup[] } | { readonly inos: readonly Ino[] };

type LeaseRoots = ReadonlySet<Ino>;

export function treesReached(rows: Rows, footprint: Footprint, roots: LeaseRoots): LeaseRoots {
  if (footprint === 'everywhere') return roots;
  if ('inos' in footprint) return new Set(footprint.inos.flatMap((ino) => treesContaining(rows, ino, roots)));
  return new Set(footprint.looks.flatMap((lookup) => treesOnPath(rows, lookup, roots)));
}

/** An operation that neither refers to a node by path nor changes one reaches no tree. */
export function treesChanged(rows: Rows, operation: SingleOperation, roots: LeaseRoots): LeaseRoots {
  const reached = treesReached(rows, footprintOf(rows, operation), roots);
  // A restored tree may contain directories that were leased when it was removed.
  return operation.kind === 'attach' ? new Set([...reached, ...treesBelow(rows, operation.ino, roots)]) : reached;
}

export function footprintOf(rows: Rows, operation: SingleOperation): Footprint {
  switch (operation.kind) {
    case 'make-directory':
      return singlePath(operation, operation.parents === 'make' ? 'final-symlink' : 'never');
    case 'publish':
      return singlePath(operation, 'final-symlink');
    case 'symlink':
      return singlePath(operation, 'never');
    case 'remove':
      return singlePath(operation, 'never', operation.what === 'tree' ? 'tree' : 'itself');
    case 'attach':
      return singlePath(operation, 'never', 'tree');
    case 'set-attributes':
    case 'set-extended':
      return singlePath(operation, operation.follow);
    case 'set-policy':
    case 'set-quota':
    case 'set-retention':
      return singlePath(operation, 'final-symlink', 'tree');
    case 'rename':
      return pathPair(operation, 'never', 'tree');
    case 'link':
      return pathPair(operation, 'never', 'itself');
    case 'copy': {
      const source = lookUp(rows, { path: operation.from, follow: operation.follow ?? 'never' });
      const isLink = source?.kind === 'entry' && source.dirent.kind === 'symlink';
      return pathPair(operation, isLink ? 'never' : 'final-symlink', 'itself');
    }
    case 'take-back':
    case 'make-snapshot':
      return 'everywhere';
    default:
      return { looks: [] };
  }
}

interface FollowOption {
  readonly follow?: Follow;
}

function singlePath(
  { path, follow }: FollowOption & { readonly path: string },
  defaultFollow: Follow,
  extent: PathLookup['extent'] = 'itself',
): Footprint {
  return { looks: [{ path, follow: follow ?? defaultFollow, extent }] };
}

/** `defaultFollow` applies to the second path. By default the first path is not followed. */
function pathPair(
  { from, to, follow }: FollowOption & { readonly from: string; readonly to: string },
  defaultFollow: Follow,
  extent: PathLookup['extent'],
): Footprint {
  return {
    looks: [
      { path: from, follow: follow ?? 'never', extent },
      { path: to, follow: follow ?? defaultFollow, extent },
    ],
  };
}

function treesOnPath(rows: Rows, lookup: PathLookup, roots: LeaseRoots): readonly Ino[] {
  const reached: Ino[] = [];
  const found = lookUp(rows, lookup, (ino) => {
    if (roots.has(ino)) reached.push(ino);
  });
  if (found === undefined || found.kind === 'vacant') return reached;
  const ino = inoOf(found);
  if (lookup.extent === 'tree') reached.push(...treesBelow(rows, ino, roots));
  if (found.kind === 'entry' && rows.get(inodeTable, ino)?.links !== 1)
    reached.push(...treesContaining(rows, ino, roots));
  return reached;
}

/** Resolves a path. Returns undefined if that fails, and leaves it to the operation or query to report why. */
export function lookUp(
  rows: Rows,
  { path, follow }: Pick<PathLookup, 'path' | 'follow'>,
  visit?: (ino: Ino) => void,
): Found | undefined {
  try {
    return resolve(rows, path, follow, visit);
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

/**
 * The lease roots at or below the node. Their ancestor chains overlap, so each directory is visited only once, however
 * deep the roots are.
 */
export function treesBelow(rows: Rows, ino: Ino, roots: LeaseRoots): readonly Ino[] {
  // Nothing is below a file.
  if (rows.get(standingTable, ino)?.tally === undefined) return [];
  const cache = new Map<Ino, boolean>([[ino, true]]);
  return [...roots].filter((root) => {
    const visited: Ino[] = [];
    let isBelow = false;
    for (const current of selfAndAncestors(rows, root)) {
      const cached = cache.get(current);
      isBelow = cached ?? false;
      if (cached !== undefined) break;
      visited.push(current);
    }
    for (const current of visited) cache.set(current, isBelow);
    return isBelow;
  });
}

/** The leased trees that contain any name of the node. */
function treesContaining(rows: Rows, ino: Ino, roots: LeaseRoots): readonly Ino[] {
  if (rows.get(standingTable, ino) === undefined) return [];
  const starts = [ino, ...namesOf(rows, ino).map(({ parent }) => parent)];
  return starts.flatMap((current) => [...selfAndAncestors(rows, current)].filter((each) => roots.has(each)));
}

/** Yields the node and its ancestors, as far as they exist: a leased directory may have been removed or purged. */
export function* selfAndAncestors(rows: Rows, ino: Ino): Generator<Ino, void, undefined> {
  for (let current: number = ino; current !== 0; ) {
    const location = rows.get(standingTable, current as Ino);
    if (location === undefined) return;
    yield current as Ino;
    current = location.parent;
  }
}
