// Standings and tallies: where inodes hang, and what every directory above them sums up. No version, no history (docs/ARCHITECTURE.md, "Tree").

import { mustExist } from '../../../../base/assert.ts';
import type { Ino, LogIndex, WallMillis } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { countName } from '../accounts/owned-bytes.ts';
import { type Context, refusal } from '../context.ts';
import type { Draft } from '../draft.ts';
import { parentOf, rootIno } from './resolve.ts';
import { quotaTable, type Standing, standingTable, type Tally } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';

export interface TreeChange {
  /** Entries gained by the directory itself. */
  readonly children: number;
  readonly bytes: number;
  readonly inodes: number;
  /** The node that gains or loses its name in the directory. */
  readonly node?: Ino;
}

export function standingOf(rows: Rows, ino: Ino): Standing {
  return mustExist(rows.get(standingTable, ino), 'every inode has a standing');
}

export function tallyOf(rows: Rows, directory: Ino): Tally {
  return mustExist(standingOf(rows, directory).tally, 'a directory has a tally');
}

/** Adds to a directory and to every directory above it. Its mtime moves when its entries change. */
export function growTree(context: Context, directory: Ino, change: TreeChange): void {
  const entriesChanged = change.children !== 0 || change.inodes !== 0;
  if (change.node !== undefined && change.bytes !== 0) countName(context, directory, { ino: change.node, sign: change.children });
  let above = 0;
  context.draft.update(standingTable, directory, (standing) => {
    above = standing.parent;
    const tally = mustExist(standing.tally, 'a directory has a tally');
    weigh(context, directory, tally);
    return grown(context, standing, change, { children: tally.children + change.children, mtimeMs: entriesChanged ? context.wallMs : tally.mtimeMs });
  });
  if (change.bytes === 0 && change.inodes === 0) return;
  while (above !== 0) {
    const ino = above as Ino;
    context.draft.update(standingTable, ino, (standing) => {
      above = standing.parent;
      const tally = mustExist(standing.tally, 'a directory has a tally');
      weigh(context, ino, tally);
      return grown(context, standing, change, tally);
    });
  }
}

/** Remembers what a directory with a quota held before the operation: whether it may hold more is asked at its end (`tree-quota.ts`). */
function weigh(context: Context, ino: Ino, tally: Tally): void {
  if (context.weighed.has(ino) || context.draft.get(quotaTable, ino) === undefined) return;
  context.weighed.set(ino, { bytes: tally.treeBytes, inodes: tally.treeInodes });
}

function grown(context: Context, standing: Standing, change: TreeChange, own: { readonly children: number; readonly mtimeMs: WallMillis }): Standing {
  const { parent, name, removed } = standing;
  const tally = mustExist(standing.tally, 'a directory has a tally');
  const treeBytes = tally.treeBytes + change.bytes;
  // Copies and sparse files cost nothing, so their lengths add up to any number.
  if (!Number.isSafeInteger(treeBytes)) throw refusal('quota-exceeded', { bytes: tally.treeBytes });
  const sums = { children: own.children, mtimeMs: own.mtimeMs, treeBytes, treeInodes: tally.treeInodes + change.inodes, changed: context.index, namesSince: tally.namesSince };
  return removed === undefined ? { parent, name, tally: sums } : { parent, name, tally: sums, removed };
}

/** History has no longer all names that the directory had before the entry, if it had others then. */
export function forgetNames(draft: Draft, directory: Ino, before: LogIndex): void {
  const standing = draft.get(standingTable, directory);
  if (standing?.tally === undefined || standing.tally.namesSince >= before) return;
  draft.put(standingTable, directory, { ...standing, tally: { ...standing.tally, namesSince: before } });
}

/** A directory's mtime is set by its owner. */
export function touchDirectory(context: Context, directory: Ino, mtimeMs: WallMillis): void {
  context.draft.update(standingTable, directory, (standing) => ({ ...standing, tally: { ...mustExist(standing.tally, 'a directory has a tally'), mtimeMs, changed: context.index } }));
}

/** Throws `path-too-long` when `levels` further levels in the directory would lie too deep. Deep trees cost every operation inside them. */
export function checkDepth(rows: Rows, directory: Ino, more: { readonly levels: number; readonly path: string }): void {
  const { levels, path } = more;
  let depth = levels;
  if (depth > limits.directoryDepthMax) throw refusal('path-too-long', { path });
  for (let ino = directory; ino !== rootIno; ino = parentOf(rows, ino)) {
    depth += 1;
    if (depth > limits.directoryDepthMax) throw refusal('path-too-long', { path });
  }
}

/** True when `inside` is `top` or hangs somewhere below it. */
export function isWithin(rows: Rows, inside: Ino, top: Ino): boolean {
  for (let ino = inside; ; ino = parentOf(rows, ino)) {
    if (ino === top) return true;
    if (ino === rootIno) return false;
  }
}

/** The node at the top of whatever the directory hangs in: the root, or that of a removed tree. Undefined when it does not exist. */
export function topOf(rows: Rows, directory: Ino): Ino | undefined {
  let ino = directory;
  for (;;) {
    const standing = rows.get(standingTable, ino);
    if (standing === undefined || standing.parent === 0) return standing === undefined ? undefined : ino;
    ino = standing.parent as Ino;
  }
}
