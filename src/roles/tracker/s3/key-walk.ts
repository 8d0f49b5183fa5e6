// Walks a tree in S3 key order, which compares whole keys bytewise: the directory `a` sorts as `a/`, after `a-b` and
// `a.txt`. Keys are binary strings here, one character per byte. The walk holds one page of each directory on the
// current path, and the directories still to be visited.

import { mustExist } from '../../../base/assert.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { hasAttribute, reserved, reservedPrefix, s3Attributes } from '../../../model/s3.ts';
import { isKeyDirectory } from '../../../s3/core/keys.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { readUtf8, u64 } from '../../../storage/meta/core/records/key.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import { bodyAfter, bodyBehind, type PinnedView } from '../../../storage/meta/pinned-view.ts';

export interface KeyWalkPlan {
  readonly view: PinnedView;
  /** `older`: the tree of older versions, where each key is the directory that contains its versions. */
  readonly tree: 'objects' | 'older';
  readonly prefix: string;
  /** The smallest key that is still wanted. The reader may raise it while it walks. */
  readonly cursor: { from: string };
  /** If true, a directory below the prefix that is known to contain a key is reported as one step. */
  readonly foldsDirectories: boolean;
  /** An estimate of how many entries of the prefix's own directory the reader will consume. */
  readonly sizeHint?: number;
  readonly mayList: (directory: NodeInfo) => boolean;
}

/** `folded`: keys with this prefix exist. `passed`: the walk has reached this position without finding a key. */
export type KeyWalkStep =
  | { readonly kind: 'key'; readonly key: string; readonly node: NodeInfo }
  | { readonly kind: 'folded'; readonly key: string }
  | { readonly kind: 'passed'; readonly key: string };

interface PendingDirectory {
  /** Ends with a slash. */
  readonly key: string;
  readonly ino: Ino;
}

/**
 * The walk must read from the store: await `done` before the next step. Async generators would allocate promises for
 * every key.
 */
export interface KeyWalkPause {
  readonly kind: 'pause';
  readonly done: Promise<unknown>;
}

/** The steps of one directory, and the walks of the directories in it. */
type Walk = Generator<KeyWalkStep | KeyWalkPause | { readonly kind: 'descend'; readonly walk: Walk }, void, undefined>;

/**
 * Keeps its own stack: with nested generators, every step would pass through each level above it. The iterator returns
 * undefined at the end.
 */
export function walkKeys(plan: KeyWalkPlan, root: Ino): () => KeyWalkStep | KeyWalkPause | undefined {
  const stack = [walkDirectory(plan, root, '')];
  return () => {
    for (let walk = stack.at(-1); walk !== undefined; walk = stack.at(-1)) {
      const next = walk.next();
      if (next.done === true) stack.pop();
      else if (next.value.kind === 'descend') stack.push(next.value.walk);
      else return next.value;
    }
    return undefined;
  };
}

function* awaited<Value>(promise: Promise<Value>): Generator<KeyWalkPause, Value, undefined> {
  const results: Value[] = [];
  const done = promise.then((value) => results.push(value));
  // A listing of versions runs two walks. When one fails, the other is never awaited.
  done.catch(() => undefined);
  yield { kind: 'pause', done };
  return mustExist(results[0], 'a pause is awaited');
}

/** `base`: the prefix of the keys in this directory. */
function* walkDirectory(plan: KeyWalkPlan, directory: Ino, base: string): Walk {
  const { view, prefix, cursor } = plan;
  const rowPrefix = u64(directory);
  const rest = (): string => (cursor.from.startsWith(base) ? cursor.from.slice(base.length) : '');
  const pending = pendingAt(view, directory, { base, rest: rest() });
  let from = rowPrefix;
  const ownPrefix = prefix.startsWith(base) ? prefix.slice(base.length) : undefined;
  const end = bodyAfter(rowPrefix + (ownPrefix ?? ''));
  // Names contain no slash, so above the prefix's directory the walk only needs to descend.
  const isAbove = ownPrefix?.includes('/') === true;
  const firstSize = ownPrefix === undefined ? 16 : (plan.sizeHint ?? 16);
  for (
    let size = firstSize;
    !isAbove && !isPast(cursor.from, base);
    size = Math.min(4 * size, limits.listPageDefault)
  ) {
    if (from < rowPrefix + rest()) from = rowPrefix + rest();
    const page =
      end !== undefined && from >= end
        ? []
        : yield* awaited(view.scan(direntTable, { from, ...(end === undefined ? {} : { to: end }) }, size));
    for (const { body, row } of page) {
      const name = body.slice(rowPrefix.length);
      const key = base + name;
      while (pending[0] !== undefined && pending[0].key < key)
        yield* walkSubdirectory(plan, pending.shift() as PendingDirectory);
      if (isPast(cursor.from, base)) return;
      const isHidden = name.startsWith(reservedPrefix) || key.length > limits.s3KeyBytesMax;
      if (!isHidden && row.kind === 'directory')
        pending.splice(insertionIndex(pending, `${key}/`), 0, { key: `${key}/`, ino: row.ino });
      if (key < cursor.from) continue;
      const ino = isHidden ? undefined : objectAt(plan, row);
      yield ino === undefined ? { kind: 'passed', key } : { kind: 'key', key, node: describe(view, ino) };
    }
    const last = page.at(-1);
    if (last === undefined || page.length < size) break;
    from = bodyBehind(last.body);
  }
  for (const each of pending) yield* walkSubdirectory(plan, each);
}

