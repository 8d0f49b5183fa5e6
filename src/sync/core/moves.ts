// Finds files and directories that were renamed, by their inode numbers. This only saves transfers and keeps edits with
// their files: a move that is not found, or cannot be repeated on the other side, is a deletion and a creation.

import { baseOf, isDirectory, isUnwritten, type Item, lineOf, type Side, sides, walk } from './item.ts';
import { isAboutName, type Trees } from './trees.ts';

/** `excluded`: a directory that stays in the cluster only. */
export type Judge = (item: Item) => 'synced' | 'ignored' | 'excluded';

export interface Move {
  /** It has the base. */
  readonly item: Item;
  readonly to: Item;
  /** The side that must follow, and where it has the node now. Undefined if both sides have made the same move. */
  readonly side: Side | undefined;
  readonly from: Item;
}

export interface Moves {
  /** None of them touches the trees of another. */
  readonly ready: readonly Move[];
  /** The items that must be left alone, because they take part in a move now or later. */
  readonly held: ReadonlyMap<Item, 'source' | 'target'>;
  /** The first one that may wait forever: for another move, or for the listing of an excluded directory. */
  readonly waiting: Move | undefined;
}

export function findMoves(trees: Trees, judge: Judge, nowMs: number): Moves {
  const isPaused = (item: Item): boolean =>
    (trees.changing.get(item)?.quietAtMs ?? 0) > nowMs || (trees.failures.get(item)?.retryAtMs ?? 0) > nowMs;
  const isStale = (item: Item): boolean => sides.some((side) => trees.stale[side].has(item));
  const staysInCluster = (item: Item): boolean => {
    const failure = trees.failures.get(item);
    const isSkipped = failure !== undefined && failure.retryAtMs > nowMs && isAboutName(failure);
    return isSkipped || (item.parent !== undefined && judge(item) === 'excluded');
  };
  const ready: Move[] = [];
  const held = new Map<Item, 'source' | 'target'>();
  const [moving, aboveMoving] = [new Set<Item>(), new Set<Item>()];
  let waiting: Move | undefined;
  for (const move of candidates(trees, judge)) {
    const { item, to, side, from } = move;
    if (side === 'local' && lineOf(to).some(staysInCluster)) continue;
    const ends = [item, from, to];
    const lines = ends.flatMap(lineOf);
    for (const end of ends) held.set(end, end === to ? 'target' : (held.get(end) ?? 'source'));
    if (lines.some((each) => moving.has(each) || isPaused(each)) || ends.some((end) => aboveMoving.has(end))) continue;
    if (lines.some(isStale) || (side !== undefined && !isDirectory(to.parent?.[side]))) {
      waiting ??= move;
      continue;
    }
    ready.push(move);
    for (const end of ends) moving.add(end);
    for (const each of lines) aboveMoving.add(each);
  }
  return { ready, held, waiting };
}

/** Directories come before their contents. If the sides have moved a node to different places, the disk's is later. */
function candidates(trees: Trees, judge: Judge): readonly Move[] {
  const sources: Item[] = [];
  walk(trees.root, (item) => {
    if ((hasLeft(item, 'local') || hasLeft(item, 'remote')) && !trees.unmovable.has(item)) sources.push(item);
  });
  if (sources.length === 0) return [];
  const arrivals = { local: new Map<number, Item>(), remote: new Map<number, Item>() };
  walk(trees.root, (item) => {
    if (item.key.endsWith('\0')) return 'skip';
    for (const side of sides) {
      const node = item[side];
      if (node === undefined || node.id === baseOf(item, side)?.id) continue;
      if (item !== trees.root && judge(item) === 'ignored') return 'skip';
      arrivals[side].set(node.id, item);
    }
    return undefined;
  });
  return sources.flatMap((item) => {
    const [local, remote] = sides.map((side) => {
      const at = hasLeft(item, side) ? arrivals[side].get(baseOf(item, side)?.id ?? 0) : item;
      return at === item || (at !== undefined && isNodeOf(item, at, side)) ? at : undefined;
    });
    if (local === undefined || remote === undefined) return [];
    const to = local === item ? remote : local;
    const side = local !== to ? 'local' : remote !== to ? 'remote' : undefined;
    const from = side === 'remote' ? remote : item;
    const isFree = to.baseLocal === undefined && (side === undefined || to[side] === undefined);
    return isFree && !lineOf(to).some((each) => each === item || each === from) ? [{ item, to, side, from }] : [];
  });
}

/** A new file at an old path is an edit, because editors save by renaming. */
function hasLeft(item: Item, side: Side): boolean {
  const [node, base] = [item[side], baseOf(item, side)];
  if (base === undefined || node === base || item.parent === undefined) return false;
  return node?.kind !== base.kind || (base.kind === 'directory' && !isNodeOf(item, item, side));
}

/** Whether `at` has the node of the item's base. */
function isNodeOf({ baseLocal, baseRemote }: Item, at: Item, side: Side): boolean {
  if (side === 'local') return baseLocal !== undefined && isUnwritten(baseLocal, at.local);
  return baseRemote?.id === at.remote?.id && baseRemote?.kind === at.remote?.kind;
}
