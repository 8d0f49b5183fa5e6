// Runs the operations of a batch one after the other, each whole or not at all, and exactly once within its session.
// Decides nothing about the namespace itself: the file of each operation does.

import { unreachable } from '../../../base/assert.ts';
import { levelOfOperation, type GroupedOperation, type Operation, type Outcome, type SingleOperation } from '../../../model/operation.ts';
import type { WriteBackInfo } from '../../../model/tree-lease.ts';
import { checkUserQuotas } from './accounts/user-quota.ts';
import { stampArrivals } from './namespace/arrivals.ts';
import { attach, copyNode, linkNode } from './namespace/attach.ts';
import { setPolicy } from './namespace/attributes.ts';
import type { BatchCommand, SessionMark } from './command.ts';
import { type Context, Refusal, refusal, type Steps } from './context.ts';
import { setExtended } from './namespace/extended.ts';
import { appendToJournal, supersedeFile } from './journal/append.ts';
import { link } from './namespace/link.ts';
import { dropLock, takeLock } from './leases/locks.ts';
import { makeDirectory, makeSymlink } from './namespace/make.ts';
import { noteChange } from './history/note-change.ts';
import { copy, publish } from './namespace/publish.ts';
import { isStorable } from './codec/outcome-codec.ts';
import { remove } from './namespace/remove.ts';
import { rename } from './namespace/rename.ts';
import { acknowledge, areSequences, hasRoom, remember, remembered } from './sessions.ts';
import { setRetention } from './retention/set-retention.ts';
import { checkQuotas, setQuota, weighReturned } from './namespace/tree-quota.ts';
import { dropSnapshot, makeSnapshot } from './history/snapshots.ts';
import { takeBack } from './history/take-back.ts';
import { beginWriteBack, checkWriteBackOperation, endWriteBack, prepareWriteBackOperation, type WriteBackLeases } from './leases/write-back.ts';
import { checkUnleased, dropLease, renewLease, takeLease } from './leases/tree-leases.ts';
import { closeUpload, openUpload, stage } from './content/uploads.ts';
import { isUnrestrictedRoot } from '../../../model/permission.ts';
import { authorizeOperation } from './access/authorize.ts';
import { PermissionChecker } from './access/permission-checker.ts';
import { rowsToAuthorize } from './s3/hidden-rights.ts';
import { setAttributesMasked } from './s3/private-modes.ts';
import { applyBucketRules, beginOperationTracking } from './s3/rules.ts';
import { markUnreadMoves } from './access/unread-moves.ts';
import { editLock } from './leases/edit-locks.ts';
import { markForeignMoves } from './sharing/foreign-moves.ts';
import { reassignChanged } from './accounts/heirs.ts';
import { checkNewBoundary, withNodeToPlace } from './sharing/crossing.ts';
import { restoreNode } from './sharing/restored-nodes.ts';
import { noteGuardedChanges } from './sharing/tree-guards.ts';

/** One step an operation. Throws `TreesLeased` when one comes into a tree that another client has a lease on: then the batch waits (`whole-batch.ts`). */
export function runBatch(context: Context, batch: BatchCommand): Steps<readonly Outcome[]> {
  context.lastBundle = undefined;
  return batch.session === undefined ? runAll(context, batch) : runInSession(context, batch, batch.session);
}

function* runAll(context: Context, batch: BatchCommand): Steps<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const operation of batch.operations) {
    outcomes.push(operation.kind === 'together' ? yield* runGroup(context, batch, operation) : runSingle(context, batch, operation));
    yield;
  }
  return outcomes;
}

interface Run {
  readonly first: number;
  readonly outcomes: Outcome[];
}

function* runInSession(context: Context, batch: BatchCommand, session: SessionMark): Steps<Outcome[]> {
  if (!areSequences(session.firstSequence, batch.operations.length)) return batch.operations.map(() => unstorable('sequence numbers'));
  const row = acknowledge(context, session.id, session.firstUnacked);
  // Whether an expired session ran this before is forgotten, so it must not run now.
  if (row === undefined) return batch.operations.map(() => unknownOutcome(session));
  const outcomes: Outcome[] = [];
  const runs: Run[] = [];
  const room = hasRoom(row, batch.operations.length);
  for (const [i, operation] of batch.operations.entries()) {
    const sequence = session.firstSequence + i;
    const known = sequence < row.firstUnacked ? unknownOutcome(session) : remembered(context, session.id, row, sequence);
    if (known !== undefined || !room) {
      outcomes.push(known ?? { ok: false, code: 'overloaded', details: { session: session.id } });
      continue;
    }
    if (i > 0) yield;
    const outcome = operation.kind === 'together' ? yield* runGroup(context, batch, operation) : runSingle(context, batch, operation);
    outcomes.push(outcome);
    const last = runs.at(-1);
    if (last !== undefined && last.first + last.outcomes.length === sequence) last.outcomes.push(outcome);
    else runs.push({ first: sequence, outcomes: [outcome] });
  }
  remember(context, session.id, row, runs);
  return outcomes;
}

