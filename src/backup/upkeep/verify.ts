// Verifies a backup, and repairs what the target itself can repair. Lost blobs leave the index, so the next round stores
// them again if the cluster still has them.

import { forEachLimit, mapLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import { blobsOf, isActive, type Pack } from '../store/blob-table.ts';
import { damagedKeyObjects, type KeyMaterial, writeKeyObjects } from '../store/keys.ts';
import { type BackupStore, getSealed, putSealed, serialOf, twinsOf } from '../store/objects.ts';
import { findLostBlobs, readPackEntries } from '../store/pack-format.ts';
import { listPointNames } from '../store/points.ts';
import type { Repository } from '../store/repository.ts';
import { repack, type Survey, surveyPoints } from './survey.ts';

export interface VerifyOptions extends KeyMaterial {
  /** The share of the packs that is downloaded, decrypted and hashed. */
  readonly readShare: number;
  /** `report` writes nothing. */
  readonly mode: 'repair' | 'report';
}

export interface VerifyResult {
  readonly points: number;
  readonly packs: number;
  readonly readBytes: number;
  readonly damagedObjects: readonly string[];
  /** Packs that the index did not list. */
  readonly unindexedPacks: number;
  /** The numbers of the points that have lost data. */
  readonly damagedPoints: readonly number[];
  /** Why the bucket's object lock does not protect the backup. */
  readonly lockProblem?: string;
}

export async function verifyBackup(
  repository: Repository,
  options: VerifyOptions,
  signal: AbortSignal,
): Promise<VerifyResult> {
  const { index } = repository;
  const names = await listPointNames(repository, signal);
  await index.refresh(signal);
  const packs = index.packs.filter((pack) => isActive({ pack }));
  // Names are random, so any run of them is a random sample.
  const sorted = packs.toSorted((left, right) => (left.name < right.name ? -1 : 1));
  const first = Number.parseInt(repository.drawSecret().slice(0, 8), 16) % Math.max(1, packs.length);
  const sample = [...sorted, ...sorted].slice(first, first + Math.ceil(options.readShare * packs.length));
  await forEachLimit(sample, limits.backupChunksInFlight, (pack, inner) => readPack(repository, pack, inner), signal);
  const keys = await (options.mode === 'repair'
    ? writeKeyObjects(repository, options, signal)
    : damagedKeyObjects(repository, options.secret, signal));
  const twins = await mapLimit(
    names,
    limits.backupRequestsInFlight,
    (name, inner) => checkTwins(repository, name, options.mode, inner),
    signal,
  );
  const survey = await surveyPoints(repository, names, signal);
  if (options.mode === 'repair') await repack(repository, survey, signal);
  return {
    points: names.length,
    packs: packs.length,
    readBytes: sample.reduce((sum, { bytes }) => sum + bytes, 0),
    damagedObjects: [...keys, ...twins.flat(), ...index.damaged],
    unindexedPacks: index.adoptedPacks,
    damagedPoints: damagedPointsOf(names, survey),
  };
}

export function damagedPointsOf(names: readonly string[], { points }: Survey): readonly number[] {
  const undamaged = new Set(points.flatMap(({ name, isDamaged }) => (isDamaged ? [] : [name])));
  return names.filter((name) => !undamaged.has(name)).map(serialOf);
}

async function readPack(repository: Repository, pack: Pack, signal: AbortSignal): Promise<void> {
  const lost = await findLostBlobs(repository, blobsOf(pack), signal);
  if (lost.size > 0 || (await readPackEntries(repository, pack, signal)) === undefined)
    repository.index.markDamaged(pack.name, ({ id }) => lost.has(id));
}

/** Returns the names of the damaged copies. */
async function checkTwins(
  store: BackupStore,
  name: string,
  mode: VerifyOptions['mode'],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const copies = await Promise.all(twinsOf(name).map((twin) => getSealed(store, twin, signal)));
  const [damaged, intact] = [twinsOf(name).filter((_, at) => copies[at] === undefined), copies.find(Boolean)];
  if (mode === 'repair' && intact !== undefined)
    for (const twin of damaged) await putSealed(store, twin, intact, signal);
  return damaged;
}
