// Selects a point, and reads its state and its chunks. Nothing here writes to the target.

import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import { shellWord } from '../../base/shell-word.ts';
import type { ChunkToRead } from '../../client/read/chunk-reader.ts';
import type { PointChoice, PointInfo, StateBlock } from '../../model/backup.ts';
import { serialOf } from '../store/objects.ts';
import { type BlockRef, listPointNames, type Point, readBlockRefs, readPoints } from '../store/points.ts';
import type { Repository } from '../store/repository.ts';

export type { PointChoice };

export interface SelectedPoint {
  readonly point: Point;
  /** An incomplete point that would otherwise have been selected. */
  readonly newer: Point | undefined;
  /** The number of the newest point, if it cannot be read. */
  readonly unreadable: number | undefined;
}

export function pointInfoOf({ name, index, wallMs, missingBytes }: Point): PointInfo {
  return { number: serialOf(name), index, wallMs, missingBytes };
}

/** Newest first. A binary search finds the start of a time, so that an old date does not cost a read of every point. */
export async function* listPoints(
  repository: Repository,
  from: PointChoice | undefined,
  signal: AbortSignal,
): AsyncGenerator<PointInfo, void, undefined> {
  const store = { cipher: repository.cipher, target: repository.target.originals ?? repository.target };
  const current = new Set(await listPointNames(repository, signal));
  const names = (await listPointNames(store, signal)).filter(
    (name) => from?.kind !== 'number' || serialOf(name) <= from.number,
  );
  let [start, end] = [0, names.length];
  while (from?.kind === 'time' && start < end) {
    const middle = (start + end) >> 1;
    const { value } = await readPoints(store, names.slice(middle), signal).next();
    if (value !== undefined && value.wallMs > from.wallMs) start = middle + 1;
    else end = middle;
  }
  for await (const point of readPoints(store, names.slice(start), signal))
    yield { ...pointInfoOf(point), ...(!current.has(point.name) && { isDeleted: true }) };
}

export async function selectPoint(
  repository: Repository,
  choice: PointChoice,
  signal: AbortSignal,
): Promise<SelectedPoint> {
  const {
    cipher,
    target: { url, originals: target = repository.target },
  } = repository;
  const names = await listPointNames({ target }, signal);
  await repository.index.refresh(signal);
  const candidates = names.filter((name) => choice.kind === 'time' || serialOf(name) === choice.number);
  let newer: Point | undefined;
  let unreadable = candidates[0] === undefined ? undefined : serialOf(candidates[0]);
  for await (const point of readPoints({ target, cipher }, candidates, signal)) {
    if (serialOf(point.name) === unreadable) unreadable = undefined;
    if (choice.kind === 'time' && point.wallMs > choice.wallMs) continue;
    if (point.missingBytes === 0) return { point, newer, unreadable };
    newer ??= point;
  }
  if (newer !== undefined) return { point: newer, newer: undefined, unreadable };
  if (unreadable !== undefined)
    throw new OffshoreError(
      'backup-damaged',
      { hint: listHint(url) },
      { message: `Point ${unreadable} cannot be read` },
    );
  if (names.length === 0)
    throw new OffshoreError(
      'not-found',
      {},
      { message: `The backup in ${url} has no point yet: its first round has not finished` },
    );
  throw new OffshoreError('not-found', { hint: listHint(url) }, { message: `The backup in ${url} has no such point` });
}

/** Yields the blocks in key order. Throws `backup-damaged` if one is lost. */
export async function* readPointState(
  repository: Repository,
  point: Point,
  signal: AbortSignal,
): AsyncGenerator<StateBlock, void, undefined> {
  const damaged = () =>
    new OffshoreError(
      'backup-damaged',
      { hint: `Select an earlier one with --point. ${listHint(repository.target.url)}` },
      { message: `Both copies of some metadata of point ${serialOf(point.name)} are lost` },
    );
  const refs = await readBlockRefs(repository, point, signal);
  if (refs === undefined) throw damaged();
  let position = 0;
  for await (const { bytes } of repository.readMetadata(
    refs.map(({ id }) => id),
    signal,
  )) {
    if (bytes === undefined) throw damaged();
    yield { ...(refs[position++] as BlockRef), rows: bytes };
  }
}

function listHint(url: string): string {
  return `To list the points: offshore backup points ${shellWord(url)}`;
}

type ChunkSource = (chunk: ChunkToRead, signal: AbortSignal) => Promise<Uint8Array>;

/** For a client's `chunkSource`. */
export function chunkSourceOf(repository: Repository): ChunkSource {
  return cachingBundles(async ({ path, chunk, bytes }, signal) => {
    const found = await repository.read({ id: chunk, bytes }, signal);
    if (found !== undefined) return found;
    const hint =
      'Its directory was skipped, the point is incomplete, or the target is damaged. Other files are not affected.';
    throw new OffshoreError('backup-damaged', { path, hint }, { message: 'The content is missing from the backup' });
  });
}

/** The files of a bundle share one read. */
export function cachingBundles(read: ChunkSource): ChunkSource {
  const recent = new LruCache<ChunkId, Uint8Array>(limits.backupCacheBytes, { weightOf: ({ length }) => length });
  return async (wanted, signal) => {
    const found = (wanted.isBundle && recent.get(wanted.chunk)) ?? (await read(wanted, signal));
    if (wanted.isBundle) recent.set(wanted.chunk, found);
    return found;
  };
}
