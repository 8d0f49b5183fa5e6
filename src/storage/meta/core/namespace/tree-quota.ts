// Quotas of trees: an operation may not leave more below a directory than its quota, unless there was as much before. So whoever is over a quota,
// because it was set too late, can still remove, replace and move about.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import { checkExpect } from './attributes.ts';
import { type Context, refusal } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { inodeTable, standingTable } from '../records/records-names.ts';
import { inoOf, mustResolveThrough, rootIno } from './resolve.ts';
import type { Rows } from '../records/tables.ts';
import { tallyOf, topOf } from './tree.ts';

export function setQuota(context: Context, operation: Extract<Operation, { kind: 'set-quota' }>): Outcome {
  const { path, quota } = operation;
  const ino = inoOf(mustResolveThrough(context.draft, path, operation));
  checkExpect(context, operation.expect, { ino, path });
  const inode = mustInode(context, ino);
  if (inode.kind !== 'directory') throw refusal('not-a-directory', { path });
  const { quota: _old, ...rest } = inode;
  const bounded = quota?.bytes !== undefined || quota?.inodes !== undefined;
  putInode(context, ino, { ...rest, ...(bounded ? { quota } : {}), ctimeMs: context.wallMs }, 'fresh');
  return { ok: true, index: context.index, ino, version: context.index };
}

/** At the end of an operation: throws `quota-exceeded` when a tree that it changed holds more than it may, and more than before. */
export function checkQuotas(context: Context): void {
  for (const [ino, before] of context.weighed) {
    const inode = context.draft.get(inodeTable, ino);
    // A file may have another name in a removed tree, which bounds nobody any more.
    if (inode?.kind !== 'directory' || inode.quota === undefined || topOf(context.draft, ino) !== rootIno) continue;
    const { treeBytes, treeInodes } = tallyOf(context.draft, ino);
    const { bytes = Infinity, inodes = Infinity } = inode.quota;
    if (treeBytes > bytes && treeBytes > before.bytes) throw exceeded(context, ino, { bytes, what: 'bytes' });
    if (treeInodes > inodes && treeInodes > before.inodes) throw exceeded(context, ino, { inodes, what: 'files and directories' });
  }
}

/** What is taken back into a directory that came back is as welcome as the directory. What another operation of the same group adds is not. */
export function weighReturned({ draft, weighed }: Context): void {
  for (const [ino, { bytes }] of weighed) {
    if (bytes !== Infinity || draft.get(inodeTable, ino)?.kind !== 'directory') continue;
    const { treeBytes, treeInodes } = tallyOf(draft, ino);
    weighed.set(ino, { bytes: treeBytes, inodes: treeInodes });
  }
}

function exceeded(context: Context, ino: Ino, bound: { readonly bytes?: number; readonly inodes?: number; readonly what: string }): Error {
  const { what, ...most } = bound;
  const tree = pathIn(context.draft, ino);
  return refusal('quota-exceeded', { ...most, tree, hint: `${tree} may hold ${most.bytes ?? most.inodes ?? 0} ${what}: see \`quota\`.` });
}

/** For messages: a deep directory's path may be longer than any that a user can name, and is cut at its end. */
function pathIn(rows: Rows, directory: Ino): string {
  let path = '';
  for (let ino = directory; ino !== rootIno && path.length < limits.pathBytesMax;) {
    const standing = rows.get(standingTable, ino);
    if (standing === undefined || standing.parent === 0) break;
    path = `/${standing.name}${path}`;
    ino = standing.parent as Ino;
  }
  return path === '' ? '/' : path;
}
