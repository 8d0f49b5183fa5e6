// Patterns matched against a tree, remote or local, through one small view of it. Directories are listed only where a
// pattern stands, links are not followed by `**`, and the number of names found is bounded.

import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { matchesSegment, parseGlob, prefixOf, type Glob, type GlobSegment } from '../core/glob.ts';

interface GlobEntry {
  readonly name: string;
  readonly isDirectory: boolean;
  /** What the listing says of it; only the remote tree has it. */
  readonly node?: NodeInfo;
}

export interface GlobMatch {
  readonly path: string;
  readonly node?: NodeInfo;
}

/** A tree as patterns see it. Paths are as the user would have typed them, relative ones included; '' is the current directory. */
export interface GlobTree {
  /** At least the entries whose names begin so. */
  list(directory: string, prefix: string): AsyncIterable<GlobEntry>;
  /** What is at the path, links followed. */
  kind(path: string): Promise<'directory' | 'other' | 'missing'>;
}

/** What matches, in order of the code units of the names; nothing is an empty list. */
export async function expandGlob(pattern: string, tree: GlobTree, signal: AbortSignal): Promise<GlobMatch[]> {
  const glob = parseGlob(pattern);
  const found = new Map<string, GlobMatch>();
  for await (const match of walk(glob, tree, signal)) {
    found.set(match.path, match);
    if (found.size > limits.globMatchesMax) throw new OffshoreError('bad-request', {}, { message: 'Argument list too long' });
  }
  return [...found.values()].sort((left, right) => (left.path < right.path ? -1 : left.path > right.path ? 1 : 0));
}

interface Position extends GlobMatch {
  readonly next: number;
}

/** Depth first with a stack of our own: a deep tree must not exhaust the call stack. */
async function* walk(glob: Glob, tree: GlobTree, signal: AbortSignal): AsyncGenerator<GlobMatch> {
  const stack: Position[] = [{ path: glob.root, next: 0 }];
  for (let position = stack.pop(); position !== undefined; position = stack.pop()) {
    signal.throwIfAborted();
    const segment = glob.segments[position.next];
    if (segment === undefined) {
      yield* toMatch(position, glob, tree);
      continue;
    }
    const isLast = position.next === glob.segments.length - 1;
    for await (const following of step(segment, position, { tree, isLast })) {
      if (following.next < glob.segments.length) stack.push(following);
      // Told at once: the bound on matches then holds inside one huge directory too.
      else yield* toMatch(following, glob, tree);
    }
  }
}

async function* toMatch(position: Position, glob: Glob, tree: GlobTree): AsyncGenerator<GlobMatch> {
  if (position.path === '') return;
  if (glob.only === 'anything') yield position;
  else if ((await tree.kind(position.path)) === 'directory') yield { path: `${position.path}/` };
}

async function* step(
  segment: GlobSegment, position: Position, context: { readonly tree: GlobTree; readonly isLast: boolean },
): AsyncGenerator<Position> {
  const { tree, isLast } = context;
  const next = position.next + 1;
  if (segment.kind === 'literal') {
    const path = join(position.path, segment.name);
    const isNeeded = position.next > 0;
    // What comes before the first pattern is not looked at: listing it will tell.
    if (!isNeeded && !isLast) yield { path, next };
    else if ((await tree.kind(path)) !== 'missing') yield { path, next };
    return;
  }
  if (segment.kind === 'deep' && !isLast) yield { path: position.path, next };
  for await (const entry of listOrNothing(tree, position.path, prefixOf(segment))) {
    if (segment.kind === 'pattern') {
      if (matchesSegment(segment, entry.name) && (isLast || entry.isDirectory || (await tree.kind(join(position.path, entry.name))) === 'directory')) {
        yield { path: join(position.path, entry.name), next, ...(entry.node === undefined ? {} : { node: entry.node }) };
      }
    } else if (!entry.name.startsWith('.')) {
      const path = join(position.path, entry.name);
      if (isLast) yield { path, next };
      if (entry.isDirectory) yield { path, next: position.next };
    }
  }
}

/** A name that is no directory, or is gone, matches nothing. Everything else that goes wrong is told. */
async function* listOrNothing(tree: GlobTree, path: string, prefix: string): AsyncGenerator<GlobEntry> {
  try {
    yield* tree.list(path, prefix);
  } catch (error) {
    if (!isOffshoreError(error, 'not-found') && !isOffshoreError(error, 'not-a-directory') && !isOffshoreError(error, 'permission-denied') && !isOffshoreError(error, 'invalid-name')) throw error;
  }
}

function join(directory: string, name: string): string {
  return directory === '' || directory.endsWith('/') ? `${directory}${name}` : `${directory}/${name}`;
}