function unknownOutcome(session: SessionMark): Outcome {
  return { ok: false, code: 'outcome-unknown', details: { session: session.id } };
}

/** The counters that a refused operation restores. */
type Start = Pick<Context, 'feedEvents' | 'position'>;

/** No generator, unlike `runGroup`: most operations are single, and each level of generators costs them time and memory. */
function runSingle(context: Context, batch: BatchCommand, operation: SingleOperation): Outcome {
  const start = begin(context);
  try {
    checkLevel(context, operation);
    return finish(context, start, withinQuotas(context, performOne(context, batch, operation)));
  } catch (error) {
    return finish(context, start, refused(error));
  }
}

function* runGroup(context: Context, batch: BatchCommand, operation: Extract<Operation, { kind: 'together' }>): Steps<Outcome> {
  const start = begin(context);
  try {
    checkLevel(context, operation);
    return finish(context, start, withinQuotas(context, yield* performAll(context, batch, operation)));
  } catch (error) {
    return finish(context, start, refused(error));
  }
}

function begin(context: Context): Start {
  context.draft.savepoint();
  if (context.weighed.size > 0) context.weighed = new Map();
  context.ownedBefore = undefined;
  context.gainedOwners = undefined;
  return { feedEvents: context.feedEvents, position: context.position };
}

function finish(context: Context, { feedEvents, position }: Start, performed: Outcome): Outcome {
  const outcome = storable(context, performed);
  context.wallMs = context.enteredMs;
  context.given = undefined;
  context.running = undefined;
  if (context.inspections !== undefined) context.inspections.isWriteBack = false;
  if (!outcome.ok) {
    context.draft.rollback();
    context.feedEvents = feedEvents;
    context.position = position;
  }
  context.position += 1;
  return outcome;
}

function checkLevel({ level }: Context, operation: Operation): void {
  const needed = levelOfOperation(operation);
  if (needed > level) throw refusal('version-unsupported', { level, needed });
}

function withinQuotas(context: Context, outcome: Outcome): Outcome {
  if (outcome.ok) checkQuotas(context);
  if (outcome.ok) checkUserQuotas(context);
  return outcome;
}

/** Throws any other error again. */
function refused(error: unknown): Outcome {
  if (error instanceof Refusal) return { ok: false, code: error.code, details: error.details };
  throw error;
}

/** Each is a change of its own, in the place that it would have in a batch, so that readers of changes need not know of groups. */
function* performAll(context: Context, batch: BatchCommand, { operations, done }: Extract<Operation, { kind: 'together' }>): Steps<Outcome> {
  const telling = done === undefined ? undefined : beginWriteBack(context, batch);
  if (context.inspections !== undefined) context.inspections.isWriteBack = telling !== undefined;
  let last: Outcome = unstorable('no operation');
  for (const [at, operation] of operations.entries()) {
    if (at > 0) context.position += 1;
    if (operation.kind !== 'take-back') weighReturned(context);
    const before = done?.[at];
    last = tryOne(() => (telling === undefined || before === undefined ? performOne(context, batch, operation) : performTold(context, batch, operation, { telling, done: before })));
    if (!last.ok) return { ...last, details: { ...last.details, refused: at } };
    yield;
  }
  if (telling !== undefined) endWriteBack(context, telling);
  // The holder has acknowledged these changes already, so a user's quota must not refuse them.
  if (telling !== undefined) context.ownedBefore = undefined;
  return last;
}

function performTold(context: Context, batch: BatchCommand, operation: GroupedOperation, told: { readonly telling: WriteBackLeases; readonly done: WriteBackInfo }): Outcome {
  prepareWriteBackOperation(context, told.telling, operation, told.done);
  const outcome = performNoted(context, batch, judged(context, operation, 'unhindered'));
  checkWriteBackOperation(context);
  return outcome;
}

