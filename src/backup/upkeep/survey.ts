// Compares points with the index: which blobs they need, which of those are lost, and which have too few copies in
// active packs. Verifying and pruning both build on it.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import type { Shape } from '../../base/shape.ts';
import { chunkListShape } from '../../model/backup.ts';
import type { PointSummary } from '../core/forgetting.ts';
import { isActive, type Pack, packEntryBytes } from '../store/blob-table.ts';
import type { BackupFormat } from '../store/objects.ts';
import { type BlobKind, copiesWanted } from '../store/pack-index.ts';
import { PackWriter } from '../store/pack-writer.ts';
import { blockListShape, readPoints } from '../store/points.ts';
import type { Repository } from '../store/repository.ts';

export interface SurveyedPoint extends PointSummary {
  /** It has lost something since it was written. */
  readonly isDamaged: boolean;
  readonly format: BackupFormat;
}

export interface Survey {
  readonly points: readonly SurveyedPoint[];
  /** The size of the needed blobs, by pack. */
  readonly usedBytes: ReadonlyMap<string, number>;
  /** Blobs that can be read, and must be copied because their packs are retired or their twins are lost. */
  readonly weak: ReadonlyMap<string, BlobKind>;
}

export async function surveyPoints(
  repository: Repository,
  names: readonly string[],
  signal: AbortSignal,
): Promise<Survey> {
  const [usedBytes, weak] = [new Map<string, number>(), new Map<string, BlobKind>()];
  const marks = new WeakMap<Pack, Uint8Array>();
  /** Returns false if the blob is lost. */
  const use = (id: string, kind: BlobKind): boolean => {
    const copies = repository.index.copiesOf(id).slice(0, copiesWanted[kind]);
    for (const { pack, number, start, end } of copies) {
      const marked = marks.get(pack) ?? new Uint8Array(pack.entries.length / packEntryBytes);
      if (marked[number] === 0)
        usedBytes.set(pack.name, (usedBytes.get(pack.name) ?? 0) + end - start + packEntryBytes);
      marks.set(pack, marked.fill(1, number, number + 1));
    }
    if (copies.length > 0 && copies.filter(isActive).length < copiesWanted[kind]) weak.set(id, kind);
    return copies.length > 0;
  };
  // Points share most of their lists.
  const isListWhole = new Map<string, boolean>();
  const useLists = async <Item>(
    ids: readonly string[],
    shape: Shape<readonly Item[]>,
    useItem: (item: Item) => boolean,
  ): Promise<boolean> => {
    for await (const { id, items } of repository.readLists(
      ids.filter((each) => !isListWhole.has(each)),
      shape,
      signal,
    ))
      isListWhole.set(id, [use(id, 'metadata'), ...(items?.map(useItem) ?? [false])].every(Boolean));
    return ids.every((id) => isListWhole.get(id));
  };
  const points: SurveyedPoint[] = [];
  for await (const { name, format, wallMs, blockLists, chunkLists, missingBytes } of readPoints(
    repository,
    names,
    signal,
  )) {
    const hasState = await useLists(blockLists, blockListShape, ({ id }) => use(id, 'metadata'));
    const hasChunks = await useLists(chunkLists, chunkListShape, ({ chunk }) => use(chunk, 'chunk'));
    const isDamaged = !hasState || (missingBytes === 0 && !hasChunks);
    points.push({ name, format, wallMs, isComplete: missingBytes === 0 && !isDamaged, isDamaged });
  }
  return { points, usedBytes, weak };
}

/** Copies the weak blobs into new packs. */
export async function repack(repository: Repository, { points, weak }: Survey, signal: AbortSignal): Promise<void> {
  await using writer = new PackWriter(repository, points[0]?.format ?? 1, signal);
  const idsOf = (kind: BlobKind): readonly string[] => [...weak.keys()].filter((id) => weak.get(id) === kind);
  for await (const { id, bytes } of repository.readMetadata(idsOf('metadata'), signal))
    if (bytes !== undefined) await writer.add(id, 'metadata', bytes);
  await writer.flush();
  await forEachLimit(
    idsOf('chunk'),
    limits.backupChunksInFlight,
    async (id, inner) => {
      const bytes = await repository.read({ id }, inner);
      if (bytes !== undefined) await writer.add(id, 'chunk', bytes);
    },
    signal,
  );
  await writer.flush();
  await repository.index.save(signal);
}
