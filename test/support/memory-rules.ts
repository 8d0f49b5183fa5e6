// Lists the quotas and retention rules of an in-memory namespace: either all of them, or the rules on a path and its
// ancestors, nearest first.

import type { RetentionRule } from '../../src/model/retention.ts';
import type { QuotaUse } from '../../src/model/tree-quota.ts';
import { type DirectoryNode, directoriesBelow, type StoredContent, treeBytes, treeInodes } from './memory-nodes.ts';

export function quotasAt<C extends StoredContent>(
  root: DirectoryNode<C>,
  path: string | undefined,
): readonly QuotaUse[] {
  return rulesAt(root, path, ({ path: at, node }) =>
    node.quota === undefined
      ? undefined
      : {
          path: at,
          version: node.version,
          quota: node.quota,
          bytes: treeBytes(node),
          inodes: treeInodes(node) - 1,
        },
  );
}

export function retentionsAt<C extends StoredContent>(
  root: DirectoryNode<C>,
  path: string | undefined,
): readonly RetentionRule[] {
  return rulesAt(root, path, ({ path: at, node }) =>
    node.retention === undefined ? undefined : { path: at, version: node.version, retention: node.retention },
  );
}

function rulesAt<C extends StoredContent, Rule extends { readonly path: string }>(
  root: DirectoryNode<C>,
  path: string | undefined,
  ruleOf: (directory: { readonly path: string; readonly node: DirectoryNode<C> }) => Rule | undefined,
): readonly Rule[] {
  const applies = (at: string): boolean => path === undefined || at === '/' || path === at || path.startsWith(`${at}/`);
  const rules = [...directoriesBelow(root, '')].flatMap((each) => (applies(each.path) ? (ruleOf(each) ?? []) : []));
  return rules.sort((left, right) => (path === undefined ? 0 : right.path.length - left.path.length));
}

/** Records current usage. The returned function finds a directory that has grown since then and exceeds its quota. */
export function watchQuotas<C extends StoredContent>(root: DirectoryNode<C>): () => string | undefined {
  const withQuota = [...directoriesBelow(root, '')].filter(({ node }) => node.quota !== undefined);
  const before = withQuota.map((each) => ({ ...each, bytes: treeBytes(each.node), inodes: treeInodes(each.node) }));
  return () =>
    before.find(({ node, bytes, inodes }) => {
      const { quota = {} } = node;
      const exceedsBytes = treeBytes(node) > (quota.bytes ?? Infinity) && treeBytes(node) > bytes;
      return exceedsBytes || (treeInodes(node) - 1 > (quota.inodes ?? Infinity) && treeInodes(node) > inodes);
    })?.path;
}
