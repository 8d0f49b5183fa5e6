// Finds the leased trees that a read or a change of a path enters. Every path into a tree passes through its top,
// whatever symbolic links and `..` it contains. The only exception is a node with several hard links. Runs on a draft
// in apply, and on a pinned state in queries.

import type { Ino } from '../../../../base/ids.ts';
import type { Follow, SingleOperation } from '../../../../model/operation.ts';
import { Refusal } from '../context.ts';
import { namesOf } from '../namespace/names.ts';
import { inodeTable, standingTable } from '../records/records-names.ts';
import { type Found, inoOf, resolve } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';

export interface Look {
  readonly path: string;
  readonly follow: Follow;
  /** `tree` includes everything below the node. */
  readonly extent: 'itself' | 'tree';
}

/** `everywhere`: any tree may be affected. `inos` are inode numbers. */
export type Reach = 'everywhere' | { readonly looks: readonly Look[] } | { readonly inos: readonly Ino[] };

type Tops = ReadonlySet<Ino>;

export function treesReached(rows: Rows, reach: Reach, tops: Tops): Tops {
  if (reach === 'everywhere') return tops;
  if ('inos' in reach) return new Set(reach.inos.flatMap((ino) => treesAround(rows, ino, tops)));
  return new Set(reach.looks.flatMap((look) => treesOnTheWay(rows, look, tops)));
}

/** An operation that neither refers to a node by path nor changes one reaches no tree. */
export function treesChanged(rows: Rows, operation: SingleOperation, tops: Tops): Tops {
  const reached = treesReached(rows, reachOf(rows, operation), tops);
  // A restored tree may contain directories that were leased when it was removed.
  return operation.kind === 'attach' ? new Set([...reached, ...treesBelow(rows, operation.ino, tops)]) : reached;
}

export function reachOf(rows: Rows, operation: SingleOperation): Reach {
  switch (operation.kind) {
    case 'make-directory':
      return at(operation, operation.parents === 'make' ? 'final-symlink' : 'never');
    case 'publish':
      return at(operation, 'final-symlink');
    case 'symlink':
      return at(operation, 'never');
    case 'remove':
      return at(operation, 'never', operation.what === 'tree' ? 'tree' : 'itself');
    case 'attach':
      return at(operation, 'never', 'tree');
    case 'set-attributes':
    case 'set-extended':
      return at(operation, operation.follow);
    case 'set-policy':
    case 'set-quota':
    case 'set-retention':
      return at(operation, 'final-symlink', 'tree');
    case 'rename':
      return fromTo(operation, 'never', 'tree');
    case 'link':
      return fromTo(operation, 'never', 'itself');
    case 'copy': {
      const source = lookUp(rows, { path: operation.from, follow: operation.follow ?? 'never' });
      const isLink = source?.kind === 'entry' && source.dirent.kind === 'symlink';
      return fromTo(operation, isLink ? 'never' : 'final-symlink', 'itself');
    }
    case 'take-back':
    case 'make-snapshot':
      return 'everywhere';
    default:
      return { looks: [] };
  }
}

interface Following {
  readonly follow?: Follow;
}

function at(
  { path, follow }: Following & { readonly path: string },
  usual: Follow,
  extent: Look['extent'] = 'itself',
): Reach {
  return { looks: [{ path, follow: follow ?? usual, extent }] };
}

/** `usual` applies to the second path. By default the first path is not followed. */
function fromTo(
  { from, to, follow }: Following & { readonly from: string; readonly to: string },
  usual: Follow,
  extent: Look['extent'],
): Reach {
  return {
    looks: [
      { path: from, follow: follow ?? 'never', extent },
      { path: to, follow: follow ?? usual, extent },
    ],
  };
}

function treesOnTheWay(rows: Rows, look: Look, tops: Tops): readonly Ino[] {
  const reached: Ino[] = [];
  const found = lookUp(rows, look, (ino) => {
    if (tops.has(ino)) reached.push(ino);
  });
  if (found === undefined || found.kind === 'vacant') return reached;
  const ino = inoOf(found);
  if (look.extent === 'tree') reached.push(...treesBelow(rows, ino, tops));
  if (found.kind === 'entry' && rows.get(inodeTable, ino)?.links !== 1) reached.push(...treesAround(rows, ino, tops));
  return reached;
}

/** Resolves a path. Returns undefined if that fails, and leaves it to the operation or query to report why. */
export function lookUp(
  rows: Rows,
  { path, follow }: Pick<Look, 'path' | 'follow'>,
  passing?: (ino: Ino) => void,
): Found | undefined {
  try {
    return resolve(rows, path, follow, passing);
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

/**
 * The leased tops at or below the node. Their ancestor chains overlap, so each directory is visited only once, however
 * deep the tops are.
 */
export function treesBelow(rows: Rows, ino: Ino, tops: Tops): readonly Ino[] {
  // Nothing is below a file.
  if (rows.get(standingTable, ino)?.tally === undefined) return [];
  const known = new Map<Ino, boolean>([[ino, true]]);
  return [...tops].filter((top) => {
    const way: Ino[] = [];
    let isBelow = false;
    for (const place of above(rows, top)) {
      const answer = known.get(place);
      isBelow = answer ?? false;
      if (answer !== undefined) break;
      way.push(place);
    }
    for (const place of way) known.set(place, isBelow);
    return isBelow;
  });
}

/** The leased trees that contain any name of the node. */
function treesAround(rows: Rows, ino: Ino, tops: Tops): readonly Ino[] {
  if (rows.get(standingTable, ino) === undefined) return [];
  const places = [ino, ...namesOf(rows, ino).map(({ parent }) => parent)];
  return places.flatMap((place) => [...above(rows, place)].filter((each) => tops.has(each)));
}

/** Yields the node and its ancestors, as far as they exist: a leased directory may have been removed or purged. */
export function* above(rows: Rows, ino: Ino): Generator<Ino, void, undefined> {
  for (let place: number = ino; place !== 0; ) {
    const standing = rows.get(standingTable, place as Ino);
    if (standing === undefined) return;
    yield place as Ino;
    place = standing.parent;
  }
}
