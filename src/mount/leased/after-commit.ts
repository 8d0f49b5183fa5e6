// Updates the cache of a leased tree after a commit: replaces provisional versions with the log index, and frees the
// state that only uncommitted changes need.

import type { LogIndex } from '../../base/ids.ts';
import type { ChangeGroup, GroupedChange } from './core/change-group.ts';
import type { TreeCache } from './core/tree-cache.ts';
import type { SharedTreeDeps } from './leased-tree-deps.ts';

export function applyCommit(changes: readonly GroupedChange[], index: LogIndex, deps: SharedTreeDeps): void {
  const { versions, rewriteBudget, onCommitted } = deps;
  versions.observe(index);
  for (const { version, node, operation } of changes) {
    versions.recordCommit(version, index);
    if (operation.kind === 'publish' && operation.content.kind === 'inline')
      rewriteBudget.record(node.ino, operation.content.bytes.length);
  }
  // A node that has changed again keeps the provisional version of that change, which is below this index.
  const latest = changes.filter(({ node, version }) => node.info.version === version);
  for (const { node } of latest) node.info = { ...node.info, version: index };
  onCommitted(
    latest.map(({ node, version }) => ({ ino: node.ino, before: version })),
    index,
  );
}

export function releaseGroup({ changes, dentries, last }: ChangeGroup, cache: TreeCache): void {
  for (const { directory, name } of dentries) cache.dropNegativeEntry(directory, name, last);
  for (const { node } of changes) if (node.changed <= last) node.body = undefined;
}
