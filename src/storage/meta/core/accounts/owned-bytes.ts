// Totals the bytes that each user owns below each directory, so that moving or removing a tree stays one step. Only
// the users in `countedUsersFact` are counted, so a cluster that needs no such totals does not pay for them.

import { baseName } from '../../../../base/fs-path.ts';
import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { systemPath } from '../../../../model/console.ts';
import type { ChangeOf } from '../access/change.ts';
import type { Context } from '../context.ts';
import { rootIno } from '../namespace/resolve.ts';
import { allocatorsFact } from '../records/records-facts.ts';
import { direntTable, type FileInode, inodeTable, namesTable, standingTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { userNameOf } from './lookup.ts';
import {
  type CountedUser,
  countedUsersFact,
  type OwnedBytes,
  ownedBytesTable,
  profileTable,
  type UserUsage,
} from './records.ts';
import { type Heirs, heirTable } from '../sharing/records.ts';

type OwnedFile = Pick<FileInode, 'uid' | 'bytes'>;

/** Above a directory that a user edits by its own grant, that user's bytes are listed under the uid plus this. */
const editorOffset = 2 ** 32;

export function usageOf(rows: Rows, uid: number): UserUsage {
  const system = rows.get(direntTable, { parent: rootIno, name: baseName(systemPath) });
  const staged = system === undefined ? 0 : bytesOwnedBelow(rows, system.ino, uid);
  return { files: bytesOwnedBelow(rows, rootIno, uid) - staged, staged };
}

export function bytesOwnedBelow(rows: Rows, directory: Ino, uid: number): number {
  return bytesListed(rows, directory, uid) + bytesListed(rows, directory, uid + editorOffset);
}

function bytesListed(rows: Rows, directory: Ino, uid: number): number {
  return rows.get(ownedBytesTable, directory)?.find((each) => each.uid === uid)?.bytes ?? 0;
}

export function countedUser(rows: Rows, uid: number): CountedUser | undefined {
  return rows.get(countedUsersFact, 'only')?.find((each) => each.uid === uid);
}

export function quotaBytesOf(rows: Rows, uid: number): number | undefined {
  const name = countedUser(rows, uid) && userNameOf(rows, uid);
  return name === undefined ? undefined : rows.get(profileTable, name)?.quotaBytes;
}

/** Call when a node gains (`sign` 1) or loses (-1) a name in a directory. */
export function countName(
  context: Context,
  directory: Ino,
  { ino, sign }: { readonly ino: Ino; readonly sign: number },
): void {
  const { draft } = context;
  if (draft.get(countedUsersFact, 'only') === undefined) return;
  const inode = draft.get(inodeTable, ino);
  const owned = inode?.kind === 'file' ? (isCounted(draft, ino, inode) ? [inode] : []) : chargedAbove(draft, ino);
  for (const { uid, bytes } of owned) add(context, directory, { uid, bytes: sign * bytes });
}

/** Call when a file gets a new version. */
export function countVersion(
  context: Context,
  ino: Ino,
  { before, after }: { readonly before: OwnedFile; readonly after: OwnedFile },
): void {
  if (before.uid === after.uid && before.bytes === after.bytes) return;
  if (isCounted(context.draft, ino, before)) addToNames(context, ino, { uid: before.uid, bytes: -before.bytes });
  if (isCounted(context.draft, ino, after)) addToNames(context, ino, after);
}

/** The leader then counts their existing files with `count-files`. */
export function startCounting({ draft }: Context, uids: readonly number[]): void {
  const added = uids.filter((id) => id !== 0 && countedUser(draft, id) === undefined);
  if (added.length === 0) return;
  draft.put(countedUsersFact, 'only', [
    ...(draft.get(countedUsersFact, 'only') ?? []),
    ...added.map((uid) => ({ uid, next: rootIno })),
  ]);
}

/** Counts one range of inodes for the users whose count stands at `next`. No inode can exist between it and `from`. */
export function countFiles(context: Context, { next, from }: ChangeOf<'count-files'>): void {
  const { draft } = context;
  const users = draft.get(countedUsersFact, 'only') ?? [];
  const uids = new Set(users.flatMap((user) => (user.next === next ? [user.uid] : [])));
  if (uids.size === 0 || from < next) return;
  const unallocated = draft.get(allocatorsFact, 'only')?.ino ?? 0;
  const end = Math.min(from + limits.countedInosMax, unallocated) as Ino;
  for (let ino = from; ino < end; ino = (ino + 1) as Ino) {
    const inode = draft.get(inodeTable, ino);
    if (inode?.kind === 'file' && uids.has(inode.uid)) addToNames(context, ino, inode);
  }
  const advanced = ({ uid }: CountedUser): CountedUser => (end === unallocated ? { uid } : { uid, next: end });
  draft.put(
    countedUsersFact,
    'only',
    users.map((user) => (uids.has(user.uid) ? advanced(user) : user)),
  );
}

export function setHeir(context: Context, directory: Ino, { heir, uids, editors }: Heirs): void {
  const { draft } = context;
  const heirs = uids.length + editors.length === 0 ? undefined : { heir, uids, editors };
  if (JSON.stringify(heirs) === JSON.stringify(draft.get(heirTable, directory))) return;
  const parent = (draft.get(standingTable, directory)?.parent ?? 0) as Ino;
  countName(context, parent, { ino: directory, sign: -1 });
  if (heirs === undefined) draft.remove(heirTable, directory);
  else draft.put(heirTable, directory, heirs);
  countName(context, parent, { ino: directory, sign: 1 });
}

/** What a directory adds to the totals of its parent. */
function chargedAbove(rows: Rows, directory: Ino): readonly OwnedBytes[] {
  const owned = rows.get(ownedBytesTable, directory) ?? [];
  return owned.map(({ uid, bytes }) => ({ uid: payerAbove(rows, directory, uid), bytes }));
}

function payerAbove(rows: Rows, directory: Ino, uid: number): number {
  const heirs = rows.get(heirTable, directory);
  if (heirs === undefined) return uid;
  return heirs.uids.includes(uid) ? heirs.heir : heirs.editors.includes(uid) ? uid + editorOffset : uid;
}

function isCounted(rows: Rows, ino: Ino, { uid }: OwnedFile): boolean {
  const user = countedUser(rows, uid);
  return user !== undefined && ino < (user.next ?? Infinity);
}

function addToNames(context: Context, ino: Ino, change: OwnedBytes): void {
  const { draft } = context;
  for (const { parent } of draft.get(namesTable, ino) ?? [draft.get(standingTable, ino) ?? { parent: 0 }])
    add(context, parent as Ino, change);
}

function add(context: Context, directory: Ino, { uid: owner, bytes }: OwnedBytes): void {
  const { draft } = context;
  if (bytes === 0) return;
  let uid = owner;
  noteUsage(context, uid);
  for (let ino = directory; ino !== 0; ino = (draft.get(standingTable, ino)?.parent ?? 0) as Ino) {
    const total = bytesListed(draft, ino, uid) + bytes;
    const others = draft.get(ownedBytesTable, ino)?.filter((each) => each.uid !== uid) ?? [];
    if (total === 0 && others.length === 0) draft.remove(ownedBytesTable, ino);
    else draft.put(ownedBytesTable, ino, total === 0 ? others : [...others, { uid, bytes: total }]);
    if (context.level < 6) continue;
    const payer = payerAbove(draft, ino, uid);
    // A user who adds bytes where an heir pays for them has got back in, by a grant further up.
    const isBack = bytes > 0 && uid === context.actor?.uid && payer % editorOffset !== uid;
    if (total === bytes || isBack) context.gainedOwners = (context.gainedOwners ?? new Set()).add(ino);
    if (payer !== uid) noteUsage(context, payer);
    uid = payer;
  }
}

function noteUsage(context: Context, listed: number): void {
  const uid = listed % editorOffset;
  if (context.ownedBefore?.has(uid) !== true && quotaBytesOf(context.draft, uid) !== undefined)
    context.ownedBefore = (context.ownedBefore ?? new Map()).set(uid, usageOf(context.draft, uid));
}
