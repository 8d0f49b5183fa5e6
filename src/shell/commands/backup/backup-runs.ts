// The subcommands of `backup` that act as a runner: run, now, verify and prune.

import type { BackupRunner, RunnerEvent } from '../../../backup/runner.ts';
import type { TargetJob } from '../../../backup/target-job.ts';
import type { VerifyResult } from '../../../backup/upkeep/verify.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { keyString } from '../../../model/access-strings.ts';
import { type ConfiguredTarget, isBucketUrl, mustFindTarget, isSameMachine } from '../../../model/backup.ts';
import { isTargetName } from '../../backup/backup-source.ts';
import { runnerEventLines } from '../../backup/event-text.ts';
import { parseSize } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { BackupReads } from './backup-reads.ts';

export abstract class BackupRuns extends BackupReads {
  service = Option.Boolean('--service', false, { description: 'run: install and start a systemd service instead' });
  bwlimit = Option.String('--bwlimit', {
    description: 'run, now, verify, prune: limit file data to SIZE bytes per second, such as 2M',
  });
  read = Option.Boolean('--read', false, { description: 'verify: also download, decrypt and hash everything' });

  protected async runContinuously(): Promise<void> {
    const { targets } = await (await this.remote()).backups.overview(this.signal);
    if (this.service) return this.#installService(targets);
    if (!this.json)
      await this.note(
        targets.length === 0
          ? 'Waiting for a target. To add one: offshore backup add NAME LOCATION'
          : 'Running backups until interrupted',
      );
    // A closed pipe must not stop the backups.
    await this.#withRunner((runner) =>
      runner.run((event) => void this.#show(event).catch(() => undefined), this.signal),
    );
  }

  protected backUpNow(name: string | undefined): Promise<number> {
    return this.#forTargets(name, 'use', async (job, target) => {
      for (;;) {
        const result = await this.withProgress(target, (show) => job.backUp(show));
        await this.#show({ type: 'backup-round', target, ...result });
        if (result.outcome !== 'out-of-time') return result.missingBytes === 0 ? exitStatus.ok : exitStatus.failed;
      }
    });
  }

  protected async verify(typed: string | undefined): Promise<number> {
    const readShare = this.read ? 1 : 0;
    const show = async (target: string, result: VerifyResult): Promise<number> => {
      await this.#show({ type: 'backup-verified', target, ...result });
      return result.damagedPoints.length > 0
        ? exitStatus.damaged
        : result.damagedObjects.length > 0 || result.lockProblem !== undefined
          ? exitStatus.failed
          : exitStatus.ok;
    };
    if (typed !== undefined && !isTargetName(typed))
      return show(typed, await (await this.openBackup(typed)).verify(readShare, this.signal));
    return this.#forTargets(typed, 'drop', async (job, target) => show(target, await job.verify(readShare)));
  }

  protected prune(name: string | undefined): Promise<number> {
    return this.#forTargets(name, 'drop', async (job, target) => {
      const result = await job.prune('repack');
      await (result === undefined
        ? this.warn(`${target} was not pruned, because it has --keep all`)
        : this.#show({ type: 'backup-pruned', target, ...result }));
      return exitStatus.ok;
    });
  }

  /** Without `name`, works on every active target. Returns the highest exit status. */
  #forTargets(
    name: string | undefined,
    cache: 'use' | 'drop',
    work: (job: TargetJob, target: string) => Promise<number>,
  ): Promise<number> {
    return this.#withRunner(async (runner, files) => {
      const { signal } = this;
      const { targets } = await files.backups.overview(signal);
      const selected =
        name === undefined
          ? targets.filter(({ settings }) => settings.state === 'active')
          : [mustFindTarget(targets, name)];
      if (selected.length === 0)
        throw new OffshoreError(
          'not-found',
          { hint: 'To list the targets: offshore backup ls' },
          { message: 'There is no active backup target' },
        );
      const statuses: number[] = [];
      for (const { settings } of selected) {
        const attempt = (waitMs: number): Promise<number> =>
          runner.withTarget({ name: settings.name, waitMs, cache }, signal, (job) => work(job, settings.name));
        const waitIfLocked = async (error: unknown): Promise<number> => {
          if (!isOffshoreError(error, 'locked')) throw error;
          if (!this.json) await this.note(`${settings.name}: waiting for another runner to finish`);
          return attempt(Infinity);
        };
        try {
          statuses.push(await attempt(0).catch(waitIfLocked));
        } catch (error) {
          await this.failWith(settings.name, settings.url, error);
          const { machine } = await this.session.deps.backupTools();
          if (settings.state === 'active' && isSameMachine(settings.machine ?? machine, machine))
            await runner.reportFailure(settings, error, signal);
        }
      }
      return Math.max(this.statusFor(selected.length), ...statuses);
    });
  }

  async #withRunner<Result>(use: (runner: BackupRunner, files: RemoteFiles) => Promise<Result>): Promise<Result> {
    const rate = await this.#bytesPerSecond();
    // A chunk that cannot be read is left to the next round.
    this.retries ??= '2';
    const [files, tools] = await Promise.all([this.remote(), this.session.deps.backupTools()]);
    const removeLimit = rate === undefined ? undefined : files.limitBandwidth(rate);
    return use(tools.runner(files), files).finally(removeLimit);
  }

  async #bytesPerSecond(): Promise<number | undefined> {
    const rate = this.bwlimit === undefined ? undefined : (parseSize(this.bwlimit) ?? 0);
    if (rate !== undefined && rate < 1)
      throw new UsageProblem('--bwlimit must be a rate in bytes per second, such as 2M');
    await this.warnOfMissingUnit(this.bwlimit);
    return rate;
  }

  async #installService(targets: readonly ConfiguredTarget[]): Promise<void> {
    const { logins, backupTools } = this.session.deps;
    const createKey = async (): Promise<string> => {
      const [access, { id, secret, hash }, name] = [
        await this.access(),
        await logins.generateKey(),
        `backup on ${logins.machine}`.slice(0, 64),
      ];
      for (const old of await access.keys(undefined, this.signal))
        if (old.name === name) await access.removeKey(old.id, this.signal);
      const { authority, trackers } = await access.addKey(
        { key: { id, hash }, name, use: 'files', scopes: [] },
        this.signal,
      );
      return keyString.format({ id, secret, authority, trackers });
    };
    const rate = await this.#bytesPerSecond();
    const directories = targets.flatMap(({ settings: { url } }) => (isBucketUrl(url) ? [] : [url]));
    const unit = await (await backupTools()).installService(
      { words: rate === undefined ? [] : [`--bwlimit=${rate}`], directories },
      createKey,
    );
    await this.reportSuccess(
      { type: 'backup-service', unit },
      `Started ${unit}. To view its log: journalctl -u ${unit}`,
    );
  }

  async #show(event: RunnerEvent): Promise<void> {
    if (this.json) await this.jsonLine(event);
    else if (!this.quiet || event.type === 'backup-failed')
      for (const line of runnerEventLines(event)) await this.line(this.safe(line));
    await this.run.stdout.flush();
  }
}
