// Before something is taken back: which operation is meant, what it did, and what is in the way now.

import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { type LoggedChange, type UndoConflict, undoConflict, type UndoPlan, type UndoTarget } from '../../model/history.ts';
import type { ChangeName } from '../../model/node-info.ts';
import type { Operation, OperationId, Outcome } from '../../model/operation.ts';
import { u64 } from './core/records/key.ts';
import { changeTable, operationTable } from './core/records/records-change.ts';
import { collectionFact, noCollection } from './core/records/records-facts.ts';
import { mustBeFounded, type PinnedView } from './pinned-view.ts';
import { log } from './query-log.ts';

/** Runs operations without writing anything. */
export type Rehearse = (operations: readonly Operation[]) => Promise<readonly Outcome[]>;

/** `key`: the last operation is that of this key, not of any key of the user. */
export interface UndoRequest {
  readonly target: UndoTarget;
  readonly user: string;
  readonly key?: string;
}

export async function planUndo(view: PinnedView, request: UndoRequest, rehearse: Rehearse): Promise<UndoPlan> {
  mustBeFounded(view);
  const operation = await operationOf(view, request);
  const row = view.get(operationTable, operation);
  if (row === undefined) throw new OffshoreError('not-found', { operation }, { message: 'No such operation, or its history has been pruned' });
  const { prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  if (row.pruned > 0) throw new OffshoreError('pruned', { index: row.first.index, oldest: prunedThrough, hint: `Changes after index ${prunedThrough} can still be undone.` });
  const changes = await newestOf(view, operation);
  const conflicts = await conflictsOf(changes, rehearse);
  const [last] = changes;
  if (last === undefined) throw new OffshoreError('not-found', { operation });
  return {
    operation, user: last.user, wallMs: last.wallMs, first: row.first.index, last: row.last.index, total: row.changes, changes: changes.slice(0, limits.undoShownMax),
    checked: changes.length, conflicts: conflicts.slice(0, limits.undoShownMax), conflicting: conflicts.length, state: row.undoneBy === undefined ? 'done' : 'undone',
  };
}

/** Those that `--force` would not overrule come first, and only they have a code. */
async function conflictsOf(changes: readonly LoggedChange[], rehearse: Rehearse): Promise<readonly UndoConflict[]> {
  const attempt = async (conflicts: 'refuse' | 'overrule'): Promise<readonly (UndoConflict | undefined)[]> => {
    const outcomes = await rehearse(changes.map(({ index, position }) => ({ kind: 'take-back', change: { index, position }, conflicts })));
    return changes.map((change, i) => {
      const outcome = outcomes[i];
      return outcome?.ok === false ? undoConflict(change, outcome) : undefined;
    });
  };
  const refused = await attempt('refuse');
  if (refused.every((each) => each === undefined)) return [];
  const forced = await attempt('overrule');
  const lasting = forced.flatMap((each, i) => (each?.code === undefined || refused[i] === undefined ? [] : [each]));
  const yielding = refused.flatMap((each, i) => (each === undefined || forced[i]?.code !== undefined ? [] : [{ index: each.index, path: each.path, reason: each.reason }]));
  return [...lasting, ...yielding];
}

async function newestOf(view: PinnedView, operation: OperationId): Promise<readonly LoggedChange[]> {
  const changes: LoggedChange[] = [];
  let before: ChangeName | undefined;
  do {
    const page = await log(view, { operation, limit: limits.listPageMax, each: 'change', ...(before === undefined ? {} : { before }) });
    changes.push(...page.changes);
    before = page.next;
  } while (before !== undefined && changes.length < limits.undoRehearsedMax);
  return changes;
}

async function operationOf(view: PinnedView, { target, ...who }: UndoRequest): Promise<OperationId> {
  switch (target.kind) {
    case 'operation': return target.operation;
    case 'index': return at(view, target.index);
    case 'last': return lastOf(view, who);
    default: return target satisfies never;
  }
}

/** An entry may hold the changes of several users. */
async function at(view: PinnedView, index: LogIndex): Promise<OperationId> {
  const rows = await view.scan(changeTable, { from: u64(index), to: u64(index + 1) }, limits.entryCommandsMax);
  const operations = [...new Set(rows.map(({ row }) => row.operation))];
  const [only] = operations;
  if (operations.length > 1) throw new OffshoreError('ambiguous', { index, operations, hint: `Specify one of these operations: ${operations.join(', ')}` });
  if (only === undefined) throw new OffshoreError('not-found', { index }, { message: `Entry ${index} changed no file, or its history has been pruned` });
  return only;
}

/** The newest of a user that took nothing back and was not taken back: whoever asks twice goes back two steps. */
async function lastOf(view: PinnedView, { user, key }: Omit<UndoRequest, 'target'>): Promise<OperationId> {
  let to: string | undefined;
  for (let round = 0; round < limits.undoLookRoundsMax; round += 1) {
    const rows = await view.scan(changeTable, { ...(to === undefined ? {} : { to }), order: 'descending' }, limits.listPageMax);
    const seen = new Set<OperationId>();
    for (const { row } of rows) {
      if (row.user !== user || row.key !== key || seen.has(row.operation)) continue;
      seen.add(row.operation);
      const operation = view.get(operationTable, row.operation);
      if (operation !== undefined && operation.undoes === undefined && operation.undoneBy === undefined) return row.operation;
    }
    to = rows.at(-1)?.body;
    if (to === undefined || rows.length < limits.listPageMax) break;
  }
  throw new OffshoreError('not-found', { user, hint: 'Run `log` to list operations, then specify one by its index.' }, { message: 'Nothing to undo' });
}
