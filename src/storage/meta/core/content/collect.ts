// Condemns chunks: the one way by which a seeder may ever delete something that was written (docs/ARCHITECTURE.md, "Deletion").
// A chunk referenced now, or unreferenced for less than the grace, is skipped here whatever the leader saw.

import { assert } from '../../../../base/assert.ts';
import type { CommandResult, CondemnItem } from '../command.ts';
import type { Context } from '../context.ts';
import { emitFeed } from './feed.ts';
import { collectionFact, noCollection } from '../records/records-facts.ts';
import { type ChunkRow, chunkTable, type ClassChunk, condemnedTable, unreferencedTable } from '../records/records-content.ts';
import { eraseLoggedBodies } from './logged-bodies.ts';

/** Marks what an administrator does not want to wait for; the leader's duties do the rest. */
export function collectNow(context: Context, what: 'history' | 'chunks'): CommandResult {
  const { draft, index, age } = context;
  const fact = draft.get(collectionFact, 'only') ?? noCollection;
  draft.put(collectionFact, 'only', what === 'history' ? { ...fact, dropHistoryThrough: index } : { ...fact, dropChunksBefore: { index, age }, purgeThrough: index });
  if (what === 'chunks') eraseLoggedBodies(context);
  return { kind: 'done' };
}

export function condemn(context: Context, chunks: readonly CondemnItem[], grace: 'kept' | 'skipped'): CommandResult {
  let accepted = 0;
  for (const item of chunks) {
    const row = context.draft.get(chunkTable, item);
    if (row !== undefined && (row.count > 0 || !graceOver(context, row, grace))) continue;
    condemnOne(context, item, row);
    accepted += 1;
  }
  // Whoever does not wait for the grace wants the space, which a quarantine would keep.
  const fact = context.draft.get(collectionFact, 'only') ?? noCollection;
  const isWanted = accepted > 0 || (context.level >= 2 && chunks.length === 0);
  if (grace === 'skipped' && isWanted) context.draft.put(collectionFact, 'only', { ...fact, purgeThrough: context.index });
  return { kind: 'counted', accepted, skipped: chunks.length - accepted };
}

/** A chunk the state does not know was reported by a seeder as fresh for longer than the grace: there is nothing to wait for. */
function graceOver(context: Context, row: ChunkRow, grace: 'kept' | 'skipped'): boolean {
  return row.idle === undefined || grace === 'skipped' || row.idle + context.settings.collectGraceMs <= context.age;
}

/** A chunk whose last reference the running command released. */
export function condemnIdle(context: Context, chunk: ClassChunk): void {
  const row = context.draft.get(chunkTable, chunk);
  if (row?.idle !== undefined) condemnOne(context, { ...chunk, bytes: row.bytes }, row);
}

function condemnOne(context: Context, item: CondemnItem, row: ChunkRow | undefined): void {
  const { draft } = context;
  const bytes = row?.feed === 'live' ? row.bytes : item.bytes;
  if (row?.idle !== undefined) draft.remove(unreferencedTable, { ...item, idle: row.idle });
  if (row?.condemned !== undefined) draft.remove(condemnedTable, { ...item, index: row.condemned });
  draft.put(chunkTable, item, { count: 0, bytes, feed: 'not-live', condemned: context.index });
  draft.put(condemnedTable, { ...item, index: context.index }, true);
  emitFeed(context, { classCode: item.classCode, chunk: item.chunk, bytes, what: row?.feed === 'live' ? 'condemned-live' : 'condemned-fresh' });
}

/** Forgets condemnations below the horizon: every stamp they could still refuse is refused for its age already. */
export function forgetCondemned(context: Context, chunks: readonly ClassChunk[]): CommandResult {
  const { draft } = context;
  let accepted = 0;
  for (const item of chunks) {
    const row = draft.get(chunkTable, item);
    if (row?.condemned === undefined || row.condemned >= context.horizon) continue;
    const { condemned, ...rest } = row;
    draft.remove(condemnedTable, { ...item, index: condemned });
    if (row.feed === 'live') {
      draft.put(chunkTable, item, rest);
    } else {
      assert(row.count === 0 && row.idle === undefined, 'a condemned chunk has no references');
      draft.remove(chunkTable, item);
    }
    accepted += 1;
  }
  return { kind: 'counted', accepted, skipped: chunks.length - accepted };
}
