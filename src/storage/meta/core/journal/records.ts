// The rows of journals (docs/decisions/0294). A journal belongs to one lease. It has one stream of records for the
// holder's next group, and one for each large file. Records are opaque to `apply`.

import type { ClusterAge, Ino, LogIndex } from '../../../../base/ids.ts';
import { blob, count, extendedStruct, listOf, maybe, struct, text } from '../../../../base/shape.ts';
import type { Actor } from '../../../../model/access.ts';
import type { WitnessedStream } from '../../../../model/tree-lease.ts';
import { scopesShape, table } from '../access/records.ts';
import type { Draft } from '../draft.ts';
import { u64 } from '../records/key.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';

/** Used in place of a file's inode number for the stream of the next group. */
export const groupStream = 0 as Ino;

export interface JournalStream {
  readonly file: Ino;
  readonly records: number;
  readonly bytes: number;
}

/** Indicates that witnesses may hold more records of a stream. */
export interface WitnessMark {
  readonly file: Ino;
  readonly opened: LogIndex;
  /** Witnesses accept records until this age. Zero once the leader has begun to recover the stream. */
  readonly until: ClusterAge;
}

export interface Journal {
  /**
   * The user at the last append to the log. A replay runs with these rights, even if the key has since been revoked.
   */
  readonly actor?: Omit<Actor, 'link' | 'linkMade'>;
  readonly streams: readonly JournalStream[];
  readonly witnessed?: readonly WitnessMark[];
}

interface JournalRecordKey {
  readonly top: Ino;
  readonly file: Ino;
  readonly number: number;
}

/** Keyed by the leased directory. The row exists from the first append until the lease is removed. */
export const journalTable = table<Ino, Journal>(
  tableNumbers.journal,
  u64,
  extendedStruct<Journal, 'witnessed'>(
    {
      actor: maybe(struct({ name: text, uid: count(), gid: count(), groups: listOf(count()), scopes: scopesShape })),
      streams: listOf(struct<JournalStream>({ file: count(), records: count(), bytes: count() })),
    },
    { witnessed: maybe(listOf(struct<WitnessMark>({ file: count(), opened: count(), until: count() }))) },
  ),
);

export const journalRecordTable = table<JournalRecordKey, Uint8Array>(
  tableNumbers.journalRecord,
  ({ top, file, number }) => u64(top) + u64(file) + u64(number),
  blob,
);

export function streamsOf(draft: Draft, root: Ino): readonly JournalStream[] {
  return draft.get(journalTable, root)?.streams ?? [];
}

/** Undefined if the stream has been superseded or recovered. */
export function markOf(rows: Rows, { top, file, opened }: WitnessedStream): WitnessMark | undefined {
  return rows.get(journalTable, top)?.witnessed?.find((mark) => mark.file === file && mark.opened === opened);
}

/** Replaces the mark of a stream, or removes it. */
export function withMark(
  { witnessed = [], ...journal }: Journal,
  file: Ino,
  mark?: Omit<WitnessMark, 'file'>,
): Journal {
  const marks = witnessed.filter((each) => each.file !== file);
  if (mark !== undefined) marks.push({ file, opened: mark.opened, until: mark.until });
  return marks.length === 0 ? journal : { ...journal, witnessed: marks };
}

export function removeStream(draft: Draft, { top, file }: Omit<JournalRecordKey, 'number'>): void {
  const journal = draft.get(journalTable, top);
  const stream = journal?.streams.find((each) => each.file === file);
  if (journal === undefined || stream === undefined) return;
  for (let number = 0; number < stream.records; number += 1) draft.remove(journalRecordTable, { top, file, number });
  const streams = journal.streams.filter((each) => each !== stream);
  draft.put(journalTable, top, withMark({ ...journal, streams }, file));
}

export function removeJournal(draft: Draft, top: Ino): void {
  if (draft.get(journalTable, top) === undefined) return;
  for (const { file } of streamsOf(draft, top)) removeStream(draft, { top, file });
  draft.remove(journalTable, top);
}
