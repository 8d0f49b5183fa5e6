// Directories and files as values: a change makes a new tree that shares what it left alone, so old states stay as they were.
// Every node carries its key, which is equal for equal trees.

import type { ContentId } from '../../../src/base/ids.ts';
import { utf8 } from '../../../src/storage/meta/core/records/key.ts';

export interface FileNode {
  readonly kind: 'file';
  readonly content: ContentId;
  readonly key: string;
}

export interface DirectoryNode {
  readonly kind: 'directory';
  /** In byte order of their names, as listings are. */
  readonly entries: readonly TreeEntry[];
  readonly key: string;
}

export type TreeNode = FileNode | DirectoryNode;

export interface TreeEntry {
  readonly name: string;
  readonly node: TreeNode;
}

/** What stands at a path. `vacant`: nothing, with so many names missing above the last one; `blocked`: a file is in the way. */
export type Place = TreeNode | { readonly kind: 'vacant'; readonly above: number } | { readonly kind: 'blocked' };

export function fileNode(content: ContentId): FileNode {
  return { kind: 'file', content, key: `=${content}/` };
}

/** No name has a slash, so a slash ends a name, a file and a directory without doubt. */
export function directoryNode(entries: readonly TreeEntry[]): DirectoryNode {
  return { kind: 'directory', entries, key: `${entries.map(({ name, node }) => `${name}/${node.key}`).join('')}/` };
}

export const emptyDirectory = directoryNode([]);

export function find(root: DirectoryNode, names: readonly string[]): Place {
  let node: TreeNode = root;
  for (const [i, name] of names.entries()) {
    if (node.kind === 'file') return { kind: 'blocked' };
    const entry: TreeEntry | undefined = node.entries.find((each) => each.name === name);
    if (entry === undefined) return { kind: 'vacant', above: names.length - 1 - i };
    node = entry.node;
  }
  return node;
}

/** The tree with this node there, or nothing there; directories missing on the way are made. The place must not be blocked, nor the root. */
export function withNode(directory: DirectoryNode, names: readonly string[], node: TreeNode | undefined): DirectoryNode {
  const [name, ...rest] = names;
  if (name === undefined) return directory;
  const old = directory.entries.find((each) => each.name === name)?.node;
  const next = rest.length === 0 ? node : withNode(old?.kind === 'directory' ? old : emptyDirectory, rest, node);
  const others = directory.entries.filter((each) => each.name !== name);
  if (next === undefined) return directoryNode(others);
  const after = others.findIndex((each) => utf8(each.name) > utf8(name));
  return directoryNode(others.toSpliced(after === -1 ? others.length : after, 0, { name, node: next }));
}
