// The work on one target while its lock is held: rounds, verifying and pruning, each with its report to the trackers.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import type { BackupAdmin } from '../client/admin/backup-admin.ts';
import { type BackupRisk, type BackupSettings, isBucketUrl, unreadableText } from '../model/backup.ts';
import type { StandbyRecord } from '../model/standby.ts';
import type { BackupReportUpdate } from '../protocol/backup-target-api.ts';
import { type RoundOptions, type RoundResult, runBackupRound } from './round/round.ts';
import { exchangeReceipts } from './standby-receipts.ts';
import type { KeyMaterial } from './store/keys.ts';
import { listPointNames } from './store/points.ts';
import type { Repository } from './store/repository.ts';
import { extendLocks } from './upkeep/extend-locks.ts';
import { pruneBackup, type PruneResult, sizeOfPacks } from './upkeep/prune.ts';
import { surveyPoints } from './upkeep/survey.ts';
import { damagedPointsOf, verifyBackup, type VerifyResult } from './upkeep/verify.ts';

export interface TargetJobDeps extends KeyMaterial {
  readonly settings: BackupSettings;
  readonly repository: Repository;
  readonly cluster: BackupAdmin;
  readonly clock: Clock;
  /** The cluster's format level. */
  readonly level: number;
  readonly setRisk: (risk: BackupRisk, state: 'found' | 'gone') => Promise<void>;
  readonly standbys: readonly StandbyRecord[];
  /** The leader's wall time. */
  readonly nowMs: () => number;
  /** So much of the recent time may be a leap of a wrong clock. */
  readonly unsafeMs?: number;
  /** Aborts when the lock is lost. */
  readonly signal: AbortSignal;
}

export class TargetJob {
  /** What the running round has yet to copy. */
  missingBytes: number | undefined;
  readonly #deps: TargetJobDeps;

  constructor(deps: TargetJobDeps) {
    this.#deps = deps;
  }

  /** A busy cluster may collect a chunk before it is copied. A second round is shorter, and no longer needs that chunk. */
  async backUp(onProgress?: RoundOptions['onProgress']): Promise<RoundResult> {
    const { settings, repository, secret, level, nowMs, signal } = this.#deps;
    const options: RoundOptions = {
      ...this.#deps,
      secret: { number: secret.authority.number, secret: secret.reveal() },
      format: level >= 6 && !isBucketUrl(settings.url) ? 2 : 1,
      onProgress: (progress) => {
        this.missingBytes = Math.max(0, progress.bytesTotal - progress.bytesDone);
        onProgress?.(progress);
      },
    };
    const record = (standby: StandbyRecord) =>
      this.#deps.cluster.change({ kind: 'standby', name: settings.name, standby }, signal);
    if (level >= 6) await exchangeReceipts(repository, { known: this.#deps.standbys, nowMs: nowMs(), record }, signal);
    let result = await runBackupRound(options);
    for (let round = 1; result.outcome === 'unreadable' && round < limits.backupCatchUpRoundsMax; round += 1) {
      const next = await runBackupRound(options);
      result = { ...next, uploadedBytes: result.uploadedBytes + next.uploadedBytes };
    }
    const { outcome, missingBytes, wallMs, stateMs } = result;
    this.missingBytes = undefined;
    const pauseMs = Math.max(
      settings.everyMs,
      Math.min(Math.round(limits.backupPauseFactor * stateMs), limits.backupRoundMsMax),
    );
    await this.report({
      ...(missingBytes === 0 && { completeMs: wallMs }),
      dueMs: nowMs() + (outcome === 'out-of-time' ? 0 : pauseMs),
      storedBytes: sizeOfPacks(repository.index.packs),
      missingBytes,
      failure: outcome === 'unreadable' ? unreadableText(missingBytes) : '',
    });
    if (settings.keep !== undefined) await repository.index.compact('small', signal);
    return result;
  }

  /** If points have lost data, a round follows, which stores again what the cluster still has. */
  async verify(readShare: number, locks: 'all' | 'short' = 'all'): Promise<VerifyResult> {
    const { repository, key, secret, clock, setRisk, nowMs, signal } = this.#deps;
    let result = await verifyBackup(repository, { key, secret, readShare, mode: 'repair' }, signal);
    if (result.damagedPoints.length > 0) {
      await this.backUp();
      const names = await listPointNames(repository, signal);
      result = { ...result, damagedPoints: damagedPointsOf(names, await surveyPoints(repository, names, signal)) };
    }
    const extended = await extendLocks(repository, { which: locks, nowMs: clock.wallMs() }, signal);
    if (extended.kind !== 'not-due') await setRisk('unlocked', extended.kind === 'refused' ? 'found' : 'gone');
    if (extended.kind === 'refused') result = { ...result, lockProblem: extended.reason };
    await this.report({ verifiedMs: nowMs(), damagedPoints: result.damagedPoints.length });
    return result;
  }

  /** Returns undefined for a target that keeps everything. */
  async prune(extent: 'repack' | 'delete'): Promise<PruneResult | undefined> {
    const {
      settings: { keep },
      repository,
      nowMs,
      signal,
    } = this.#deps;
    const result =
      keep &&
      (await pruneBackup(
        repository,
        { keep, nowMs: nowMs() - (this.#deps.unsafeMs ?? 0), repacks: extent === 'repack' },
        signal,
      ));
    await this.report({
      ...(extent === 'repack' && { prunedMs: nowMs() }),
      ...(result && { storedBytes: sizeOfPacks(repository.index.packs) }),
    });
    return result;
  }

  report(report: BackupReportUpdate, signal = this.#deps.signal): Promise<void> {
    const { cluster, settings, nowMs } = this.#deps;
    return cluster.change({ kind: 'report', name: settings.name, report: { ...report, activeMs: nowMs() } }, signal);
  }
}
