// What must be in a directory, as a value: a change makes another tree, and the one before stays what it was. So a tree is also what a read
// as of then, a snapshot or an undo must give.

import type { TreeQuota } from '../../src/model/tree-quota.ts';

/** Names that lead to one and the same object are names of one file. */
export interface TreeFile {
  readonly body: Uint8Array;
}

export type TreeNode = TreeFile | 'directory';

export interface Tree {
  /** Another object for another directory, also where it has the same name. */
  readonly top: object;
  /** By paths below the directory, `a/b`. */
  readonly nodes: ReadonlyMap<string, TreeNode>;
  readonly quota?: TreeQuota;
}

export function emptyTree(): Tree {
  return { top: {}, nodes: new Map() };
}

/** The file has the body under all of its names. Its directory is made where it is missing. */
export function withBody(tree: Tree, path: string, body: Uint8Array): Tree {
  const old = tree.nodes.get(path);
  const file = { body };
  const nodes = [...tree.nodes].map(([name, node]) => [name, node === old ? file : node] as const);
  return { ...tree, nodes: new Map([...nodes, ...above(path), [path, file]]) };
}

export function without(tree: Tree, path: string): Tree {
  return { ...tree, nodes: new Map([...tree.nodes].filter(([name]) => !isWithin(name, path))) };
}

/** Whatever `source` has at `path` is at `to` as well, in place of what was there; an empty path is all of it. */
export function withNodes(tree: Tree, { source, path, to, as }: { readonly source: Tree; readonly path: string; readonly to: string; readonly as: 'the-same' | 'copies' }): Tree {
  // One copy of each file, so its names remain hard links.
  const copies = new Map([...source.nodes.values()].map((node) => [node, node === 'directory' || as === 'the-same' ? node : { ...node }]));
  const added = [...source.nodes].filter(([name]) => isWithin(name, path))
    .map(([name, node]) => [to + name.slice(path.length), copies.get(node) ?? node] as const);
  return { ...tree, nodes: new Map([...without(tree, to).nodes, ...above(to), ...added]) };
}

/** Whether the tree may not become `next`: it would hold more than it may, and more than before. */
export function isOverQuota(next: Tree, before: Tree): boolean {
  if (next.top !== before.top || next.quota === undefined) return false;
  const { bytes = Infinity, inodes = Infinity } = next.quota;
  const [after, then] = [weigh(next), weigh(before)];
  return (after.bytes > bytes && after.bytes > then.bytes) || (after.inodes > inodes && after.inodes > then.inodes);
}

/** Every name counts like a file of its own. */
export function weigh({ nodes }: Tree): Required<TreeQuota> {
  return { bytes: [...nodes.values()].reduce((sum, node) => sum + bytesOf(node), 0), inodes: nodes.size };
}

export function bytesOf(node: TreeNode): number {
  return node === 'directory' ? 0 : node.body.length;
}

/** Whether the directory of the path is there. */
export function isPlaced({ nodes }: Tree, path: string): boolean {
  return above(path).every(([directory]) => nodes.get(directory) === 'directory');
}

function isWithin(name: string, path: string): boolean {
  return path === '' || name === path || name.startsWith(`${path}/`);
}

/** Directories on the way to a path. */
function above(path: string): readonly (readonly [string, 'directory'])[] {
  return path.split('/').slice(0, -1).map((_, at, names) => [names.slice(0, at + 1).join('/'), 'directory']);
}
