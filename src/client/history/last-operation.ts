// Finds the operation that `undo` without an argument reverts: the last operation of this session or, failing that, of
// this user on this machine. It reads the log, so that it also works with older trackers.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits, minute } from '../../base/limits.ts';
import type { LoggedChange, UndoPlan } from '../../model/history.ts';
import type { OperationId, OperationKind } from '../../model/operation.ts';
import { isFromMachine, isFromSession, operationSourceOf, type OperationOrigin } from '../../model/operation-origin.ts';
import type { FileHistory } from './file-history.ts';

/**
 * `beganMs`: wall time at which the session began. `user`: the cluster user, for a client with a key; one local user
 * may have keys of several.
 */
export type UndoOrigin = Omit<OperationOrigin, 'maker'> & {
  readonly beganMs: number;
  readonly user?: string | undefined;
};

/** Clocks of this machine and of the trackers may differ by this much. */
const skewMsMax = minute;
/**
 * The operations of programs on a mount that users want to undo. For overwritten files there are `versions` and
 * `restore`.
 */
const undoableMountOperations: ReadonlySet<OperationKind> = new Set(['remove', 'rename']);

export async function planLastUndo(history: FileHistory, origin: UndoOrigin, signal: AbortSignal): Promise<UndoPlan> {
  let scanned = 0;
  let machinePlan: UndoPlan | undefined;
  for await (const change of history.log({ each: 'operation' }, signal)) {
    // Older changes cannot belong to this session.
    if (machinePlan !== undefined && change.wallMs < origin.beganMs - skewMsMax) break;
    scanned += 1;
    if (scanned > limits.undoOperationsLookedMax) break;
    if (origin.user !== undefined && change.user !== origin.user) continue;
    const isOurs = isFromSession(change.operation, { ...origin, maker: 'command' });
    if (!isOurs && (machinePlan !== undefined || !isCandidate(change, origin))) continue;
    const plan = await planIfDone(history, change, signal);
    if (plan !== undefined && isOurs) return plan;
    machinePlan ??= plan;
  }
  if (machinePlan !== undefined) return machinePlan;
  throw new OffshoreError(
    'not-found',
    { hint: 'To undo another operation, find its index with `log` and run `undo INDEX`.' },
    { message: 'Nothing to undo: you have no recent changes from this machine' },
  );
}

function isCandidate({ operation, what }: LoggedChange, { machine }: UndoOrigin): boolean {
  if (isFromMachine(operation, { machine, maker: 'command' })) return true;
  return isFromMachine(operation, { machine, maker: 'program' }) && undoableMountOperations.has(what);
}

/** Undefined for an undo, for an operation that was already undone, and for one that was pruned from history. */
async function planIfDone(
  history: FileHistory,
  { operation, what }: { readonly operation: OperationId; readonly what: OperationKind },
  signal: AbortSignal,
): Promise<UndoPlan | undefined> {
  if (what === 'take-back') return undefined;
  try {
    const plan = await history.plan({ kind: 'operation', operation }, signal);
    const changesOnlyNames = plan.changes.every((change) => undoableMountOperations.has(change.what));
    return plan.state === 'done' && (operationSourceOf(operation) === 'command' || changesOnlyNames) ? plan : undefined;
  } catch (error) {
    if (isOffshoreError(error, 'pruned') || isOffshoreError(error, 'not-found')) return undefined;
    throw error;
  }
}