function* walkSubdirectory(plan: KeyWalkPlan, { key, ino }: PendingDirectory): Walk {
  const { view, tree, prefix, cursor } = plan;
  if (
    isPast(cursor.from, key) ||
    !(key.startsWith(prefix) || prefix.startsWith(key)) ||
    key.length > limits.s3KeyBytesMax
  )
    return;
  const node = describe(view, ino);
  const isInRange = key >= cursor.from;
  if (isInRange)
    yield tree === 'objects' && isKeyDirectory(node) ? { kind: 'key', key, node } : { kind: 'passed', key };
  if (
    isInRange &&
    plan.foldsDirectories &&
    key.length > prefix.length &&
    !isPast(cursor.from, key) &&
    isKnownToHaveKeys(plan, node)
  )
    yield { kind: 'folded', key };
  if (node.children !== 0 && plan.mayList(node)) yield { kind: 'descend', walk: walkDirectory(plan, ino, key) };
}

/** A directory with bytes contains a file, and so a key. A directory that S3 wrote as an object is a key itself. */
function isKnownToHaveKeys({ view, tree }: KeyWalkPlan, directory: NodeInfo): boolean {
  const selfEntry = view.get(direntTable, { parent: directory.ino, name: reserved.self });
  const self = selfEntry === undefined ? undefined : describe(view, selfEntry.ino);
  return (
    (directory.treeBytes ?? 0) > (self?.treeBytes ?? self?.bytes ?? 0) ||
    (tree === 'objects' && hasAttribute(directory, s3Attributes.object))
  );
}

function objectAt(
  { view, tree }: KeyWalkPlan,
  entry: { readonly ino: Ino; readonly kind: NodeInfo['kind'] },
): Ino | undefined {
  if (entry.kind !== 'directory') return tree === 'objects' && entry.kind === 'file' ? entry.ino : undefined;
  const self = view.get(direntTable, { parent: entry.ino, name: reserved.self });
  return self?.kind === (tree === 'objects' ? 'file' : 'directory') ? self.ino : undefined;
}

/**
 * The directories whose names sort before `rest` but whose keys may not: prefixes of `rest`, and the directory that
 * represents an empty segment.
 */
function pendingAt(
  view: PinnedView,
  parent: Ino,
  { base, rest }: { readonly base: string; readonly rest: string },
): PendingDirectory[] {
  const segmentEnd = rest.includes('/') ? rest.indexOf('/') : rest.length - 1;
  const pending: PendingDirectory[] = [];
  for (let length = 0; length <= Math.min(Math.max(0, segmentEnd), limits.nameBytesMax); length += 1) {
    if ((rest[length] ?? '') > '/') continue;
    const name = length === 0 ? reserved.empty : nameIn(rest, length);
    const found = name === undefined ? undefined : view.get(direntTable, { parent, name });
    const key = `${base}${rest.slice(0, length)}/`;
    if (found?.kind === 'directory') pending.splice(insertionIndex(pending, key), 0, { key, ino: found.ino });
  }
  return pending;
}

function nameIn(rest: string, length: number): string | undefined {
  try {
    return rest.startsWith(reservedPrefix) ? undefined : readUtf8(rest, 0, length);
  } catch {
    return undefined;
  }
}

function insertionIndex(pending: readonly PendingDirectory[], key: string): number {
  return pending.filter((each) => each.key < key).length;
}

/** Whether all keys that begin with `start` are before `from`. */
function isPast(from: string, start: string): boolean {
  return from > start && !from.startsWith(start);
}