function tryOne(work: () => Outcome): Outcome {
  try {
    return work();
  } catch (error) {
    return refused(error);
  }
}

function performOne(context: Context, batch: BatchCommand, operation: SingleOperation): Outcome {
  checkUnleased(context, operation);
  const permitted = judged(context, operation, 'by-mode');
  checkNewBoundary(context, permitted);
  return performNoted(context, batch, withNodeToPlace(context, permitted));
}

/** Throws `permission-denied`. */
function judged(context: Context, operation: SingleOperation, owners: 'by-mode' | 'unhindered'): SingleOperation {
  const { actor } = context;
  // Root's chown clears set-id bits too; on a mount the kernel has done that.
  const isChown = owners === 'by-mode' && operation.kind === 'set-attributes' && (operation.change.uid ?? operation.change.gid) !== undefined;
  return actor === undefined || (isUnrestrictedRoot(actor) && !isChown) ? operation : authorizeOperation(context, new PermissionChecker(rowsToAuthorize(context, actor, operation), actor, owners), operation);
}

/** With its row in the table of changes. */
function performNoted(context: Context, batch: BatchCommand, operation: SingleOperation): Outcome {
  if (context.touched.size > 0) context.touched = new Map();
  context.moved = undefined;
  const running = beginOperationTracking(context, operation, batch.operation);
  context.running = running;
  const outcome = perform(context, batch, operation);
  if (outcome.ok && outcome.ino !== undefined && operation.kind === 'publish' && batch.holder !== undefined) supersedeFile(context, batch, outcome.ino);
  if (outcome.ok) stampArrivals(context, operation);
  if (outcome.ok) markForeignMoves(context, operation);
  if (outcome.ok) markUnreadMoves(context, operation);
  if (outcome.ok && running !== undefined) applyBucketRules(context, running, outcome);
  if (outcome.ok && context.touched.size > 0) noteChange(context, { batch, operation, outcome });
  if (outcome.ok) noteGuardedChanges(context, operation, outcome);
  if (outcome.ok) reassignChanged(context);
  return outcome;
}

/** The outcome, if it and everything that the operation wrote has a stored form; every tracker comes to the same answer. */
function storable(context: Context, outcome: Outcome): Outcome {
  if (outcome.ok) return context.draft.seal() === 'sealed' ? outcome : unstorable('rows');
  return isStorable(outcome) ? outcome : unstorable('outcome');
}

function unstorable(what: string): Outcome & { readonly ok: false } {
  return { ok: false, code: 'bad-request', details: { reason: 'cannot be stored', what } };
}

function perform(context: Context, batch: BatchCommand, operation: SingleOperation): Outcome {
  switch (operation.kind) {
    case 'make-directory': return makeDirectory(context, operation);
    case 'publish': return publish(context, operation);
    case 'open-upload': return openUpload(context, operation);
    case 'stage': return stage(context, operation);
    case 'close-upload': return closeUpload(context, operation);
    case 'rename': return rename(context, operation);
    case 'copy': return copy(context, operation);
    case 'symlink': return makeSymlink(context, operation);
    case 'remove': return remove(context, operation);
    case 'set-attributes': return setAttributesMasked(context, operation);
    case 'set-policy': return setPolicy(context, operation);
    case 'set-quota': return setQuota(context, operation);
    case 'set-retention': return setRetention(context, operation);
    case 'set-extended': return setExtended(context, operation);
    case 'link': return link(context, operation);
    case 'take-lock': return takeLock(context, operation, batch.user);
    case 'drop-lock': return dropLock(context, operation);
    case 'edit-lock': return editLock(context, operation, batch.user);
    case 'take-lease': return takeLease(context, operation, batch);
    case 'renew-lease': return renewLease(context, operation, batch);
    case 'drop-lease': return dropLease(context, operation, batch);
    case 'journal': return appendToJournal(context, operation, batch);
    case 'take-back': return takeBack(context, operation, batch.operation);
    case 'copy-node': return operation.restored !== undefined ? restoreNode(context, operation, operation.restored) : operation.link ? linkNode(context, operation) : copyNode(context, operation);
    case 'attach': return attach(context, operation);
    case 'make-snapshot': return makeSnapshot(context, operation, batch.user);
    case 'drop-snapshot': return dropSnapshot(context, operation);
    default: return unreachable(operation);
  }
}
