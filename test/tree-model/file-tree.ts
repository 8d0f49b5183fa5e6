// A file system in memory, as a value: a change makes another one, so that a tree also says what a read as of then, a snapshot or an undo must give.
// Names lead to numbered nodes, as on a disk, and several names may lead to one file. Nodes that were removed stay, because they can come back.

import { mustExist } from '../../src/base/assert.ts';
import type { ErrorCodeName } from '../../src/base/error-codes.ts';
import { joinPath } from '../../src/base/fs-path.ts';
import type { TreeQuota } from '../../src/model/tree-quota.ts';

export type NodeId = number;

interface Head {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Values as the client gives them, in base64. */
  readonly extended: ReadonlyMap<string, string>;
}

export type ModelFile = Head & { readonly kind: 'file'; readonly body: Uint8Array };
export type ModelDirectory = Head & { readonly kind: 'directory'; readonly names: ReadonlyMap<string, NodeId>; readonly quota?: TreeQuota };
export type ModelNode = ModelFile | ModelDirectory;
export type FileTree = ReadonlyMap<NodeId, ModelNode>;

export class Refused extends Error {
  readonly code: ErrorCodeName;

  constructor(code: ErrorCodeName) {
    super(code);
    this.code = code;
  }
}

export const top: NodeId = 0;
const plainHead: Omit<Head, 'mode'> = { uid: 0, gid: 0, extended: new Map() };

export function emptyTree(): FileTree {
  return new Map([[top, newDirectory(0o755)]]);
}

export function newDirectory(mode: number): ModelDirectory {
  return { kind: 'directory', mode, ...plainHead, names: new Map() };
}

export function newFile(body: Uint8Array): ModelFile {
  return { kind: 'file', mode: 0o644, ...plainHead, body };
}

export function nodeOf(tree: FileTree, id: NodeId): ModelNode {
  return mustExist(tree.get(id), 'a name leads to a node');
}

/** Every path and where it leads, parents first. */
export function pathsOf(tree: FileTree, from = { path: '/', id: top }): ReadonlyMap<string, NodeId> {
  const node = nodeOf(tree, from.id);
  const below = node.kind === 'file' ? [] : [...node.names].flatMap(([name, id]) => [...pathsOf(tree, { path: joinPath(from.path, name), id })]);
  return new Map([[from.path, from.id], ...below]);
}

/** A name in a directory, and what it leads to. The top is in none. */
export interface Spot {
  readonly directory: NodeId;
  readonly name: string;
  readonly id: NodeId | undefined;
}

export function spotOf(tree: FileTree, path: string): Spot {
  let spot: Spot = { directory: top, name: '', id: top };
  for (const name of path.split('/').filter((each) => each !== '')) {
    if (spot.id === undefined) throw new Refused('not-found');
    const above = nodeOf(tree, spot.id);
    if (above.kind === 'file') throw new Refused('not-a-directory');
    spot = { directory: spot.id, name, id: above.names.get(name) };
  }
  return spot;
}

export function mustFind(tree: FileTree, path: string): NodeId {
  const { id } = spotOf(tree, path);
  if (id === undefined) throw new Refused('not-found');
  return id;
}

/** Whether somebody is at a path. */
export function isTaken(tree: FileTree, path: string): boolean {
  return pathsOf(tree).has(path);
}

export function withNode(tree: FileTree, id: NodeId, node: ModelNode): FileTree {
  return new Map([...tree, [id, node]]);
}

/** The name leads there now; undefined: nowhere. */
export function withName(tree: FileTree, { directory, name }: Omit<Spot, 'id'>, id: NodeId | undefined): FileTree {
  const above = nodeOf(tree, directory);
  if (above.kind === 'file') throw new Refused('not-a-directory');
  const names = new Map(above.names);
  if (id === undefined) names.delete(name);
  else names.set(name, id);
  return withNode(tree, directory, { ...above, names });
}

/** Numbers are never given twice. */
export function withNew(tree: FileTree, spot: Omit<Spot, 'id'>, node: ModelNode): FileTree {
  return withName(withNode(tree, tree.size, node), spot, tree.size);
}

/** Hard links within the source remain hard links in the copy. */
export function withCopy(tree: FileTree, source: { readonly tree: FileTree; readonly id: NodeId }, copies = new Map<NodeId, NodeId>()): readonly [FileTree, NodeId] {
  const earlier = copies.get(source.id);
  if (earlier !== undefined) return [tree, earlier];
  const node = nodeOf(source.tree, source.id);
  const id = tree.size;
  copies.set(source.id, id);
  let next = withNode(tree, id, node);
  if (node.kind === 'file') return [next, id];
  const names = new Map<string, NodeId>();
  for (const [name, child] of node.names) {
    const [more, copy] = withCopy(next, { tree: source.tree, id: child }, copies);
    names.set(name, copy);
    next = more;
  }
  return [withNode(next, id, { ...node, names }), id];
}

/** A tree may hold more than its quota, but not grow then. Every name counts like a file of its own. */
export function isOverQuota(next: FileTree, before: FileTree): boolean {
  const paths = new Set(pathsOf(next).values());
  return [...new Set(pathsOf(before).values())].filter((id) => paths.has(id)).some((id) => {
    const node = nodeOf(next, id);
    if (node.kind === 'file' || node.quota === undefined) return false;
    const [after, then] = [weigh(next, id), weigh(before, id)];
    const { bytes = Infinity, inodes = Infinity } = node.quota;
    return (after.bytes > bytes && after.bytes > then.bytes) || (after.inodes > inodes && after.inodes > then.inodes);
  });
}

/** What is below a directory. */
export function weigh(tree: FileTree, id: NodeId): Required<TreeQuota> {
  const below = [...pathsOf(tree, { path: '/', id }).values()].slice(1).map((each) => nodeOf(tree, each));
  return { bytes: below.reduce((sum, node) => sum + (node.kind === 'file' ? node.body.length : 0), 0), inodes: below.length };
}
