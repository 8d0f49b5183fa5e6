// Copies the records of a witnessed stream into the state. Two recoveries of one stream may overlap. Each has all
// acknowledged records, so the first to finish completes both.

import type { ClusterAge } from '../../../../base/ids.ts';
import type { CommandResult, RecoverStreamCommand } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { journalRecordTable, journalTable, markOf, withMark } from './records.ts';

export function recoverStream({ draft }: Context, command: RecoverStreamCommand): CommandResult {
  const { top, file, opened, first, records, rest } = command;
  const journal = draft.get(journalTable, top);
  const stream = journal?.streams.find((each) => each.file === file);
  if (journal === undefined || stream === undefined || markOf(draft, command) === undefined) return { kind: 'done' };
  if (first > stream.records) throw refusal('bad-request', { reason: 'the records must continue the stream' });
  const added = records.slice(stream.records - first);
  for (const [at, record] of added.entries())
    draft.insert(journalRecordTable, { top, file, number: stream.records + at }, record);
  const bytes = added.reduce((sum, record) => sum + record.length, stream.bytes);
  const grown = { file, records: stream.records + added.length, bytes };
  const streams = journal.streams.map((each) => (each === stream ? grown : each));
  const mark = rest === 'some' ? { opened, until: 0 as ClusterAge } : undefined;
  draft.put(journalTable, top, withMark({ ...journal, streams }, file, mark));
  return { kind: 'done' };
}
