// Everything at and below a path, parents before children and in the order of names: what is there while it is walked, not as of one moment. It can
// go on behind a node that was reached before.

import { isOffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import type { DirectoryEntry, NodeInfo, NodeKind } from '../../model/node-info.ts';
import type { ListPage } from '../../storage/meta/query-types.ts';

/** What is asked of a state. */
export interface WalkedState {
  stat(path: string, follow: 'never'): Promise<NodeInfo>;
  list(path: string, page: ListPage): Promise<{ readonly entries: readonly DirectoryEntry[]; readonly next?: string }>;
}

/** A state to ask, as it is at that moment. */
export type Ask = <T>(query: (state: WalkedState) => Promise<T>) => Promise<T>;

export interface WalkedNode {
  /** Path below the top; '' for the top itself. */
  readonly below: string;
  /** 0 for the top itself. */
  readonly depth: number;
  readonly node: NodeInfo;
}

export interface WalkRange {
  /** The last node that was reached, by its path below the top: what comes before it, and itself, is left out. */
  readonly after?: string;
  readonly maxDepth?: number;
  /** Nodes that are no directories may be left out by what their names say; then nobody reads them. */
  readonly wants?: (place: { readonly below: string; readonly name: string; readonly kind: NodeKind }) => boolean;
}

/** A directory on the way from the top to where the walk is, with the page of it that was read last. */
interface Level {
  readonly path: string;
  readonly below: string;
  readonly depth: number;
  readonly entries: Iterator<DirectoryEntry>;
  /** The name behind which the next page begins; absent when there is none. */
  readonly next: string | undefined;
  /** Names of directories on the page that are not being read yet, and pages of the next ones, which are. */
  readonly later: string[];
  readonly ahead: Map<string, Promise<Level>>;
}

export async function* walkTree(top: string, ask: Ask, { after, maxDepth = Infinity, wants }: WalkRange = {}): AsyncGenerator<WalkedNode, void, undefined> {
  const node = await ask((state) => state.stat(top, 'never'));
  if (after === undefined) yield { below: '', depth: 0, node };
  if (node.kind !== 'directory' || maxDepth < 1) return;
  const read: Read = async ({ path, below, depth }, from) => {
    const page = {
      ...(from === undefined ? {} : { after: from }), limit: limits.listPageDefault,
      ...(wants === undefined ? {} : { wants: (name: string, kind: NodeKind) => kind === 'directory' || wants({ below: belowOf(below, name), name, kind }) }),
    };
    const found = await unlessGone(ask((state) => state.list(path, page)));
    const entries = found?.entries ?? [];
    const later = entries.filter((entry) => entry.node.kind === 'directory').map(({ name }) => name);
    return { path, below, depth, entries: entries.values(), next: found?.next, later, ahead: new Map() };
  };
  const levels = await levelsTo(top, ask, read, after ?? '');
  try {
    for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
      const entry = level.entries.next();
      if (entry.done === true) {
        levels.pop();
        if (level.next !== undefined) levels.push(await read(level, level.next));
        continue;
      }
      const place = placeIn(level, entry.value.name);
      yield { below: place.below, depth: place.depth, node: entry.value.node };
      if (entry.value.node.kind === 'directory' && place.depth < maxDepth) levels.push(await enter(level, entry.value.name, read));
    }
  } finally {
    // Whoever lends the state takes it back.
    await Promise.allSettled(levels.flatMap(({ ahead }) => [...ahead.values()]));
  }
}

/** A disk answers several questions in the time of one: the next directories are read while this one is walked. */
async function enter(level: Level, name: string, read: Read): Promise<Level> {
  const { later, ahead } = level;
  while (ahead.size < limits.walkAheadMax) {
    const next = later.shift();
    if (next === undefined) break;
    const reading = read(placeIn(level, next));
    // Told to whoever gets there.
    reading.catch(() => undefined);
    ahead.set(next, reading);
  }
  const reading = ahead.get(name) ?? read(placeIn(level, name));
  ahead.delete(name);
  return reading;
}

/** The directories from the top to the node that was reached last, each to go on behind the name that leads there; and that node, if it is one. */
async function levelsTo(top: string, ask: Ask, read: Read, after: string): Promise<Level[]> {
  const levels: Level[] = [];
  let place: Place = { path: top, below: '', depth: 0 };
  for (const name of after === '' ? [] : after.split('/')) {
    levels.push(await read(place, name));
    place = placeIn(place, name);
    const { path } = place;
    if ((await unlessGone(ask((state) => state.stat(path, 'never'))))?.kind !== 'directory') return levels;
  }
  return [...levels, await read(place)];
}

type Place = Pick<Level, 'path' | 'below' | 'depth'>;
/** A page of a directory, behind a name. */
type Read = (place: Place, after?: string) => Promise<Level>;

function placeIn({ path, below, depth }: Place, name: string): Place {
  return { path: joinPath(path, name), below: belowOf(below, name), depth: depth + 1 };
}

function belowOf(below: string, name: string): string {
  return below === '' ? name : `${below}/${name}`;
}

/** Undefined when it was removed or replaced meanwhile, and when it is closed to the user. */
async function unlessGone<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'not-a-directory') || isOffshoreError(error, 'permission-denied')) return undefined;
    throw error;
  }
}
