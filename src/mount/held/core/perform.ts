// Validates namespace operations as the trackers would, and applies them to the known tree.

import { limits } from '../../../base/limits.ts';
import type { Operation } from '../../../model/operation.ts';
import {
  type Change,
  elsewhere,
  isSpot,
  namesIn,
  type Of,
  type Performed,
  placeOf,
  type TakenSpot,
  thereAt,
  touch,
  type Turn,
  unexpected,
} from './judge.ts';
import {
  isShared,
  type KnownNode,
  type KnownTree,
  type Refused,
  refused,
  type Spot,
  type Unknown,
} from './known-tree.ts';
import { makeDirectory, makeSymlink } from './make-nodes.ts';
import { type HeldContent, publish, setAttributes, setExtended } from './write-nodes.ts';
import { isPlainlyAllowed } from './plainly-allowed.ts';

export function perform(tree: KnownTree, operation: Operation, turn: Turn, content?: HeldContent): Performed {
  // A mount never sends operations that follow symbolic links.
  if ('follow' in operation && operation.follow !== 'never') return elsewhere;
  if (tree.user !== undefined && !isPlainlyAllowed(tree, operation, tree.user)) return elsewhere;
  switch (operation.kind) {
    case 'make-directory':
      return makeDirectory(tree, operation, turn);
    case 'symlink':
      return makeSymlink(tree, operation, turn);
    case 'publish':
      return content === undefined ? elsewhere : publish(tree, operation, turn, content);
    case 'remove':
      return remove(tree, operation, turn);
    case 'rename':
      return rename(tree, operation, turn);
    case 'link':
      return link(tree, operation, turn);
    case 'set-attributes':
      return setAttributes(tree, operation, turn);
    case 'set-extended':
      return setExtended(tree, operation, turn);
    default:
      return elsewhere;
  }
}

function remove(tree: KnownTree, { path, what, expect }: Of<'remove'>, turn: Turn): Performed {
  if (what === 'tree') return elsewhere;
  const spot = thereAt(tree, path);
  if (!isSpot(spot)) return spot;
  const { node } = spot;
  const refusal = unexpected(expect, node, path);
  if (refusal !== undefined) return refusal;
  const { kind } = node.info;
  if (what === 'file' && kind === 'directory') return refused('is-a-directory', path);
  if (what === 'empty-directory' && kind !== 'directory') return refused('not-a-directory', path);
  const names = what === 'file' ? 'none' : namesIn(node, path, spot);
  if (names !== 'none') return names === 'some' ? refused('not-empty', path) : names;
  lose(tree, spot, turn);
  const change = { operation: { kind: 'remove', path, what }, ...moved(node, [spot], turn) } as const;
  return { outcome: { ok: true, index: turn.version, ino: node.ino, removed: 1 }, change };
}

function rename(tree: KnownTree, { from, to, replace, expect }: Of<'rename'>, turn: Turn): Performed {
  const source = thereAt(tree, from);
  if (!isSpot(source)) return source;
  const { node } = source;
  const target = placeOf(tree, to);
  const refusal = unexpected(expect, node, from) ?? (isSpot(target) ? undefined : target);
  if (refusal !== undefined || !isSpot(target)) return refusal ?? elsewhere;
  const outcome = { ok: true, index: turn.version, ino: node.ino } as const;
  if (target.node === node) return { outcome };
  const why = whyNotTo({ source, target, from, to }, replace);
  if (why !== undefined) return why;
  if (replace === 'exchange') {
    tree.swap(source, target, turn.number);
  } else {
    if (target.node !== undefined) lose(tree, target, turn);
    tree.put(target.directory, target.name, node, turn.number);
    tree.put(source.directory, source.name, undefined, turn.number);
  }
  if (node.info.kind === 'directory' || target.node?.info.kind === 'directory') tree.moved();
  return {
    outcome,
    change: { operation: { kind: 'rename', from, to, replace }, ...moved(node, [source, target], turn) },
  };
}

/** Checks in the same order as the trackers, so that the same mistake gets the same error. */
function whyNotTo(
  {
    source,
    target,
    from,
    to,
  }: { readonly source: TakenSpot; readonly target: Spot; readonly from: string; readonly to: string },
  replace: Of<'rename'>['replace'],
): Refused | Unknown | undefined {
  const isInside = to.startsWith(`${from}/`) && source.node.info.kind === 'directory';
  const { node } = target;
  if (replace === 'exchange') {
    if (node === undefined) return refused('not-found', to);
    return isInside || (from.startsWith(`${to}/`) && node.info.kind === 'directory')
      ? refused('into-itself', to)
      : undefined;
  }
  if (node !== undefined && replace === 'never') return refused('exists', to);
  if (isInside) return refused('into-itself', to);
  if (node === undefined) return undefined;
  if (source.node.info.kind !== 'directory')
    return node.info.kind === 'directory' ? refused('is-a-directory', to) : undefined;
  if (node.info.kind !== 'directory') return refused('not-a-directory', to);
  const names = namesIn(node, to, target);
  if (names === 'none') return undefined;
  return names === 'some' ? refused('not-empty', to) : names;
}

function link(tree: KnownTree, { from, to, replace }: Of<'link'>, turn: Turn): Performed {
  const source = thereAt(tree, from);
  if (!isSpot(source)) return source;
  const { node } = source;
  if (node.info.kind === 'directory') return refused('is-a-directory', from);
  const target = placeOf(tree, to);
  if (!isSpot(target)) return target;
  if (target.node !== undefined) return replace === 'never' ? refused('exists', to) : elsewhere;
  if (isShared(node)) return elsewhere;
  if (node.info.links >= limits.namesMax) return refused('names-full', from);
  node.info = { ...node.info, links: node.info.links + 1 };
  tree.put(target.directory, target.name, node, turn.number);
  const change = { operation: { kind: 'link', from, to, replace }, ...moved(node, [target], turn) } as const;
  return { outcome: { ok: true, index: turn.version, ino: node.ino }, change };
}

/** Unlinks a name. The node may have other names. */
function lose(tree: KnownTree, { directory, name, node }: Spot, { number }: Turn): void {
  if (node !== undefined) node.info = { ...node.info, links: node.info.links - 1 };
  tree.put(directory, name, undefined, number);
}

function moved(node: KnownNode, spots: readonly Spot[], turn: Turn): Omit<Change, 'operation'> {
  node.changed = turn.number;
  return {
    node,
    what: 'names',
    spots,
    times: touch(
      spots.map(({ directory }) => directory),
      turn,
    ),
  };
}
