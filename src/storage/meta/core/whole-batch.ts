// Applies a batch as far as it can go, unless it enters a tree that is leased to another client, or needs the leader to
// inspect a tree. In those cases the whole batch is rolled back, its session does not record it, and the leader proposes
// it again.

import type { Ino } from '../../../base/ids.ts';
import { requesterName } from '../../../model/access.ts';
import { singlesOf } from '../../../model/operation.ts';
import { runBatch } from './batch.ts';
import type { BatchCommand, CommandResult } from './command.ts';
import { type Context, type Inspections, Refusal, type Steps } from './context.ts';
import { foundedFact } from './records/records-facts.ts';
import { leasesOf, TreesLeased } from './leases/tree-leases.ts';
import { treesChanged } from './leases/tree-footprint.ts';
import { actorOfBatch } from './access/batch-user.ts';
import { mayRestore, rebindKeys } from './access/restored-keys.ts';
import { rebindGrants } from './sharing/grants.ts';
import { isS3 } from './s3/actor.ts';
import type { TreeQuestion } from './sharing/records.ts';
import { guardTrees } from './sharing/tree-guards.ts';
import { toDisplayedOutcomes } from './stored-texts.ts';

export const noTrees: ReadonlySet<Ino> = new Set();

export function* applyBatch(context: Context, batch: BatchCommand): Steps<CommandResult> {
  if (context.draft.get(foundedFact, 'only') === undefined)
    return { kind: 'batch', outcomes: batch.operations.map(() => ({ ok: false, code: 'starting', details: {} })) };
  try {
    context.actor = context.level < 4 ? undefined : actorOfBatch(context, batch);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { kind: 'refused', code: error.code, details: error.details };
  }
  context.credential = batch.by === undefined ? undefined : requesterName(batch.by);
  context.draft.follower = context.level < 5 ? undefined : context.actor?.uid;
  const leased = context.level < 3 ? noTrees : leasedToOthers(context, batch);
  context.inspections = inspectionsFor(context, batch);
  const result: CommandResult =
    leased.size === 0 && context.inspections === undefined
      ? { kind: 'batch', outcomes: toDisplayedOutcomes(yield* runBatch(context, batch)) }
      : yield* applyOrRollBack(context, batch, leased);
  context.draft.follower = undefined;
  context.inspections = undefined;
  if (result.kind === 'batch' && mayRestore(context, batch)) {
    yield* rebindKeys(context);
    yield* rebindGrants(context);
  }
  context.credential = undefined;
  context.actor = undefined;
  return result;
}

function* applyOrRollBack(context: Context, batch: BatchCommand, leased: ReadonlySet<Ino>): Steps<CommandResult> {
  const { draft, feedEvents, position } = context;
  const reached = new Set<Ino>();
  const wanted = context.inspections?.wanted ?? new Map<Ino, TreeQuestion>();
  draft.hold();
  context.leased = leased;
  try {
    const outcomes = toDisplayedOutcomes(yield* runBatch(context, batch));
    if (wanted.size === 0 || draft.isRehearsal) return { kind: 'batch', outcomes };
    draft.rollbackHeld();
  } catch (error) {
    if (!(error instanceof TreesLeased)) throw error;
    draft.rollbackHeld();
    for (const ino of error.trees) reached.add(ino);
  } finally {
    draft.release();
    context.leased = noTrees;
  }
  context.feedEvents = feedEvents;
  context.position = position;
  context.wallMs = context.enteredMs;
  context.given = undefined;
  if (reached.size === 0) {
    guardTrees(context, wanted.keys());
    const uninspected = [...wanted].map(([top, question]) => `${top} ${question}`);
    return { kind: 'refused', code: 'busy', details: { uninspected, index: context.index, uid: context.actor?.uid } };
  }
  // Collect all leases that the batch is known to need, so that the leader can recall them at once.
  for (const operation of singlesOf(batch.operations)) {
    for (const ino of treesChanged(draft, operation, leased)) reached.add(ino);
    yield;
  }
  return { kind: 'refused', code: 'leased', details: { trees: [...reached].map(String) } };
}

/** Only these operations can cross a boundary, or draw one. */
const crossingKinds: ReadonlySet<string> = new Set(['rename', 'link', 'attach', 'take-back', 'set-attributes']);

/** S3 moves objects only to and from their older versions, which is no move for its user. */
function inspectionsFor({ level, actor }: Context, batch: BatchCommand): Inspections | undefined {
  if (level < 6 || actor === undefined || actor.uid === 0 || isS3(actor)) return undefined;
  if (!singlesOf(batch.operations).some(({ kind }) => crossingKinds.has(kind))) return undefined;
  return { user: actor, given: batch.inspections ?? [], wanted: new Map(), isWriteBack: false };
}

/**
 * Includes expired leases. The leader removes those first, so that their holders learn that other clients were
 * admitted.
 */
function leasedToOthers({ draft }: Context, { holder }: BatchCommand): ReadonlySet<Ino> {
  const leases = leasesOf(draft);
  return leases.length === 0
    ? noTrees
    : new Set(leases.flatMap((lease) => (lease.holder === holder ? [] : [lease.top])));
}
