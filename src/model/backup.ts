// Off-site backups as the trackers, the runner and the user interfaces know them: targets, their reports, and what a
// tracker lists for a round (src/backup/DESIGN.md).

import { OffshoreError } from '../base/errors.ts';
import { countText, durationText, sizeText } from '../base/human-format.ts';
import type { ChunkId, LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { blob, count, hexOf, listOf, maybe, type Shape, struct } from '../base/shape.ts';
import { type StandbyHealth, standbyHealthOf, type StandbyRecord } from './standby.ts';
import { type ClassCode, type StorageClass, widthOf } from './storage-class.ts';

/** For how many hours, days and months the last point is kept. */
export interface KeepPolicy {
  readonly hourly: number;
  readonly daily: number;
  readonly monthly: number;
}

export const defaultKeepPolicy: KeepPolicy = { hourly: 24, daily: 30, monthly: 12 };

export interface BackupSettings {
  readonly name: string;
  /** An absolute path, or the URL of a bucket with an optional prefix. */
  readonly url: string;
  /** `HOST` or `HOST (ID)` of the machine on which a directory was added. Other machines are not expected to have it. */
  readonly machine?: string;
  readonly everyMs: number;
  readonly overdueMs: number;
  /** Absent: nothing is ever deleted from the target. */
  readonly keep?: KeepPolicy;
  readonly state: 'active' | 'paused';
}

/** Host names change, and are often the same on all machines, so they count only if an id is missing. */
export function isSameMachine(left: string, right: string): boolean {
  const [[leftHost, leftId], [rightHost, rightId]] = [left.split(' '), right.split(' ')];
  return leftId === undefined || rightId === undefined ? leftHost === rightHost : leftId === rightId;
}

/** A target that is added again keeps its schedule, and what it keeps. */
export function newTargetSettings(
  { name, url, machine }: Required<Pick<BackupSettings, 'name' | 'url' | 'machine'>>,
  old: BackupSettings | undefined,
): BackupSettings {
  const { everyMs, overdueMs, keep } = old ?? {
    everyMs: limits.backupEveryMsDefault,
    overdueMs: limits.backupOverdueMsDefault,
    keep: defaultKeepPolicy,
  };
  return {
    name,
    url,
    ...(!isBucketUrl(url) && { machine }),
    everyMs,
    overdueMs,
    ...(keep && { keep }),
    state: 'active',
  };
}

/** Times are wall times of the trackers. */
export interface BackupReport {
  readonly addedMs: number;
  /** The newest complete point had every change up to this time. */
  readonly completeMs?: number;
  /** When a runner last reported. */
  readonly activeMs?: number;
  readonly dueMs?: number;
  readonly verifiedMs?: number;
  readonly prunedMs?: number;
  readonly storedBytes?: number;
  /** The bytes of chunks that the current or last round has not stored. */
  readonly missingBytes?: number;
  /** Points that were complete, and have lost data since. */
  readonly damagedPoints?: number;
  /** Why the last round failed. Empty if it succeeded. */
  readonly failure?: string;
}

/** Why a complete backup may not restore when it is needed. The state stores a risk as its position here. */
export const backupRisks = ['same-disk', 'old-secret', 'unlocked'] as const;
export type BackupRisk = (typeof backupRisks)[number];

export const riskTexts: Readonly<Record<BackupRisk, string>> = {
  'same-disk':
    "The backup is on the same disk as its server's data or system, and would be lost with it. Add it again on another disk.",
  'old-secret':
    'The current secret does not open this backup. Keep the old secret until the backup has had another round.',
  unlocked:
    'Object lock may not protect this backup. The bucket needs a default retention period, and the key needs s3:GetBucketObjectLockConfiguration, s3:GetObjectRetention and s3:PutObjectRetention. Then run: offshore backup verify',
};

export const keepOldSecretText =
  'Keep the old secret: the new one does not open an existing backup, such as a disk in a drawer, until that has had another round.';

export interface ConfiguredTarget {
  readonly settings: BackupSettings;
  readonly report: BackupReport;
  /** Both are recorded from format level 6. */
  readonly risks?: readonly BackupRisk[];
  readonly standbys?: readonly StandbyRecord[];
}

export function mustFindTarget(targets: readonly ConfiguredTarget[], name: string): ConfiguredTarget {
  const found = targets.find(({ settings }) => settings.name === name);
  if (found !== undefined) return found;
  const hint = 'To list the targets: offshore backup ls';
  throw new OffshoreError('not-found', { hint }, { message: `There is no backup target named ${name}` });
}

/** The part of a report that every user may see. */
export interface BackupHealth {
  readonly name: string;
  readonly state: 'ok' | 'paused' | 'failing';
  readonly isOverdue: boolean;
  readonly completeAgeMs?: number;
  readonly verifiedAgeMs?: number;
  readonly risks?: readonly BackupRisk[];
  readonly standbys?: readonly StandbyHealth[];
}

export function backupHealthOf(
  { settings: target, report, standbys = [] }: ConfiguredTarget,
  nowMs: number,
): BackupHealth {
  const following = standbys.filter(({ state }) => state === 'following');
  const { addedMs, completeMs, verifiedMs, failure } = report;
  const ageMs = nowMs - (completeMs ?? addedMs);
  return {
    name: target.name,
    state: target.state === 'paused' ? 'paused' : failure ? 'failing' : 'ok',
    // A time in the future was recorded by a wrong clock, and says nothing about the backup's age.
    isOverdue: ageMs > target.overdueMs || ageMs < -limits.clockToleranceMs,
    ...(completeMs !== undefined && { completeAgeMs: Math.max(0, nowMs - completeMs) }),
    ...(verifiedMs !== undefined && { verifiedAgeMs: Math.max(0, nowMs - verifiedMs) }),
    ...(following.length > 0 && { standbys: following.map((each) => standbyHealthOf(each, { ...target, nowMs })) }),
  };
}

export function overdueStandbysOf(backups: readonly BackupHealth[] = []): readonly StandbyHealth[] {
  return backups.flatMap(({ standbys = [] }) => standbys.filter(({ isOverdue }) => isOverdue));
}

export function backupAgeText({ completeAgeMs, verifiedAgeMs }: BackupHealth): string {
  if (completeAgeMs === undefined) return 'no complete backup yet';
  const verified = verifiedAgeMs === undefined ? '' : `, verified ${durationText(verifiedAgeMs)} ago`;
  return `complete as of ${durationText(completeAgeMs)} ago${verified}`;
}

/** What root should know about a target, besides its age. */
export function backupNotices({ settings, report, risks = [] }: ConfiguredTarget, nowMs: number): readonly string[] {
  const { addedMs, activeMs = addedMs, dueMs = 0, failure, missingBytes = 0, damagedPoints = 0 } = report;
  const warnings = risks.map((risk) => riskTexts[risk]);
  if (settings.state === 'paused') return [...warnings, 'Paused: nothing new is backed up.'];
  const isUnattended = !failure && nowMs - Math.max(activeMs, dueMs) > 3 * limits.backupRenewMs;
  return [
    ...warnings,
    ...(failure
      ? [`The last round failed: ${failure}`]
      : missingBytes > 0
        ? [`${sizeText(missingBytes)} left to upload.`]
        : []),
    ...(isUnattended ? ['No runner is working on this target. Start one with: offshore backup run'] : []),
    ...(damagedPoints > 0
      ? [`Damage in the target has cost some files of ${countText(damagedPoints, 'older point')}.`]
      : []),
  ];
}

export function unreadableText(bytes: number): string {
  return `${sizeText(bytes)} of data could not be read from the seeders. Everything else was backed up`;
}

/** For another S3 server. */
export interface RemoteCredentials {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly sessionToken?: string;
  readonly region?: string;
  /** PEM certificates to trust instead of the public authorities. */
  readonly ca?: string;
}

export interface TargetAddress {
  readonly url: string;
  readonly credentials?: RemoteCredentials;
}

export function isBucketUrl(url: string): boolean {
  return /^[a-z][\w+.-]*:/i.test(url);
}

/** Consecutive rows of the state. */
export interface StateBlock {
  readonly lastKey: Uint8Array;
  /** What its rows add to the state hash, as 32 hex digits. */
  readonly sum: string;
  readonly rows: Uint8Array;
}

/** What changes require of a round. `bookkeeping`: no new point. `skipping`: listing all chunks again. */
export const changeExtents = ['bookkeeping', 'data', 'skipping'] as const;
export type ChangeExtent = (typeof changeExtents)[number];

export interface StateBlockPage {
  readonly blocks: readonly StateBlock[];
  /** The key after which the range continues. */
  readonly next?: Uint8Array;
}

export const blockRowsShape = listOf(struct({ key: blob, value: blob }));

export const stateBlockPageShape = struct<StateBlockPage>({
  blocks: listOf(struct<StateBlock>({ lastKey: blob, sum: hexOf(16), rows: blob })),
  next: maybe(blob),
});

export interface ListedChunk {
  readonly chunk: ChunkId;
  readonly classCode: ClassCode;
  readonly bytes: number;
}

export const chunkListShape = listOf(
  struct<ListedChunk>({ chunk: hexOf(32) as unknown as Shape<ChunkId>, classCode: count(), bytes: count() }),
);

/** A restore can put copies on one seeder, from which they spread when more join. It cannot do that with shards. */
export function seedersNeededFor(storageClass: StorageClass): number {
  return storageClass.kind === 'ec' ? widthOf(storageClass) : 1;
}

/** The lock of a target's runner. Only root can lock a path whose directory does not exist. */
export function backupLockPath(name: string): string {
  return `/.offshore/backups/${name}`;
}

/** `time`: the newest point at or before it. Complete points are preferred, except for `number`. */
export type PointChoice =
  { readonly kind: 'number'; readonly number: number } | { readonly kind: 'time'; readonly wallMs: number };

export interface PointInfo {
  readonly number: number;
  readonly index: LogIndex;
  readonly wallMs: number;
  readonly missingBytes: number;
  /** The bucket still has it, behind a delete marker. */
  readonly isDeleted?: true;
}
