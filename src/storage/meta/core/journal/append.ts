// Appends to the journal of a lease, and removes the records that a publish supersedes.

import type { ClusterAge, Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { JournalOperation, Outcome } from '../../../../model/operation.ts';
import type { JournaledFile } from '../../../../model/tree-lease.ts';
import { checkExpect } from '../namespace/attributes.ts';
import type { BatchCommand } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { mustResolve } from '../namespace/resolve.ts';
import { leasesOf, mustHolder, nestedWith } from '../leases/tree-leases.ts';
import { selfAndAncestors } from '../leases/tree-footprint.ts';
import { groupStream, journalRecordTable, journalTable, removeStream, withMark } from './records.ts';

export function appendToJournal(context: Context, operation: JournalOperation, batch: BatchCommand): Outcome {
  const { draft, index, age, actor } = context;
  const { top, granted, record } = operation;
  const holder = mustHolder(batch);
  // Without a session, a retried request would be appended twice.
  if (batch.session === undefined) throw refusal('bad-request', { reason: 'a journal requires a session' });
  if (batch.by !== undefined && batch.by.kind !== 'key') throw refusal('permission-denied');
  const leases = leasesOf(draft);
  const lease = leases.find((each) => each.top === top && each.holder === holder && each.granted === granted);
  if (lease === undefined || lease.user !== batch.user) throw refusal('lease-lost');
  const file = operation.file === undefined ? groupStream : mustBeInTree(context, operation.file, top);
  if (record.length === 0) {
    removeStream(draft, { top, file });
    return { ok: true, index };
  }
  // At most one of several nested leases may have records, so that no other replay runs in the same tree.
  if (lease.recalled !== undefined || (leases.length > 1 && nestedWith(draft, top).length > 1))
    throw refusal('busy', { reason: 'the lease has been recalled or overlaps another lease' });
  const { streams: before = [], witnessed = [] } = draft.get(journalTable, top) ?? {};
  if (witnessed.some((mark) => mark.file === file))
    throw refusal('busy', { reason: 'the records of this stream must be sent to witnesses' });
  const { records = 0, bytes = 0 } = before.find((each) => each.file === file) ?? {};
  const streams = [
    ...before.filter((each) => each.file !== file),
    { file, records: records + 1, bytes: bytes + record.length },
  ];
  const isFull =
    streams.length > limits.journalStreamsMax ||
    streams.reduce((sum, each) => sum + each.records, 0) > limits.journalRecordsMax ||
    streams.reduce((sum, each) => sum + each.bytes, 0) > limits.journalBytesMax;
  if (isFull) throw refusal('busy', { reason: 'the journal is full' });
  draft.insert(journalRecordTable, { top, file, number: records }, record);
  const isWitnessed = operation.witnessed === true && records === 0;
  const mark = isWitnessed ? { opened: index, until: (age + limits.witnessedStreamMs) as ClusterAge } : undefined;
  draft.put(journalTable, top, withMark({ ...(actor && { actor }), streams, witnessed }, file, mark));
  return isWitnessed ? { ok: true, index, version: index } : { ok: true, index };
}

/** Called when the holder has published the file, including everything that it had synced. */
export function supersedeFile({ draft }: Context, { holder }: BatchCommand, file: Ino): void {
  for (const lease of leasesOf(draft)) if (lease.holder === holder) removeStream(draft, { top: lease.top, file });
}

function mustBeInTree(context: Context, { path, ino, version }: JournaledFile, root: Ino): Ino {
  const found = mustResolve(context.draft, path, 'none');
  if (found.kind !== 'entry' || found.dirent.kind !== 'file') throw refusal('not-a-file', { path });
  checkExpect(context, { kind: 'version', ino, version }, { ino: found.dirent.ino, path });
  if (![...selfAndAncestors(context.draft, found.parent)].includes(root))
    throw refusal('bad-request', { reason: 'the file must be in the leased tree', path });
  return ino;
}
