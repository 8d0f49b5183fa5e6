// Lists a directory from what a mount knows of it, and says when that is not enough.

import { compareUtf8 } from '../../../base/utf8.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { isDoubtful, isShared, type KnownNode } from './known-tree.ts';

/** All names are known, and what they lead to. */
export function isWhole({ standing, entries }: KnownNode): boolean {
  return standing === 'whole' && ![...entries.values()].some(({ node }) => isDoubtful(node));
}

/** What became of such files under their other names only the trackers know. */
export function hasShared({ entries }: KnownNode): boolean {
  return [...entries.values()].some(({ node }) => node !== undefined && isShared(node));
}

export function* entriesOf({ entries }: KnownNode, show: (node: KnownNode) => NodeInfo): Generator<DirectoryEntry> {
  for (const name of [...entries.keys()].sort(compareUtf8)) {
    const node = entries.get(name)?.node;
    if (node !== undefined) yield { name, node: show(node) };
  }
}
