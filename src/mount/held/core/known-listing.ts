// Lists a directory from the mount's cache, and detects when the cache is not sufficient.

import { compareUtf8 } from '../../../base/utf8.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { isDoubtful, isShared, type KnownNode } from './known-tree.ts';

/** Whether all entries and their attributes are cached. */
export function isWhole({ standing, entries }: KnownNode): boolean {
  return standing === 'complete' && ![...entries.values()].some(({ node }) => isDoubtful(node));
}

/** Whether a file has hard links that the cache does not cover. Only the trackers know its current state. */
export function hasShared({ entries }: KnownNode): boolean {
  return [...entries.values()].some(({ node }) => node !== undefined && isShared(node));
}

export function* entriesOf({ entries }: KnownNode, show: (node: KnownNode) => NodeInfo): Generator<DirectoryEntry> {
  for (const name of [...entries.keys()].sort(compareUtf8)) {
    const node = entries.get(name)?.node;
    if (node !== undefined) yield { name, node: show(node) };
  }
}
