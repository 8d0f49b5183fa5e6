// Creates nodes in the known tree: directories, symbolic links, and files that `write-nodes` publishes for the first
// time.

import { limits } from '../../../base/limits.ts';
import { encodeUtf8 } from '../../../base/utf8.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { setGidBit } from '../../core/set-ids.ts';
import { type Done, elsewhere, isSpot, type Of, type Performed, placeOf, touch, type Turn } from './judge.ts';
import { type KnownNode, type KnownTree, refused, type Spot, type Unknown } from './known-tree.ts';

export interface NewNode {
  readonly operation: GroupedOperation;
  readonly info: Omit<NodeInfo, 'ino' | 'version' | 'links' | 'ctimeMs' | 'mtimeMs'> &
    Partial<Pick<NodeInfo, 'mtimeMs'>>;
}

export function makeDirectory(tree: KnownTree, operation: Of<'make-directory'>, turn: Turn): Performed {
  if (operation.parents === 'make') return elsewhere;
  const spot = placeOf(tree, operation.path);
  if (!isSpot(spot)) return spot;
  if (spot.node !== undefined) return refused('exists', operation.path);
  const mode = operation.mode | (spot.directory.info.mode & setGidBit);
  return makeNode(
    tree,
    spot,
    { operation, info: { kind: 'directory', bytes: 0, mode, ...ownerIn(tree, spot.directory) } },
    turn,
  );
}

export function makeSymlink(tree: KnownTree, operation: Of<'symlink'>, turn: Turn): Performed {
  const { path, target } = operation;
  const bytes = encodeUtf8(target).length;
  if (bytes > limits.pathBytesMax) return refused('path-too-long', path);
  const spot = placeOf(tree, path);
  if (!isSpot(spot)) return spot;
  if (spot.node !== undefined) return refused('exists', path);
  const info = { kind: 'symlink', bytes, target, mode: 0o777, ...ownerIn(tree, spot.directory) } as const;
  return makeNode(tree, spot, { operation, info }, turn);
}

export function makeNode(tree: KnownTree, spot: Spot, { operation, info }: NewNode, turn: Turn): Done | Unknown {
  const { ino, version, wallMs, number } = turn;
  if (ino === undefined) return { unknown: 'number' };
  const node = tree.make({ ino, version, links: 1, ctimeMs: wallMs, mtimeMs: wallMs, ...info }, 'complete');
  node.changed = number;
  tree.put(spot.directory, spot.name, node, number);
  const change = { operation, node, what: 'creates', spots: [spot], times: touch([spot.directory], turn) } as const;
  return { outcome: { ok: true, index: version, ino, version }, change };
}

/** A node created in a set-gid directory inherits the directory's group. */
export function ownerIn({ user }: KnownTree, { info }: KnownNode): Pick<NodeInfo, 'uid' | 'gid'> {
  return { uid: user?.uid ?? 0, gid: (info.mode & setGidBit) === 0 ? (user?.gid ?? 0) : info.gid };
}
