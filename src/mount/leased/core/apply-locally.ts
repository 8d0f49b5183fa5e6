// Validates namespace operations as the trackers would, and applies them to the tree cache.

import { limits } from '../../../base/limits.ts';
import type { Operation } from '../../../model/operation.ts';
import {
  type LocalChange,
  needsTrackers,
  isDentry,
  namesIn,
  type OperationOfKind,
  type LocalResult,
  resolveDentry,
  type PositiveDentry,
  resolveExisting,
  touch,
  type ChangeContext,
  checkPrecondition,
} from './validation.ts';
import {
  hasExternalLinks,
  type CachedNode,
  type TreeCache,
  type FailedOutcome,
  refused,
  type Dentry,
  type CacheMiss,
} from './tree-cache.ts';
import { createDirectory, createSymlink } from './create-nodes.ts';
import { type PendingContent, publish, setAttributes, setExtended } from './write-nodes.ts';
import { isAllowedLocally } from './local-permissions.ts';

export function applyLocally(
  tree: TreeCache,
  operation: Operation,
  context: ChangeContext,
  content?: PendingContent,
): LocalResult {
  // A mount never sends operations that follow symbolic links.
  if ('follow' in operation && operation.follow !== 'never') return needsTrackers;
  if (tree.user !== undefined && !isAllowedLocally(tree, operation, tree.user)) return needsTrackers;
  switch (operation.kind) {
    case 'make-directory':
      return createDirectory(tree, operation, context);
    case 'symlink':
      return createSymlink(tree, operation, context);
    case 'publish':
      return content === undefined ? needsTrackers : publish(tree, operation, context, content);
    case 'remove':
      return remove(tree, operation, context);
    case 'rename':
      return rename(tree, operation, context);
    case 'link':
      return link(tree, operation, context);
    case 'set-attributes':
      return setAttributes(tree, operation, context);
    case 'set-extended':
      return setExtended(tree, operation, context);
    default:
      return needsTrackers;
  }
}

function remove(
  tree: TreeCache,
  { path, what, expect }: OperationOfKind<'remove'>,
  context: ChangeContext,
): LocalResult {
  if (what === 'tree') return needsTrackers;
  const dentry = resolveExisting(tree, path);
  if (!isDentry(dentry)) return dentry;
  const { node } = dentry;
  const refusal = checkPrecondition(expect, node, path);
  if (refusal !== undefined) return refusal;
  const { kind } = node.info;
  if (what === 'file' && kind === 'directory') return refused('is-a-directory', path);
  if (what === 'empty-directory' && kind !== 'directory') return refused('not-a-directory', path);
  const names = what === 'file' ? 'none' : namesIn(node, path, dentry);
  if (names !== 'none') return names === 'some' ? refused('not-empty', path) : names;
  unlink(tree, dentry, context);
  const change = { operation: { kind: 'remove', path, what }, ...recordNameChange(node, [dentry], context) } as const;
  return { outcome: { ok: true, index: context.version, ino: node.ino, removed: 1 }, change };
}

function rename(
  tree: TreeCache,
  { from, to, replace, expect }: OperationOfKind<'rename'>,
  context: ChangeContext,
): LocalResult {
  const source = resolveExisting(tree, from);
  if (!isDentry(source)) return source;
  const { node } = source;
  const target = resolveDentry(tree, to);
  const refusal = checkPrecondition(expect, node, from) ?? (isDentry(target) ? undefined : target);
  if (refusal !== undefined || !isDentry(target)) return refusal ?? needsTrackers;
  const outcome = { ok: true, index: context.version, ino: node.ino } as const;
  if (target.node === node) return { outcome };
  const problem = checkRenameTarget({ source, target, from, to }, replace);
  if (problem !== undefined) return problem;
  markMoved(node, context);
  if (replace === 'exchange') {
    if (target.node !== undefined) markMoved(target.node, context);
    tree.swap(source, target, context.number);
  } else {
    if (target.node !== undefined) unlink(tree, target, context);
    tree.put(target.directory, target.name, node, context.number);
    tree.put(source.directory, source.name, undefined, context.number);
  }
  if (node.info.kind === 'directory' || target.node?.info.kind === 'directory') tree.onDirectoryMoved();
  return {
    outcome,
    change: { operation: { kind: 'rename', from, to, replace }, ...recordNameChange(node, [source, target], context) },
  };
}

function markMoved(node: CachedNode, { datesMoves, wallMs }: ChangeContext): void {
  if (datesMoves === true && wallMs > node.info.ctimeMs) node.info = { ...node.info, movedMs: wallMs };
}

/** Checks in the same order as the trackers, so that the same mistake gets the same error. */
function checkRenameTarget(
  {
    source,
    target,
    from,
    to,
  }: { readonly source: PositiveDentry; readonly target: Dentry; readonly from: string; readonly to: string },
  replace: OperationOfKind<'rename'>['replace'],
): FailedOutcome | CacheMiss | undefined {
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

function link(tree: TreeCache, { from, to, replace }: OperationOfKind<'link'>, context: ChangeContext): LocalResult {
  const source = resolveExisting(tree, from);
  if (!isDentry(source)) return source;
  const { node } = source;
  if (node.info.kind === 'directory') return refused('is-a-directory', from);
  const target = resolveDentry(tree, to);
  if (!isDentry(target)) return target;
  if (target.node !== undefined) return replace === 'never' ? refused('exists', to) : needsTrackers;
  if (hasExternalLinks(node)) return needsTrackers;
  if (node.info.links >= limits.namesMax) return refused('names-full', from);
  if (tree.budget?.reserveName(node.info) === false) return needsTrackers;
  node.info = { ...node.info, links: node.info.links + 1 };
  tree.put(target.directory, target.name, node, context.number);
  const change = {
    operation: { kind: 'link', from, to, replace },
    ...recordNameChange(node, [target], context),
  } as const;
  return { outcome: { ok: true, index: context.version, ino: node.ino }, change };
}

/** Unlinks a name. The node may have other names. */
function unlink(tree: TreeCache, { directory, name, node }: Dentry, { number }: ChangeContext): void {
  if (node !== undefined) node.info = { ...node.info, links: node.info.links - 1 };
  tree.put(directory, name, undefined, number);
}

function recordNameChange(
  node: CachedNode,
  dentries: readonly Dentry[],
  context: ChangeContext,
): Omit<LocalChange, 'operation'> {
  node.changed = context.number;
  return {
    node,
    what: 'names',
    dentries,
    times: touch(
      dentries.map(({ directory }) => directory),
      context,
    ),
  };
}
