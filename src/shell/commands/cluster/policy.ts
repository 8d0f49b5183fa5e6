// policy: the storage class of new files below a directory, and of those that are there already when it is asked to convert them.

import type { StorageClass } from '../../../model/storage-class.ts';
import { formatStorageClass, parseStorageClass, defaultClass, widthOf } from '../../../model/storage-class.ts';
import { lossesPromised } from '../../../model/survival.ts';
import { mustOk, Option } from '../../framework/base-command.ts';
import { counted, formatSize } from '../../core/format.ts';
import { parentOf } from '../../core/remote-path.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { walkRemote } from '../../files/remote-walk.ts';
import { JobCommand } from './job-command.ts';

/** What a conversion would change. */
interface ConversionPlan {
  readonly files: number;
  readonly bytes: number;
  /** Losses that the safest of these files survive now. */
  readonly losses: number;
}

export class Policy extends JobCommand {
  static override readonly names = ['policy', 'setrep'];
  static override readonly side = 'remote';
  static readonly help = {
    category: 'Cluster',
    description: 'Show or set the storage class: replication or erasure coding',
    details: `policy show PATH…       show the storage class
policy set CLASS PATH…  set the storage class
policy clear PATH…      inherit the storage class of the parent directory
CLASS is copies=N or ec=K+M. copies=N survives the loss of N - 1 seeders. ec=K+M survives the loss of M seeders, uses (K + M) / K times the file size, and requires K + M seeders.
A new class applies only to new files, unless you add --convert. Conversion writes each chunk in the new class and reads it back before the file refers to it. It runs as a job, which continues after this command exits.`,
    examples: [
      ['keep five copies', 'policy set copies=5 /important'],
      ['halve the space used, including existing files', 'policy set ec=4+2 /archive --convert'],
      ['show the class of the current directory', 'policy show .'],
      ['use the HDFS syntax', 'setrep -w 2 /logs'],
    ],
  } as const;

