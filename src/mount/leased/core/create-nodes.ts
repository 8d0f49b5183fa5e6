// Creates nodes in the tree cache: directories, symbolic links, and files that `write-nodes` publishes for the first
// time.

import { limits } from '../../../base/limits.ts';
import { encodeUtf8 } from '../../../base/utf8.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { setGidBit } from '../../core/set-ids.ts';
import {
  type AppliedLocally,
  needsTrackers,
  isDentry,
  type OperationOfKind,
  type LocalChange,
  type LocalResult,
  resolveDentry,
  touch,
  type ChangeContext,
} from './validation.ts';
import { type CachedNode, type TreeCache, refused, type Dentry, type CacheMiss } from './tree-cache.ts';

export interface NewCachedNode {
  readonly operation: GroupedOperation;
  readonly info: Omit<NodeInfo, 'ino' | 'version' | 'links' | 'ctimeMs' | 'mtimeMs'> &
    Partial<Pick<NodeInfo, 'mtimeMs'>>;
}

export function createDirectory(
  tree: TreeCache,
  operation: OperationOfKind<'make-directory'>,
  context: ChangeContext,
): LocalResult {
  if (operation.parents === 'make') return needsTrackers;
  const dentry = resolveDentry(tree, operation.path);
  if (!isDentry(dentry)) return dentry;
  if (dentry.node !== undefined) return refused('exists', operation.path);
  const mode = operation.mode | (dentry.directory.info.mode & setGidBit);
  return createNode(
    tree,
    dentry,
    { operation, info: { kind: 'directory', bytes: 0, mode, ...ownerIn(tree, dentry.directory) } },
    context,
  );
}

export function createSymlink(
  tree: TreeCache,
  operation: OperationOfKind<'symlink'>,
  context: ChangeContext,
): LocalResult {
  const { path, target } = operation;
  const bytes = encodeUtf8(target).length;
  if (bytes > limits.pathBytesMax) return refused('path-too-long', path);
  const dentry = resolveDentry(tree, path);
  if (!isDentry(dentry)) return dentry;
  if (dentry.node !== undefined) return refused('exists', path);
  const info = { kind: 'symlink', bytes, target, mode: 0o777, ...ownerIn(tree, dentry.directory) } as const;
  return createNode(tree, dentry, { operation, info }, context);
}

export function createNode(
  tree: TreeCache,
  dentry: Dentry,
  { operation, info }: NewCachedNode,
  context: ChangeContext,
): AppliedLocally | CacheMiss {
  const { ino, version, wallMs, number } = context;
  if (ino === undefined) return { unknown: 'number' };
  if (tree.budget?.reserveName({ ino, kind: info.kind, bytes: info.bytes }) === false) return needsTrackers;
  const node = tree.createNode({ ino, version, links: 1, ctimeMs: wallMs, mtimeMs: wallMs, ...info }, 'complete');
  node.changed = number;
  tree.put(dentry.directory, dentry.name, node, number);
  const change: LocalChange = {
    operation,
    node,
    what: 'creates',
    dentries: [dentry],
    times: touch([dentry.directory], context),
  };
  return { outcome: { ok: true, index: version, ino, version }, change };
}

/** A node created in a set-gid directory inherits the directory's group. */
export function ownerIn({ user }: TreeCache, { info }: CachedNode): Pick<NodeInfo, 'uid' | 'gid'> {
  return { uid: user?.uid ?? 0, gid: (info.mode & setGidBit) === 0 ? (user?.gid ?? 0) : info.gid };
}
