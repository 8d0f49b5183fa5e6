// Small bodies that came with their log entry, and wait in the state until the leader moves them into a bundle (format
// level 6). Such a file has a storage class from the start, and the content row of an inline file until it is moved.
// The state also records how far the trackers must erase their traces of these bodies.

import type { LogIndex, PageId, Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { count, struct } from '../../../../base/shape.ts';
import { type ClassCode, classCode, parseStorageClass } from '../../../../model/storage-class.ts';
import { fact, table } from '../access/records.ts';
import { type Context, refusal } from '../context.ts';
import { u64 } from '../records/key.ts';
import { collectionFact } from '../records/records-facts.ts';
import { classTable } from '../records/records-data.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';
import { inodeTable } from '../records/records-names.ts';

interface LoggedRow {
  readonly classCode: ClassCode;
  readonly bytes: number;
  readonly index: LogIndex;
}

interface Logged {
  /** Of the bodies that wait. */
  readonly bytes: number;
  /** The last entry that moved or deleted one. */
  readonly removed: number;
  /** Trackers must erase the bodies that were moved or deleted up to this entry. */
  readonly eraseThrough: number;
}

/** By content number. */
export const loggedTable = table<number, LoggedRow>(
  tableNumbers.logged,
  u64,
  struct<LoggedRow>({ classCode: count(), bytes: count(), index: count() }),
);
export const loggedFact = fact(34, struct<Logged>({ bytes: count(), removed: count(), eraseThrough: count() }));

/** In `relocate`, the page of a file that is still in the state. */
export const fromLog = '0'.repeat(64) as PageId;

export function loggedOf(rows: Rows): Logged {
  return rows.get(loggedFact, 'only') ?? { bytes: 0, removed: 0, eraseThrough: 0 };
}

export function isLoggedFile(rows: Rows, ino: Ino): boolean {
  const inode = rows.get(inodeTable, ino);
  return (
    inode?.kind === 'file' && inode.body.kind === 'chunked' && rows.get(loggedTable, inode.body.content) !== undefined
  );
}

/** The class of a body that may be logged now. `reupload` makes the client store it on the seeders. */
export function mustAcceptBody({ draft }: Context, bytes: number, storageClass: string): ClassCode {
  const parsed = parseStorageClass(storageClass);
  if (parsed === undefined || bytes > limits.loggedBodyBytesMax)
    throw refusal('bad-request', { reason: 'size or class of a logged body', bytes, storageClass });
  const code = classCode(parsed);
  if (bytes === 0 || draft.get(classTable, code) === undefined || loggedOf(draft).bytes + bytes > limits.loggedBytesMax)
    throw refusal('reupload', { reason: 'the trackers cannot take the body' });
  return code;
}

export function addLoggedBody({ draft, index }: Context, content: number, body: Omit<LoggedRow, 'index'>): void {
  const logged = loggedOf(draft);
  draft.insert(loggedTable, content, { ...body, index });
  draft.put(loggedFact, 'only', { ...logged, bytes: logged.bytes + body.bytes });
}

/** For a content that is moved or deleted. Other contents are ignored. */
export function removeLoggedBody({ draft, index }: Context, content: number): void {
  const row = draft.get(loggedTable, content);
  if (row === undefined) return;
  const { bytes, eraseThrough } = loggedOf(draft);
  // `gc run --now` also covers the files that its own collection of history deletes later.
  const isMarked = row.index < (draft.get(collectionFact, 'only')?.dropChunksBefore.index ?? 0);
  draft.remove(loggedTable, content);
  draft.put(loggedFact, 'only', {
    bytes: bytes - row.bytes,
    removed: index,
    eraseThrough: isMarked ? index : eraseThrough,
  });
}

export function eraseLoggedBodies({ draft, index }: Context): void {
  const logged = loggedOf(draft);
  if (logged.removed > logged.eraseThrough) draft.put(loggedFact, 'only', { ...logged, eraseThrough: index });
}
