// Runs the backups of a cluster. A runner is a client with root's key, and keeps nothing on its disk. Any number may
// run: a lock lets one at a time work on a target, and the trackers store when the next round is due.

import { onAbort } from '../async/abort.ts';
import { sleep } from '../async/sleep.ts';
import { whileRepeating } from '../async/while-repeating.ts';
import type { Clock } from '../base/clock.ts';
import { hintOf, ignoreOffshoreError, isOffshoreError, messageOf, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import {
  backupLockPath,
  type BackupRisk,
  type BackupSettings,
  type ConfiguredTarget,
  mustFindTarget,
  isSameMachine,
} from '../model/backup.ts';
import { openConfigured, type OpenedBackup } from './open-backup.ts';
import type { RoundResult } from './round/round.ts';
import { mustHoldBackup, writeKeyObjects } from './store/keys.ts';
import type { Repository } from './store/repository.ts';
import { TargetJob } from './target-job.ts';
import type { OpenTarget } from './target.ts';
import type { PruneResult } from './upkeep/prune.ts';
import type { VerifyResult } from './upkeep/verify.ts';

export interface RunnerDeps {
  readonly files: Pick<RemoteFiles, 'backups' | 'locks'>;
  readonly openTarget: OpenTarget;
  readonly drawSecret: () => string;
  readonly clock: Clock;
  /** As in `BackupSettings`. */
  readonly machine: string;
  /** On a server: whether the directory would be lost with it. Undefined while that cannot be told. */
  readonly isOnOwnDisk?: (url: string, signal: AbortSignal) => Promise<boolean | undefined>;
}

export type RunnerEvent = { readonly target: string } & (
  | ({ readonly type: 'backup-round' } & RoundResult)
  | ({ readonly type: 'backup-verified' } & VerifyResult)
  | ({ readonly type: 'backup-pruned' } & PruneResult)
  | { readonly type: 'backup-same-disk' }
  | { readonly type: 'backup-failed'; readonly message: string }
);

export class BackupRunner {
  readonly #deps: RunnerDeps;
  /** Kept between rounds, so that the index is not downloaded each time. */
  readonly #opened = new Map<string, { readonly access: string; readonly repository: Repository }>();
  readonly #checkedDisks = new Map<string, string>();
  #leaderOffsetMs = 0;
  /** By how much the leader's safe time lags its clock. */
  #unsafeMs = 0;
  #level = 5;

  constructor(deps: RunnerDeps) {
    this.#deps = deps;
  }

  /** Runs until `signal` aborts. Throws if the cluster refuses the key. */
  async run(onEvent: (event: RunnerEvent) => void, signal: AbortSignal): Promise<void> {
    const running = new Map<string, Promise<unknown>>();
    const start = (task: string, work: () => Promise<void>): void => {
      if (running.has(task)) return;
      const done = work().finally(() => running.delete(task));
      running.set(task, done);
    };
    const stopping = new AbortController();
    try {
      for (;;) {
        const targets = await this.#targets(signal).catch((error: unknown) =>
          isOffshoreError(error) && error.row.exit === 5 ? [] : Promise.reject(error),
        );
        for (const name of this.#opened.keys())
          if (!targets.some(({ settings }) => settings.name === name)) this.#opened.delete(name);
        for (const target of targets) {
          const { name } = target.settings;
          // A check that hangs must not delay the round, which reports that the disk does not respond.
          start(`check ${name}`, () => this.#checkDisk(target, onEvent, stopping.signal).catch(ignoreOffshoreError));
          if (this.#isDue(target)) start(`round ${name}`, () => this.#runDue(target, onEvent, stopping.signal));
        }
        await sleep(
          Math.min(limits.backupPollMs, ...targets.map(({ settings }) => settings.everyMs)),
          this.#deps.clock,
          signal,
        );
      }
    } finally {
      stopping.abort();
      await Promise.all(running.values());
    }
  }

  /**
   * Takes the target's lock. Throws `locked` if another runner still holds it after `waitMs`. Verifying and pruning must
   * see what the target really holds, so they drop the cache.
   */
  async withTarget<Result>(
    { name, waitMs, cache }: { readonly name: string; readonly waitMs: number; readonly cache: 'use' | 'drop' },
    outer: AbortSignal,
    work: (job: TargetJob, target: ConfiguredTarget) => Promise<Result>,
  ): Promise<Result> {
    const { files, clock } = this.#deps;
    if (cache === 'drop') this.#opened.delete(name);
    const opened = await this.#open(name, outer);
    const hasWrapping = await mustHoldBackup(opened.repository, opened.secret, outer);
    const lock = await files.locks.take(backupLockPath(name), { mode: 'exclusive', waitMs, signal: outer });
    const stopping = new AbortController();
    const { signal } = stopping;
    const listeners = [outer, lock.lost].map((each) => onAbort(each, () => stopping.abort(each.reason)));
    try {
      const target = mustBeActive(mustFindTarget(await this.#targets(signal), name));
      if (!hasWrapping)
        for (const written of await writeKeyObjects(opened.repository, opened, signal))
          opened.repository.index.damaged.add(written);
      if (
        target.risks?.includes('old-secret') &&
        (await this.#open(name, signal)).secret.reveal() === opened.secret.reveal()
      )
        await this.#setRisk(target, 'old-secret', 'gone', signal);
      const job = new TargetJob({
        ...opened,
        level: this.#level,
        setRisk: (risk, state) => this.#setRisk(target, risk, state, signal),
        settings: target.settings,
        standbys: target.standbys ?? [],
        cluster: files.backups,
        clock,
        nowMs: this.#nowMs,
        unsafeMs: this.#unsafeMs,
        signal,
      });
      const task = async (inner: AbortSignal): Promise<void> => {
        const now = (await this.#targets(inner)).find(({ settings }) => settings.name === name)?.settings;
        if (now?.state !== 'active' || now.url !== target.settings.url) stopping.abort(new OffshoreError('aborted'));
        else
          await job.report(
            job.missingBytes === undefined ? {} : { missingBytes: job.missingBytes, failure: '' },
            inner,
          );
      };
      return await whileRepeating({ everyMs: limits.backupRenewMs, clock, task }, () => work(job, target));
    } finally {
      for (const off of listeners) off();
      await lock.release();
    }
  }

  /** Records why a round has failed, for `status` and the console. */
  async reportFailure({ name, everyMs }: BackupSettings, error: unknown, signal: AbortSignal): Promise<string> {
    const failure = [messageOf(error), hintOf(error) ?? []]
      .flat()
      .join('. ')
      .slice(0, 4000)
      .replace(/\p{Cs}/gu, '');
    const pauseMs = isOffshoreError(error, 'target-full') ? everyMs : Math.min(everyMs, limits.backupRetryMs);
    const report = { failure, activeMs: this.#nowMs(), dueMs: this.#nowMs() + pauseMs };
    await this.#deps.files.backups.change({ kind: 'report', name, report }, signal).catch(ignoreOffshoreError);
    return failure;
  }

  async #runDue(
    { settings, report }: ConfiguredTarget,
    onEvent: (event: RunnerEvent) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { name: target, machine = this.#deps.machine } = settings;
    const isOlder = (timeMs: number | undefined, ageMs: number): boolean =>
      Math.abs(this.#nowMs() - (timeMs ?? 0)) >= ageMs;
    const [verifies, isWeekly] = [
      isOlder(report.verifiedMs, limits.backupVerifyMs),
      isOlder(report.prunedMs, limits.backupPruneMs),
    ];
    let hasStarted = false;
    const work = async (job: TargetJob, current: ConfiguredTarget): Promise<void> => {
      if (!this.#isDue(current)) return;
      hasStarted = true;
      const prune = async (): Promise<void> => {
        const result = await job.prune(isWeekly ? 'repack' : 'delete');
        if (result !== undefined) onEvent({ type: 'backup-pruned', target, ...result });
      };
      try {
        onEvent({ type: 'backup-round', target, ...(await job.backUp()) });
      } catch (error) {
        if (isOffshoreError(error, 'target-full')) await prune();
        throw error;
      }
      if (!verifies) return;
      onEvent({
        type: 'backup-verified',
        target,
        ...(await (isWeekly ? job.verify(limits.backupSampleShare) : job.verify(0, 'short'))),
      });
      await prune();
    };
    try {
      if (
        (await this.#deps.files.locks.list(backupLockPath(target), signal)).length > 0 &&
        !isOlder(report.activeMs, 2 * limits.lockLeaseMs)
      )
        return;
      await this.withTarget({ name: target, waitMs: 0, cache: verifies ? 'drop' : 'use' }, signal, work);
    } catch (error) {
      const isElsewhere = !hasStarted && !isSameMachine(machine, this.#deps.machine);
      if (signal.aborted || isElsewhere || isOffshoreError(error, 'locked') || isOffshoreError(error, 'aborted'))
        return;
      // A disk that has been moved to another machine needs no retry here, and must stay due for that machine.
      if (!hasStarted && settings.machine !== undefined && report.failure) return;
      onEvent({ type: 'backup-failed', target, message: await this.reportFailure(settings, error, signal) });
    }
  }

  async #setRisk(
    { settings: { name }, risks = [] }: ConfiguredTarget,
    risk: BackupRisk,
    state: 'found' | 'gone',
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#level >= 6 && risks.includes(risk) !== (state === 'found'))
      await this.#deps.files.backups.change({ kind: 'risk', name, risk, state }, signal);
  }

  /** Looks again after each report, whichever runner made it. */
  async #checkDisk(
    target: ConfiguredTarget,
    onEvent: (event: RunnerEvent) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { name, url, machine } = target.settings;
    const [last, seen] = [this.#checkedDisks.get(name), `${url} ${target.report.dueMs} ${this.#level}`];
    if ((machine !== undefined && !isSameMachine(machine, this.#deps.machine)) || seen === last) return;
    this.#checkedDisks.set(name, seen);
    const isShared = machine !== undefined && (await this.#deps.isOnOwnDisk?.(url, signal));
    if (isShared && last === undefined) onEvent({ type: 'backup-same-disk', target: name });
    if (isShared !== undefined) await this.#setRisk(target, 'same-disk', isShared ? 'found' : 'gone', signal);
  }

  #isDue({ settings, report: { dueMs = 0, activeMs = 0 } }: ConfiguredTarget): boolean {
    // A report from the future was written while the leader's clock was wrong.
    return settings.state === 'active' && (dueMs <= this.#nowMs() || activeMs > this.#nowMs() + limits.backupRetryMs);
  }

  async #open(name: string, signal: AbortSignal): Promise<OpenedBackup> {
    const access = await this.#deps.files.backups.access(name, signal);
    const opened = openConfigured(access, { ...this.#deps, nowMs: this.#nowMs });
    const cached = this.#opened.get(name);
    if (cached?.access === JSON.stringify(access)) return { ...opened, repository: cached.repository };
    this.#opened.set(name, { access: JSON.stringify(access), repository: opened.repository });
    return opened;
  }

  async #targets(signal: AbortSignal): Promise<readonly ConfiguredTarget[]> {
    const { nowMs, safeMs = nowMs, targets, level = 5 } = await this.#deps.files.backups.overview(signal);
    this.#level = level;
    this.#unsafeMs = nowMs - safeMs;
    this.#leaderOffsetMs = nowMs - this.#deps.clock.wallMs();
    return targets;
  }

  readonly #nowMs = (): number => Math.max(0, Math.round(this.#deps.clock.wallMs() + this.#leaderOffsetMs));
}

function mustBeActive(target: ConfiguredTarget): ConfiguredTarget {
  const { name, state } = target.settings;
  if (state === 'active') return target;
  throw new OffshoreError(
    'precondition-failed',
    { hint: `To resume it: offshore backup resume ${name}` },
    { message: `The backup ${name} is paused` },
  );
}
