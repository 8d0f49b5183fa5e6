// backup: manages off-site targets. Its base classes run backups and restore from them.

import { ignoreOffshoreError } from '../../../base/errors.ts';
import { sizeText } from '../../../base/human-format.ts';
import { day, second } from '../../../base/limits/measures.ts';
import { exactMillis } from '../../../base/units.ts';
import {
  backupAgeText,
  backupHealthOf,
  backupNotices,
  type BackupSettings,
  type KeepPolicy,
  mustFindTarget,
  newTargetSettings,
} from '../../../model/backup.ts';
import { type BackupChangeRequest, type BackupOverview, backupSettings } from '../../../protocol/backup-target-api.ts';
import { mustBeValid } from '../../../protocol/schema/typed.ts';
import { addressOf, locationOf } from '../../backup/backup-source.ts';
import { UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { standbyLines } from '../../reports/health-text.ts';
import { BackupRuns } from './backup-runs.ts';

export class Backup extends BackupRuns {
  static override readonly names = ['backup', 'backups'];
  static readonly help = {
    category: 'Cluster',
    description: 'Keep encrypted off-site backups, and restore from them',
    details: `backup [ls]                      list the targets and their state
backup add NAME LOCATION         add a bucket (https://HOST/BUCKET/PREFIX) or a directory
backup set NAME                  change --every, --keep or --overdue
backup pause NAME                stop writing to a target
backup resume NAME               continue
backup remove NAME               forget a target; its data stays readable
backup skip DIRECTORY            leave out the contents of its files
backup unskip DIRECTORY          include them again
backup forget-standby NAME       stop expecting a standby that you have switched off
backup run                       back up, verify and prune continuously; \`serve\` does this itself
backup now [NAME]                run one round
backup prune [NAME]              remove expired points and free their space
backup verify [TARGET]           check that every point can be restored
backup points [TARGET]           list the points in time that can be restored
backup restore TARGET PATH [TO]  copy a file or directory into this cluster
backup fetch TARGET FILE         download the metadata, to restore a whole cluster
backup refill [TARGET]           store the file contents that this cluster lacks

TARGET is a NAME or a LOCATION. Reading a LOCATION needs no cluster, only the cluster secret, from
OFFSHORE_SECRET_FILE or a prompt. Administrators can list, change and remove targets,
and use the console for the rest. Everything else requires root. The key of a bucket comes from
AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a prompt. To change it, add the target again.

\`verify NAME\` also repairs. It exits with 1 if it found damage, and with 9 if a point has lost data.`,
    examples: [
      ['back up to a bucket', 'backup add cloud https://s3.example.org/bucket/home'],
      ['back up to a USB disk', 'backup add usb /media/usb/offshore --overdue 14d'],
      ['download a folder without a cluster', 'offshore --backup /media/usb/offshore get -r /photos'],
    ],
  } as const;

  every = Option.String('--every', { description: 'add, set: pause between two rounds (default: 15m)' });
  overdue = Option.String('--overdue', {
    description: 'add, set: raise an alarm when the last complete backup is this old (default: 2d)',
  });
  keep = Option.String('--keep', {
    description: 'add, set: hourly, daily and monthly points to keep, or all (default: 24,30,12)',
  });

  execute(): Promise<number> {
    const [subcommand = ''] = this.words;
    if (this.dryRun && subcommand !== 'restore') throw new UsageProblem('--dry-run applies only to backup restore');
    const hasSettings = (this.every ?? this.overdue ?? this.keep) !== undefined;
    if (subcommand !== 'add' && hasSettings !== (subcommand === 'set'))
      throw new UsageProblem(
        hasSettings
          ? '--every, --keep and --overdue apply only to add and set'
          : 'backup set requires --every, --keep or --overdue',
      );
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'add NAME LOCATION', run: (name, location) => this.#add(name, location) },
      { form: 'set NAME', run: (name) => this.#update(name, {}, 'Updated') },
      { form: 'pause NAME', run: (name) => this.#update(name, { state: 'paused' }, 'Paused') },
      { form: 'resume NAME', run: (name) => this.#update(name, { state: 'active' }, 'Resumed') },
      { form: 'remove NAME', run: (name) => this.#remove(name) },
      { form: 'skip DIRECTORY', run: (path) => this.#skip('skip', path) },
      { form: 'unskip DIRECTORY', run: (path) => this.#skip('unskip', path) },
      {
        form: 'forget-standby NAME',
        run: (name) => this.#change({ kind: 'forget-standby', name }, `Forgot the standby ${name}`),
      },
      { form: 'run', run: () => this.runContinuously() },
      { form: 'now [NAME]', run: (name) => this.backUpNow(name) },
      { form: 'prune [NAME]', run: (name) => this.prune(name) },
      { form: 'verify [TARGET]', run: (target) => this.verify(target) },
      { form: 'points [TARGET]', run: (target) => this.listPoints(target) },
      { form: 'restore TARGET PATH [TO]', run: (target, path, to) => this.restoreTree(target, path, to) },
      { form: 'fetch TARGET FILE', run: (target, file) => this.fetchState(target, file) },
      { form: 'refill [TARGET]', run: (target) => this.refill(target) },
    ]);
  }

  async #list(): Promise<void> {
    const { targets, skipped, nowMs } = await this.#overview();
    if (targets.length === 0 && !this.json)
      await this.note('There are no backup targets. To add one: backup add NAME LOCATION');
    for (const target of targets) {
      const { settings, report, risks = [] } = target;
      const health = backupHealthOf(target, nowMs);
      const { name, url, everyMs, overdueMs, keep } = settings;
      const kept =
        keep === undefined ? 'all' : `${keep.hourly} hourly, ${keep.daily} daily and ${keep.monthly} monthly`;
      const lines = [
        `${health.isOverdue ? 'OVERDUE: ' : ''}${backupAgeText(health)}; ${sizeText(report.storedBytes ?? 0)} stored`,
        `every ${exactMillis(everyMs)}, overdue after ${exactMillis(overdueMs)}, keeps ${kept} points`,
        ...standbyLines(health),
        ...backupNotices(target, nowMs),
      ];
      if (this.json) await this.jsonLine({ type: 'backup-target', ...settings, ...report, ...health, risks });
      else
        for (const line of [`${name}  ${url}`, ...lines.map((each) => `  ${each}`)]) await this.line(this.safe(line));
    }
    for (const path of skipped)
      await (this.json ? this.jsonLine({ type: 'backup-skip', path }) : this.line(this.safe(`skipped: ${path}`)));
  }

  async #add(name: string, location: string): Promise<void> {
    const { session, signal } = this;
    const url = locationOf(session, location);
    const [files, tools] = [await this.remote(), await session.deps.backupTools()];
    const old = await files.backups
      .overview(signal)
      .then(({ targets }) => targets.find(({ settings }) => settings.name === name), ignoreOffshoreError);
    const settings = mustBeValid(
      backupSettings,
      this.#withOptions(newTargetSettings({ name, url, machine: tools.machine }, old?.settings)),
    );
    const how = await tools.add(
      files,
      settings,
      () => addressOf(url, { session, input: this.answers, signal }),
      signal,
    );
    await this.reportSuccess(
      { type: 'backup-added', name, url, how },
      `Added ${name}, ${how === 'created' ? 'a new' : 'the existing'} backup in ${url}`,
    );
    if (await tools.isOnSystemDisk(url, signal))
      await this.warn(
        `${url} is on the same disk as this machine's system, and would be lost with it. Is the backup disk mounted?`,
      );
    if (!this.json)
      await this.note(
        '`offshore serve` starts the first round in a moment. Other clusters need a runner: offshore backup run',
      );
  }

  async #update(name: string, changes: Partial<BackupSettings>, verb: string): Promise<void> {
    const settings = this.#withOptions({
      ...mustFindTarget((await this.#overview()).targets, name).settings,
      ...changes,
    });
    await this.#change({ kind: 'set-target', settings }, `${verb} the backup ${name}`);
  }

  async #remove(name: string): Promise<void> {
    const { url } = mustFindTarget((await this.#overview()).targets, name).settings;
    await this.#change({ kind: 'remove-target', name }, `Removed the target ${name}. Its data is still in ${url}`);
  }

  #skip(kind: 'skip' | 'unskip', typed: string): Promise<void> {
    const path = this.remotePath(typed);
    return this.#change({ kind, path }, `Backups now ${kind === 'skip' ? 'skip' : 'include'} the files in ${path}`);
  }

  async #change(change: BackupChangeRequest, text: string): Promise<void> {
    await (await this.remote()).backups.change(change, this.signal);
    await this.reportSuccess({ type: 'backup-changed', ...change }, text);
  }

  async #overview(): Promise<BackupOverview> {
    return (await this.remote()).backups.overview(this.signal);
  }

  #withOptions({ keep: oldKeep, ...settings }: BackupSettings): BackupSettings {
    const duration = (option: string, typed: string | undefined): number | undefined => {
      const ms = typed === undefined ? undefined : this.mustDuration(option, typed, 366 * day);
      if (ms !== undefined && ms < second) throw new UsageProblem(`${option} must be at least 1s`);
      return ms;
    };
    const [everyMs = settings.everyMs, overdueMs = settings.overdueMs] = [
      duration('--every', this.every),
      duration('--overdue', this.overdue),
    ];
    if (overdueMs <= everyMs)
      throw new UsageProblem(
        `--overdue (${exactMillis(overdueMs)}) must be longer than --every (${exactMillis(everyMs)})`,
      );
    const keep = this.keep === undefined ? oldKeep : parseKeep(this.keep);
    return { ...settings, everyMs, overdueMs, ...(keep && { keep }) };
  }
}

function parseKeep(typed: string): KeepPolicy | undefined {
  if (typed === 'all') return undefined;
  if (!/^\d{1,4},\d{1,4},\d{1,4}$/.test(typed))
    throw new UsageProblem('--keep must be all, or the numbers of hourly, daily and monthly points, such as 24,30,12');
  const [hourly = 0, daily = 0, monthly = 0] = typed.split(',').map(Number);
  return { hourly, daily, monthly };
}
