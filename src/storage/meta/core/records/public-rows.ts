// The rows of the state that an encrypted tracker stores unencrypted. They are written for every file, and hold only
// names, sizes, times, owners and hashes. A table that is not listed here is encrypted.

import { tableAt } from './key.ts';
import { isInlineContent } from './records-content.ts';
import { isBareInode } from './records-names.ts';
import { tableNumbers } from './tables.ts';

const publicTables: ReadonlySet<number> = new Set(
  (
    [
      'progress',
      'hash',
      'session',
      'dirent',
      'standing',
      'contentCount',
      'contentIndex',
      'change',
      'detached',
      'page',
      'pageCount',
      'chunk',
      'slice',
      'classRow',
      'partition',
      'feed',
      'unreferenced',
      'condemned',
      'staged',
      'operation',
      'bundle',
      'gap',
      'ownedBytes',
      'logged',
    ] as const
  ).map((name) => tableNumbers[name]),
);

/** `value` may be followed by a checksum. */
export function isPublicStateRow(key: Uint8Array, value: Uint8Array): boolean {
  const table = key[tableAt] ?? 0;
  // The key of a history row continues with the number of the table whose row it keeps.
  const source = table === tableNumbers.history ? (key[tableAt + 1] ?? 0) : table;
  if (source === tableNumbers.inode) return isBareInode(value);
  if (source === tableNumbers.content) return !isInlineContent(value);
  return publicTables.has(source);
}
