// Frees space in two steps. A pack is first retired, so that new rounds stop relying on it. It is deleted a day later,
// if a fresh survey of all points finds no use for it. That outlasts the round of a runner that has lost its lock.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import type { KeepPolicy } from '../../model/backup.ts';
import { keptPoints } from '../core/forgetting.ts';
import { isActive, type Pack } from '../store/blob-table.ts';
import { twinsOf } from '../store/objects.ts';
import { listPointNames } from '../store/points.ts';
import type { Repository } from '../store/repository.ts';
import { repack, type Survey, surveyPoints } from './survey.ts';

export interface PruneResult {
  readonly forgottenPoints: number;
  readonly freedBytes: number;
  /** The size of the packs that a later run will delete. */
  readonly retiredBytes: number;
}

/** `repacks`: also rewrites packs that are small or less than half used, which costs transfers. */
export async function pruneBackup(
  repository: Repository,
  { keep, nowMs, repacks }: { readonly keep: KeepPolicy; readonly nowMs: number; readonly repacks: boolean },
  signal: AbortSignal,
): Promise<PruneResult> {
  const { target, index } = repository;
  const names = await listPointNames(repository, signal);
  await index.refresh(signal);
  const { points } = await surveyPoints(repository, names, signal);
  // A first upload is under way, or the target is too damaged to tell what is needed.
  if (points[0] === undefined || points[0].isDamaged || points[0].name !== names[0])
    return { forgottenPoints: 0, freedBytes: 0, retiredBytes: 0 };
  // A point that a wrong clock has put into the future must not use up an hour, a day or a month.
  const future = points.filter(({ wallMs }) => wallMs > nowMs + limits.clockToleranceMs);
  const counted = points.filter((point) => !future.includes(point));
  const kept = new Set([...keptPoints(future, keep), ...keptPoints(counted, keep)]);
  // A point that cannot be read today may be readable tomorrow, so it stays until a newer one has become too old.
  const tooOld = points[points.findLastIndex(({ name }) => kept.has(name)) + 1]?.name ?? '';
  const readable = new Set(points.map(({ name }) => name));
  const forgotten = new Set(names.filter((name) => (readable.has(name) ? !kept.has(name) : name < tooOld)));
  await forEachLimit(
    [...forgotten].flatMap(twinsOf),
    limits.backupRequestsInFlight,
    (name, inner) => target.delete(name, inner),
    signal,
  );

  // Deleting comes before any write, so that it also works in a full target.
  const keptNames = names.filter((name) => !forgotten.has(name));
  const { usedBytes } = await surveyPoints(repository, keptNames, signal);
  const expired = index.packs.filter(
    ({ name, retiredMs = nowMs }) => nowMs - retiredMs >= limits.backupRetiredMs && !usedBytes.has(name),
  );
  await forEachLimit(
    expired,
    limits.backupRequestsInFlight,
    async (pack, inner) => {
      await target.delete(pack.name, inner);
      index.set({ ...pack, bytes: 0, entries: emptyBytes });
    },
    signal,
  );

  if (repacks) {
    for (const pack of wastefulPacks(index.packs, usedBytes)) index.retire(pack);
    await index.save(signal);
    await repack(repository, await surveyPoints(repository, keptNames, signal), signal);
  }
  if (expired.length > 0) await index.compact('all', signal);
  return {
    forgottenPoints: forgotten.size,
    freedBytes: sizeOfPacks(expired),
    retiredBytes: sizeOfPacks(index.packs.filter((pack) => !isActive({ pack }))),
  };
}

export function sizeOfPacks(packs: readonly Pack[]): number {
  return packs.reduce((sum, { bytes }) => sum + bytes, 0);
}

function wastefulPacks(packs: readonly Pack[], usedBytes: Survey['usedBytes']): readonly Pack[] {
  const active = packs.filter((pack) => isActive({ pack }));
  const isSmall = ({ bytes }: Pack): boolean => bytes < limits.backupSmallObjectBytes;
  const mergesSmall = active.filter(isSmall).length > limits.backupSmallObjectsMax;
  return active.filter((pack) => (usedBytes.get(pack.name) ?? 0) < pack.bytes / 2 || (mergesSmall && isSmall(pack)));
}
