// Forgets changes whose time is over, with the versions that they replaced. The leader names them, and each is looked at again here
// (docs/ARCHITECTURE.md, "History").

import { limits } from '../../../../base/limits.ts';
import type { CommandResult } from '../command.ts';
import type { Context } from '../context.ts';
import { awaitsEvents } from '../s3/event-queues.ts';
import { forgetChange } from './note-change.ts';
import type { Since } from '../records/record-parts.ts';
import { changeTable, type ChangeRow } from '../records/records-change.ts';
import { dayMarkTable, dayOf } from '../records/records-cluster.ts';
import { collectionFact, noCollection } from '../records/records-facts.ts';
import { isKeptLonger } from '../retention/retention.ts';
import { forgetVersion } from './snapshots.ts';
import { forgetNames } from '../namespace/tree.ts';

/**
 * Oldest first. Ends early when the command has released as much as one may. What a directory keeps longer than the cluster stays, change and all, and
 * is named again later: `prunedThrough` moves past it.
 */
export function prune(context: Context, changes: readonly Since[], age: 'kept' | 'skipped'): CommandResult {
  const { draft } = context;
  const fact = draft.get(collectionFact, 'only') ?? noCollection;
  let { prunedThrough, prunedWallMs } = fact;
  let accepted = 0;
  let released = 0;
  for (const change of changes) {
    const row = draft.get(changeTable, change);
    if (row === undefined || !isOld(context, row, age) || awaitsEvents(draft, change)) continue;
    if (released >= limits.entryChunkRefsMax) break;
    const isKept = age === 'kept' && isKeptLonger(draft, change, row, context);
    if (isKept && change.index <= prunedThrough) continue;
    if (!isKept) released += pruneChange(change.index <= fact.dropHistoryThrough ? { ...context, forGood: true } : context, change, row);
    if (change.index > prunedThrough) [prunedThrough, prunedWallMs] = [change.index, row.wallMs];
    accepted += 1;
  }
  draft.put(collectionFact, 'only', { ...fact, prunedThrough, prunedWallMs });
  if (prunedThrough > fact.prunedThrough) draft.put(dayMarkTable, dayOf(prunedWallMs), { index: prunedThrough, wallMs: prunedWallMs });
  return { kind: 'counted', accepted, skipped: changes.length - accepted };
}

/** Answers how much work it was, in chunk references. */
function pruneChange(context: Context, change: Since, row: ChangeRow): number {
  const { draft } = context;
  let released = 0;
  for (const of of row.records) {
    released += forgetVersion(context, { of, until: change });
    if (of.kind === 'dirent') forgetNames(draft, of.parent, change.index);
  }
  draft.remove(changeTable, change);
  forgetChange(draft, row);
  return released;
}

function isOld(context: Context, row: ChangeRow, age: 'kept' | 'skipped'): boolean {
  return age === 'skipped' || row.age + context.settings.historyAgeMs <= context.age;
}
