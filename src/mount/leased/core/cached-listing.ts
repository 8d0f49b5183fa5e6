// Lists a directory from the mount's cache, and detects when the cache is not sufficient.

import { compareUtf8 } from '../../../base/utf8.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { isStale, hasExternalLinks, type CachedNode } from './tree-cache.ts';

/** Whether all entries and their attributes are cached. */
export function isFullyCached({ coverage, entries }: CachedNode): boolean {
  return coverage === 'complete' && ![...entries.values()].some(({ node }) => isStale(node));
}

/** Whether a file has hard links that the cache does not cover. Only the trackers know its current state. */
export function hasExternallyLinkedFile({ entries }: CachedNode): boolean {
  return [...entries.values()].some(({ node }) => node !== undefined && hasExternalLinks(node));
}

export function* entriesOf(
  { entries }: CachedNode,
  attributesOf: (node: CachedNode) => NodeInfo,
): Generator<DirectoryEntry> {
  for (const name of [...entries.keys()].sort(compareUtf8)) {
    const node = entries.get(name)?.node;
    if (node !== undefined) yield { name, node: attributesOf(node) };
  }
}
