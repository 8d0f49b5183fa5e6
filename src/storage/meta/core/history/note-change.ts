// Writes down who changed what: one row a change, and one for all changes of a shell command, which are taken back together.

import { mustExist } from '../../../../base/assert.ts';
import type { WallMillis } from '../../../../base/ids.ts';
import type { OperationId, Outcome, SingleOperation } from '../../../../model/operation.ts';
import type { BatchCommand } from '../command.ts';
import { type Context, now } from '../context.ts';
import type { Draft } from '../draft.ts';
import { type ChangeRow, changeTable, type OperationRow, operationTable } from '../records/records-change.ts';
import { carryRetention, propagateRetention } from '../retention/carry.ts';
import { requesterName } from '../../../../model/access.ts';
import { timeFact } from '../time/time-record.ts';

export function noteChange(context: Context, done: { readonly batch: BatchCommand; readonly operation: SingleOperation; readonly outcome: Outcome & { readonly ok: true } }): void {
  const { draft } = context;
  const { batch, operation, outcome } = done;
  const place = now(context);
  const undone = operation.kind === 'take-back' ? draft.get(changeTable, operation.change) : undefined;
  const change: ChangeRow = {
    operation: batch.operation, user: batch.user, wallMs: Math.max(context.enteredMs, context.draft.get(timeFact, 'only')?.floorMs ?? -Infinity) as WallMillis, age: context.age, what: operation.kind,
    ino: mustExist(outcome.ino, 'a change of the namespace names its node'), paths: undone?.paths ?? pathsOf(operation), records: [...context.touched.values()],
    ...(batch.by === undefined ? {} : { key: requesterName(batch.by) }),
    ...(operation.kind === 'rename' && operation.replace === 'exchange' ? { exchanged: true } : {}),
  };
  draft.insert(changeTable, place, operation.kind === 'take-back' ? { ...change, undoes: operation.change } : change);
  carryRetention(context);
  if (operation.kind === 'set-retention' || operation.kind === 'take-back') propagateRetention(context, change.ino);
  const known = draft.get(operationTable, batch.operation);
  const row: OperationRow = { first: known?.first ?? place, last: place, changes: (known?.changes ?? 0) + 1, pruned: known?.pruned ?? 0 };
  draft.put(operationTable, batch.operation, known?.undoes === undefined && known?.undoneBy === undefined ? row : { ...known, ...row });
  if (undone !== undefined) noteUndone(draft, undone.operation, batch.operation);
}

/** Who takes back a taking back has brought the first one back to life. */
function noteUndone(draft: Draft, taken: OperationId, by: OperationId): void {
  const row = draft.get(operationTable, taken);
  if (row === undefined || taken === by || row.undoneBy === by) return;
  const revived = row.undoes === undefined ? undefined : draft.get(operationTable, row.undoes);
  if (row.undoes !== undefined && revived !== undefined) {
    const { undoneBy: _over, ...rest } = revived;
    draft.put(operationTable, row.undoes, rest);
  }
  draft.put(operationTable, taken, { ...row, undoneBy: by });
  draft.update(operationTable, by, (own) => ({ ...own, undoes: taken }));
}

/** The row of a change that is pruned. */
export function forgetChange(draft: Draft, row: ChangeRow): void {
  const operation = draft.get(operationTable, row.operation);
  if (operation === undefined) return;
  if (operation.changes > 1) draft.put(operationTable, row.operation, { ...operation, changes: operation.changes - 1, pruned: operation.pruned + 1 });
  else draft.remove(operationTable, row.operation);
}

function pathsOf(operation: SingleOperation): readonly string[] {
  if ('path' in operation) return [operation.path];
  return 'from' in operation ? [operation.from, operation.to] : [];
}
