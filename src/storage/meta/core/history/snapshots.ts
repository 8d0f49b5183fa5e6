// Named snapshots: moments whose tree stays readable, however old it gets. What is forgotten otherwise is filed under the newest snapshot that
// shows it, and looked at again when that one goes.

import { mustExist } from '../../../../base/assert.ts';
import type { LogIndex } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Snapshot } from '../../../../model/history.ts';
import type { Operation, Outcome } from '../../../../model/operation.ts';
import type { CommandResult, KeptVersion } from '../command.ts';
import { releaseContent } from '../content/contents.ts';
import { type Context, refusal } from '../context.ts';
import { isOverShare } from '../claims/shares.ts';
import type { Since } from '../records/record-parts.ts';
import { collectionFact, noCollection } from '../records/records-facts.ts';
import { type Dirent, type DirentName, direntTable, type HistoryName, historyTable, type Inode, inodeTable } from '../records/records-names.ts';
import { keptTable, snapshotsFact } from '../records/records-snapshots.ts';
import type { Rows } from '../records/tables.ts';

/** Starts with a letter, so that no name looks like an index or a time. */
const nameForm = /^[A-Za-z][A-Za-z0-9._-]{0,62}$/;

export function makeSnapshot(context: Context, operation: Extract<Operation, { kind: 'make-snapshot' }>, user: string): Outcome {
  const { draft, index, wallMs } = context;
  const { name, at = index } = operation;
  const rows = draft.get(snapshotsFact, 'only') ?? [];
  const { prunedThrough, reapedThrough } = draft.get(collectionFact, 'only') ?? noCollection;
  const oldest = Math.max(prunedThrough, reapedThrough);
  if (!nameForm.test(name) || name === 'now') throw refusal('invalid-name', { name, hint: 'A snapshot is named by a letter and up to 62 letters, digits, dots and dashes.' });
  if (rows.some((row) => row.name === name)) throw refusal('exists', { name });
  if (at > index) throw refusal('bad-request', { reason: 'still to come', index: at });
  if (at < oldest && !rows.some((row) => row.index === at)) throw refusal('pruned', { index: at, oldest, hint: `The oldest moment that every directory remembers is index ${oldest}.` });
  if (rows.length >= limits.snapshotsMax) throw refusal('overloaded', { snapshots: rows.length });
  // Only root can drop snapshots, so operators must leave room.
  if (context.actor?.uid !== 0 && isOverShare(context, rows, limits.snapshotsMax)) throw refusal('too-many', { snapshots: rows.length, hint: 'This user has too many snapshots. Root can remove some: snapshot rm NAME' });
  draft.put(snapshotsFact, 'only', [...rows, { name, index: at, wallMs, user }].sort((left, right) => left.index - right.index));
  return { ok: true, index, version: at };
}

export function dropSnapshot({ draft, index }: Context, { name }: Extract<Operation, { kind: 'drop-snapshot' }>): Outcome {
  const rows = draft.get(snapshotsFact, 'only') ?? [];
  const gone = rows.find((row) => row.name === name);
  if (gone === undefined) throw refusal('not-found', { name });
  draft.put(snapshotsFact, 'only', rows.filter((row) => row !== gone));
  return { ok: true, index, version: gone.index };
}

/** The newest snapshot that shows what was there between two changes. */
export function shownBy(rows: Rows, since: Since, until: Since): Snapshot | undefined {
  return (rows.get(snapshotsFact, 'only') ?? []).findLast((row) => row.index >= since.index && row.index < until.index);
}

/** A version in history whose time is over goes, or is filed. Answers how much work it was, in chunk references. */
export function forgetVersion(context: Context, name: HistoryName): number {
  const { draft } = context;
  const stored = draft.get(historyTable, name);
  if (stored === undefined) return 0;
  const inode = name.of.kind === 'inode' ? inodeTable.decode(stored) : undefined;
  const snapshot = shownBy(draft, (inode ?? direntTable.decode(stored)).since, name.until);
  if (snapshot !== undefined) {
    draft.put(keptTable, { snapshot: snapshot.index, version: name }, true);
    return 0;
  }
  draft.remove(historyTable, name);
  return inode?.kind === 'file' ? releaseContent(context, inode.body) : 0;
}

/** Records of a removed tree that is taken apart: they become history where a snapshot shows them. */
export function retireDirent(context: Context, name: DirentName, gone: { readonly row: Dirent; readonly until: Since }): void {
  if (shownBy(context.draft, gone.row.since, gone.until) === undefined) return;
  const version: HistoryName = { of: { kind: 'dirent', ...name }, until: gone.until };
  context.draft.put(historyTable, version, mustExist(direntTable.encode(gone.row), 'what was read has a stored form'));
  forgetVersion(context, version);
}

/** The content of a file goes with its last version. Answers how much work that was. */
export function retireInode(context: Context, ino: HistoryName['of'] & { readonly kind: 'inode' }, gone: { readonly row: Inode; readonly until: Since }): number {
  const { row, until } = gone;
  if (shownBy(context.draft, row.since, until) === undefined) return row.kind === 'file' ? releaseContent(context, row.body) : 0;
  const version: HistoryName = { of: ino, until };
  context.draft.put(historyTable, version, mustExist(inodeTable.encode(row), 'what was read has a stored form'));
  return forgetVersion(context, version);
}

/** Of snapshots that are gone: another one may show the same. */
export function forgetKept(context: Context, versions: readonly KeptVersion[]): CommandResult {
  const { draft } = context;
  const held = new Set<LogIndex>((draft.get(snapshotsFact, 'only') ?? []).map(({ index }) => index));
  let accepted = 0;
  let released = 0;
  for (const kept of versions) {
    if (released >= limits.entryChunkRefsMax) break;
    if (held.has(kept.snapshot) || draft.get(keptTable, kept) === undefined) continue;
    draft.remove(keptTable, kept);
    released += forgetVersion(context, kept.version);
    accepted += 1;
  }
  return { kind: 'counted', accepted, skipped: versions.length - accepted };
}