  words = Option.Rest({ name: 'show|set|clear …', required: 1 });
  convert = Option.Boolean('--convert', false, { description: 'set: also convert existing files' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Convert without confirmation, even if it reduces redundancy' });
  detach = Option.Boolean('-d,--detach', false, { description: 'Do not wait until files are converted' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  replicas = Option.String('--replicas', { description: 'set: same as the class copies=N' });
  ec = Option.String('--ec', { description: 'set: same as the class ec=K+M' });
  recursive = Option.Boolean('-R,--recursive', false, { description: 'Ignored, for HDFS compatibility; a policy always applies recursively' });

  async execute(): Promise<number> {
    const [verb, ...rest] = this.#asPolicy();
    switch (verb) {
      case 'show': return this.#show(rest);
      case 'clear': return this.#set(undefined, rest);
      case 'set': {
        // The class may stand before or after the paths.
        const first = parseStorageClass(this.literal(rest[0] ?? ''));
        const parsed = first ?? parseStorageClass(this.literal(rest.at(-1) ?? ''));
        if (parsed === undefined) throw new UsageProblem(`invalid storage class: '${this.literal(rest[0] ?? '')}' (examples: copies=3, ec=4+2)`);
        return this.#set(parsed, first === undefined ? rest.slice(0, -1) : rest.slice(1));
      }
      default: throw new UsageProblem('the subcommand must be show, set or clear');
    }
  }

  /** `setrep 2 PATH` is how HDFS says `policy set copies=2 PATH --convert`; an option can say the class, too. */
  #asPolicy(): readonly string[] {
    const [first = '', ...rest] = this.words;
    if (/^\d+$/.test(first) && (this.replicas ?? this.ec) === undefined) {
      this.convert = true;
      return ['set', `copies=${first}`, ...rest];
    }
    const named = [...(this.replicas === undefined ? [] : [`copies=${this.replicas}`]), ...(this.ec === undefined ? [] : [`ec=${this.ec}`])];
    if (named.length > 1 || (named.length === 1 && first !== 'set')) throw new UsageProblem('--replicas and --ec apply only to policy set, and cannot be combined');
    return [first, ...named, ...rest];
  }

  async #set(chosen: StorageClass | undefined, given: readonly string[]): Promise<number> {
    if (given.length === 0) throw new UsageProblem('missing operand: PATH');
    if (this.convert && chosen === undefined) throw new UsageProblem('--convert requires a storage class: policy set CLASS PATH --convert');
    const remote = await this.remote();
    const storageClass = chosen === undefined ? undefined : formatStorageClass(chosen);
    let converted: number = exitStatus.ok;
    await this.each(await this.remoteOperands(given), 'cannot set policy of', async ({ path }) => {
      const plan = this.convert && chosen !== undefined ? await this.#plan(path, chosen) : undefined;
      if (plan !== undefined && chosen !== undefined && !(await this.#mayConvert(path, plan, chosen))) return;
      const { kind } = await remote.stat(path, 'final-symlink', this.signal);
      if (!this.dryRun && (plan === undefined || kind === 'directory')) {
        mustOk((await remote.run([{ kind: 'set-policy', path, ...(storageClass === undefined ? {} : { storageClass }) }], { signal: this.signal, operationId: this.run.operationId }))[0]);
      }
      if (this.json) await this.jsonLine({ type: 'policy', path, storageClass, dryRun: this.dryRun, ...(plan === undefined ? {} : { convert: plan }) });
      else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(path)}: ${storageClass ?? 'inherited'}${plan === undefined ? '' : `, ${planText(plan)} to convert`}`);
      if (chosen !== undefined) await this.#warnOfFewSeeders(chosen);
      if (plan !== undefined && plan.files > 0 && !this.dryRun) converted = Math.max(converted, await this.#startConversion(path, storageClass ?? ''));
    });
    return Math.max(this.statusFor(given.length), converted);
  }

  /** Shards of one chunk must lie on different seeders: without enough of them nothing can be written there. */
  async #warnOfFewSeeders(chosen: StorageClass): Promise<void> {
    if (chosen.kind === 'copies') return;
    const { seeders } = await (await this.remote()).status(this.signal);
    const present = seeders.filter(({ state }) => state !== 'removed' && state !== 'draining').length;
    if (present < widthOf(chosen)) await this.note(`${formatStorageClass(chosen)} needs ${widthOf(chosen)} seeders, but the cluster has ${present}: files cannot be written there until you add ${widthOf(chosen) - present}`);
  }

  /** Files of another class at and below the path. */
  async #plan(path: string, chosen: StorageClass): Promise<ConversionPlan> {
    const plan = { files: 0, bytes: 0, losses: 0 };
    const onError = (below: string, error: unknown): Promise<void> => this.failWith(`cannot read ${quoteName(below)}`, below, error);
    for await (const { node } of walkRemote(await this.remote(), path, { signal: this.signal, onError })) {
      const present = node.kind === 'file' && node.storageClass !== undefined ? parseStorageClass(node.storageClass) : undefined;
      if (present === undefined || node.storageClass === formatStorageClass(chosen)) continue;
      plan.files += 1;
      plan.bytes += node.bytes;
      plan.losses = Math.max(plan.losses, lossesPromised(present));
    }
    return plan;
  }

  async #mayConvert(path: string, plan: ConversionPlan, chosen: StorageClass): Promise<boolean> {
    const losses = lossesPromised(chosen);
    if (losses >= plan.losses || this.yes || this.dryRun) return true;
    const what = `${quoteName(path)}: ${planText(plan)} would survive ${lossText(losses)} instead of ${lossText(plan.losses)}`;
    if (!this.session.options.stdin.isTerminal) throw new UsageProblem(`${what}: add --yes to confirm`);
    return this.confirm(`${what}. Continue? (y/N)`);
  }

  async #startConversion(path: string, storageClass: string): Promise<number> {
    const job = await (await this.remote()).jobs.start({ kind: 'convert', path, storageClass }, this.signal);
    if (!this.detach) return this.waitForJob(job.id);
    if (this.json) await this.jsonLine({ type: 'job', ...job });
    else await this.note(`Job ${job.id} is converting ${quoteName(path)}. To watch it: jobs wait ${job.id}`);
    return exitStatus.ok;
  }

  async #show(given: readonly string[]): Promise<number> {
    const paths = given.length === 0 ? ['.'] : given;
    const remote = await this.remote();
    await this.each(await this.remoteOperands(paths), 'cannot read policy of', async ({ path, typed }) => {
      const node = await remote.stat(path, 'final-symlink', this.signal);
      const found = node.storageClass === undefined ? await this.#inherited(path) : { storageClass: node.storageClass, from: path };
      if (this.json) await this.jsonLine({ type: 'policy', path, ...found });
      else await this.line(`${this.safe(typed)}: ${found.storageClass}${found.from === path ? '' : ` (from ${this.safe(found.from)})`}`);
    });
    return this.statusFor(paths.length);
  }

  async #inherited(path: string): Promise<{ readonly storageClass: string; readonly from: string }> {
    const remote = await this.remote();
    for (let at = path; at !== '/';) {
      at = parentOf(at);
      const node = await remote.stat(at, 'final-symlink', this.signal);
      if (node.storageClass !== undefined) return { storageClass: node.storageClass, from: at };
    }
    return { storageClass: formatStorageClass(defaultClass), from: 'the default' };
  }
}

function planText({ files, bytes }: ConversionPlan): string {
  return `${counted(files, 'file', 'files')} (${formatSize(bytes, 'binary')})`;
}

function lossText(losses: number): string {
  return losses === 1 ? '1 loss' : `${losses} losses`;
}
