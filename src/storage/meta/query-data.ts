// Questions of collection: what may be condemned or forgotten, and what a seeder may delete.

import type { ChunkId, ClusterAge, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkVerdict } from '../../model/feed.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import { horizonIndex, stampsBefore } from './core/horizon.ts';
import { readHex, readU16, u64 } from './core/records/key.ts';
import { collectionFact, noCollection, settingsFact } from './core/records/records-facts.ts';
import { chunkTable, type ClassChunk, condemnedTable, unreferencedTable } from './core/records/records-content.ts';
import { keptChunksBefore } from './core/recovered.ts';
import { defaultSettings } from './core/settings.ts';
import { clockOf, mustBeFounded, type PinnedView } from './pinned-view.ts';
import type { CondemnableChunk, StrayBounds } from './query-types.ts';

export async function condemnable(view: PinnedView, limit: number, grace: 'kept' | 'skipped' | 'marked', age: ClusterAge = clockOf(view)): Promise<readonly CondemnableChunk[]> {
  mustBeFounded(view);
  const { collectGraceMs } = view.get(settingsFact, 'only') ?? defaultSettings;
  const marked = (view.get(collectionFact, 'only') ?? noCollection).dropChunksBefore;
  const youngest = { kept: age - collectGraceMs, skipped: age, marked: marked.index === 0 ? -1 : marked.age }[grace];
  if (youngest < 0) return [];
  const found = await view.scan(unreferencedTable, { to: u64(youngest + 1) }, Math.min(limit, limits.entryChunkRefsMax));
  return found.map(({ body }) => {
    const name = classChunk(body);
    return { ...name, bytes: view.get(chunkTable, name)?.bytes ?? 0 };
  });
}

export function strayBounds(view: PinnedView, now: ClusterAge = clockOf(view)): StrayBounds {
  mustBeFounded(view);
  const { collectGraceMs: graceMs } = view.get(settingsFact, 'only') ?? defaultSettings;
  const { dropChunksBefore: marked } = view.get(collectionFact, 'only') ?? noCollection;
  return { graceMs, kept: keptChunksBefore(view, now), aged: stampsBefore(view, now - graceMs), hurried: marked.age + graceMs > now ? marked.index : 0 as LogIndex };
}

export async function forgettable(view: PinnedView, limit: number): Promise<readonly ClassChunk[]> {
  mustBeFounded(view);
  const horizon = horizonIndex(view, clockOf(view));
  const found = await view.scan(condemnedTable, { to: u64(horizon) }, Math.min(limit, limits.entryChunkRefsMax));
  return found.map(({ body }) => classChunk(body));
}

/** Rows of both tables: a number of 8 bytes, the class, the chunk. */
export function classChunk(body: string): ClassChunk {
  return { classCode: readU16(body, 8) as ClassCode, chunk: readHex(body, 10, 32) as ChunkId };
}

export async function verdicts(view: PinnedView, classCode: ClassCode, chunks: readonly ChunkId[]): Promise<readonly ChunkVerdict[]> {
  mustBeFounded(view);
  return (await view.getMany(chunkTable, chunks.map((chunk) => ({ classCode, chunk })))).map((row): ChunkVerdict => {
    if (row === undefined) return { kind: 'unknown' };
    if (row.count > 0 || row.feed === 'live' || row.condemned === undefined) return { kind: 'live' };
    return { kind: 'condemned', index: row.condemned as LogIndex };
  });
}
