// What each operation makes of a tree, or why it is refused: the rules of a POSIX file system, said in the simplest way that is right.

import { isWithin } from '../../src/shell/core/remote-path.ts';
import { type FileTree, type ModelDirectory, type ModelNode, mustFind, newDirectory, newFile, type NodeId, nodeOf, Refused, spotOf, top, withCopy, withName, withNew, withNode } from './file-tree.ts';

export type Change = (tree: FileTree) => FileTree;

/** A transaction: all or nothing, and quotas see only its result. */
export function together(changes: readonly Change[]): Change {
  return (tree) => changes.reduce((next, change) => change(next), tree);
}

/** A missing file is made; one that is there keeps everything but its bytes, under all of its names. */
export function write(path: string, body: (old: Uint8Array) => Uint8Array, more: { readonly mode?: number } = {}): Change {
  return (tree) => {
    const spot = spotOf(tree, path);
    if (spot.id === undefined) return withNew(tree, spot, { ...newFile(body(new Uint8Array())), ...more });
    const node = nodeOf(tree, spot.id);
    if (node.kind === 'directory') throw new Refused('is-a-directory');
    return withNode(tree, spot.id, { ...node, ...more, body: body(node.body) });
  };
}

export function makeDirectory(path: string, mode: number): Change {
  return (tree) => {
    const spot = spotOf(tree, path);
    if (spot.id !== undefined) throw new Refused('exists');
    return withNew(tree, spot, newDirectory(mode));
  };
}

/** Those above it too, as far as they are missing. */
export function makeDirectories(path: string, mode: number): Change {
  return (tree) => {
    const names = path.split('/').slice(1);
    return names.reduce((made, _, at) => {
      const each = `/${names.slice(0, at + 1).join('/')}`;
      const { id } = spotOf(made, each);
      if (id === undefined) return makeDirectory(each, at === names.length - 1 ? mode : 0o755)(made);
      if (nodeOf(made, id).kind === 'file') throw new Refused(at === names.length - 1 ? 'exists' : 'not-a-directory');
      return made;
    }, tree);
  };
}

export function link(from: string, to: string, replace: 'allowed' | 'never'): Change {
  return (tree) => {
    const id = mustFind(tree, from);
    if (nodeOf(tree, id).kind === 'directory') throw new Refused('is-a-directory');
    const spot = spotOf(tree, to);
    if (spot.id === top || (spot.id !== undefined && replace === 'never')) throw new Refused('exists');
    if (spot.id === id) throw new Refused('same-file');
    if (spot.id !== undefined && nodeOf(tree, spot.id).kind === 'directory') throw new Refused('is-a-directory');
    return withName(tree, spot, id);
  };
}

export function move(from: string, to: string): Change {
  return (tree) => {
    const source = spotOf(tree, from);
    const id = mustFind(tree, from);
    if (id === top) throw new Refused('busy');
    const target = spotOf(tree, to);
    if (target.id === top) throw new Refused('busy');
    if (target.id === id) return tree;
    const node = nodeOf(tree, id);
    if (isWithin(from, to)) throw new Refused('into-itself');
    const there = target.id === undefined ? undefined : nodeOf(tree, target.id);
    if (there !== undefined && node.kind !== there.kind) throw new Refused(there.kind === 'directory' ? 'is-a-directory' : 'not-a-directory');
    if (there?.kind === 'directory' && there.names.size > 0) throw new Refused('not-empty');
    return withName(withName(tree, source, undefined), target, id);
  };
}

export function remove(path: string, what: 'file' | 'empty-directory' | 'tree'): Change {
  return (tree) => {
    const id = mustFind(tree, path);
    if (id === top) throw new Refused('busy');
    const node = nodeOf(tree, id);
    if (what === 'file' && node.kind === 'directory') throw new Refused('is-a-directory');
    if (what === 'empty-directory' && node.kind === 'file') throw new Refused('not-a-directory');
    if (what === 'empty-directory' && node.kind === 'directory' && node.names.size > 0) throw new Refused('not-empty');
    return withName(tree, spotOf(tree, path), undefined);
  };
}

export function describe(path: string, change: (node: ModelNode) => ModelNode): Change {
  return (tree) => {
    const id = mustFind(tree, path);
    return withNode(tree, id, change(nodeOf(tree, id)));
  };
}

export function setQuota(path: string, quota: ModelDirectory['quota']): Change {
  return describe(path, (node) => {
    if (node.kind === 'file') throw new Refused('not-a-directory');
    const { quota: _old, ...rest } = node;
    return quota === undefined ? rest : { ...rest, quota };
  });
}

/** What was removed, or is a copy, gets a place; what is there goes whole. */
export function attach(id: NodeId, path: string, replace: 'allowed' | 'never'): Change {
  return (tree) => {
    const spot = spotOf(tree, path);
    if (spot.id === top) throw new Refused('busy');
    if (spot.id !== undefined && replace === 'never') throw new Refused('exists');
    return withName(tree, spot, id);
  };
}

export function attachCopy(source: { readonly tree: FileTree; readonly path: string }, path: string, replace: 'allowed' | 'never'): Change {
  return (tree) => {
    const [next, id] = withCopy(tree, { tree: source.tree, id: mustFind(source.tree, source.path) });
    return attach(id, path, replace)(next);
  };
}

/** Over a file it replaces bytes and extended attributes, under all of its names. */
export function copyFile(from: string, to: string): Change {
  return (tree) => {
    const id = mustFind(tree, from);
    const node = nodeOf(tree, id);
    if (node.kind === 'directory') throw new Refused('is-a-directory');
    const spot = spotOf(tree, to);
    if (spot.id === undefined) return withNew(tree, spot, node);
    const there = nodeOf(tree, spot.id);
    if (there.kind === 'directory') throw new Refused('is-a-directory');
    if (spot.id === id) throw new Refused('same-file');
    return withNode(tree, spot.id, { ...there, body: node.body, extended: node.extended });
  };
}
