// retention: for how long, and how many versions, replaced and removed files of a directory are kept. What a directory does not say is said above it.

import { exactMillis, parseMillis } from '../../../base/units.ts';
import type { Retention as Kept, Retentions } from '../../../model/retention.ts';
import { mustOk, Option, ShellCommand } from '../../framework/base-command.ts';
import { counted, isBareNumber, toTable } from '../../core/format.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { retentionText } from '../../reports/retention-text.ts';
import { confirmShortening } from './confirm-shortening.ts';

/** Parts as they were named; absent ones stay as they are. */
type Wish = { readonly [Part in keyof Kept]?: number | 'none' };

export class Retention extends ShellCommand {
  static override readonly names = ['retention'];
  static readonly help = {
    category: 'Inspect',
    description: 'Show or set how long removed and replaced files are kept',
    details: `retention  list all directories with their own retention
retention PATH  show the retention of PATH and where it is set
retention set PATH --age TIME --versions N  set either limit, or both
retention rm PATH  remove the setting
Subdirectories inherit a directory's retention unless they override it. The cluster settings history-age and history-versions are the defaults.
Versions that exceed either limit cannot be restored, and their space is freed after collect-grace. Versions in a snapshot are kept.
Only root can shorten retention. Doing so prompts for confirmation on a terminal, and prints a warning in a script. Files that are moved to another directory keep the longer retention.`,
    examples: [
      ['keep up to 100 versions for 30 days', 'retention set /projects --age 30d --versions 100'],
      ['preview the effect of a shorter retention', 'retention set /scratch --age 1h --dry-run'],
      ['show the retention of a file', 'retention /projects/a/b'],
      ['inherit from the parent directory', 'retention rm /projects'],
    ],
  } as const;

  words = Option.Rest({ name: '[set|rm] [PATH]' });
  age = Option.String('--age', { description: 'set: how long to keep versions, such as 12h or 30d, or none to inherit' });
  versions = Option.String('--versions', { description: 'set: versions to keep per file, including the current one, or none to inherit' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not prompt before shortening retention' });

  async execute(): Promise<number> {
    const [verb, ...rest] = this.words;
    const wish = verb === 'set' ? this.#wish() : {};
    if (verb === 'rm' && (this.age ?? this.versions) !== undefined) throw new UsageProblem('retention rm does not accept --age or --versions. To remove one limit: retention set PATH --age none');
    if (verb === 'set' || (verb === 'rm' && rest.length > 0)) return this.#set(verb, wish, rest);
    if (this.age !== undefined || this.versions !== undefined) throw new UsageProblem('--age and --versions can only be used with retention set');
    if (this.words.length === 0) return this.#list(await (await this.remote()).retentions(undefined, this.signal));
    return this.each(await this.remoteOperands(this.words), 'cannot read retention of', async ({ path, typed }) => {
      await this.#show({ path, typed }, await (await this.remote()).retentions(path, this.signal));
    });
  }

  #wish(): Wish {
    if (this.age === undefined && this.versions === undefined) throw new UsageProblem('retention set requires --age or --versions');
    // A person who types `--age 30` means days, and would lose files after 30 seconds. Programs have always told seconds so.
    if (this.run.stderr.isTerminal && this.age !== undefined && this.age !== '0' && isBareNumber(this.age)) throw new UsageProblem(`--age ${this.age}: add a unit, such as ${this.age}h or ${this.age}d`);
    const ageMs = this.age === 'none' ? 'none' : parseMillis(this.age ?? '0s');
    if (ageMs === undefined) throw new UsageProblem(`invalid duration: '${this.age}' (use 12h or 30d)`);
    const versions = this.versions === 'none' ? 'none' : Number(this.versions ?? 1);
    if (versions !== 'none' && !(Number.isSafeInteger(versions) && versions >= 1)) throw new UsageProblem(`invalid number of versions: '${this.versions}' (must be a positive integer; 1 keeps only the current version)`);
    return { ...(this.age === undefined ? {} : { ageMs }), ...(this.versions === undefined ? {} : { versions }) };
  }

  async #set(verb: 'set' | 'rm', wish: Wish, given: readonly string[]): Promise<number> {
    if (given.length === 0) throw new UsageProblem('missing path operand');
    const remote = await this.remote();
    return this.each(await this.remoteOperands(given), 'cannot set retention of', async ({ path }) => {
      const { retention: old, version, ino } = await remote.stat(path, 'final-symlink', this.signal);
      const retention = verb === 'rm' ? undefined : merged(old, wish);
      const loss = await remote.history.lossOf(path, retention, this.signal);
      if (loss !== undefined) {
        const what = `the retention of ${quoteName(path)} to ${retention === undefined ? 'the inherited value' : retentionText(retention)}`;
        const mode = this.session.options.stdin.isTerminal && !this.yes && !this.dryRun ? 'ask' : 'warn';
        const dialogue = { confirm: (question: string) => this.confirm(question), warn: (text: string) => this.warn(text) };
        if (!(await confirmShortening({ what, loss, mode }, dialogue))) return this.fail(`the retention of ${quoteName(path)} was not changed`, { path });
      }
      if (!this.dryRun) {
        const operation = { kind: 'set-retention', path, expect: { kind: 'version', version, ino }, ...(retention === undefined ? {} : { retention }) } as const;
        mustOk((await remote.run([operation], { signal: this.signal, operationId: this.run.operationId }))[0]);
      }
      if (this.json) await this.jsonLine({ type: 'set-retention', path, retention, dryRun: this.dryRun, expires: loss });
      else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(path)}: ${retention === undefined ? 'inherited' : retentionText(retention)}`);
    });
  }

  async #list({ usual, rules }: Retentions): Promise<number> {
    if (this.json) {
      await this.jsonLine({ type: 'retention', ...usual });
      for (const { path, version, retention } of rules) await this.jsonLine({ type: 'retention', path, version, ...retention });
      return exitStatus.ok;
    }
    const row = ({ ageMs, versions }: Kept, what: string): string[] => [ageMs === undefined ? '-' : exactMillis(ageMs), String(versions ?? '-'), what];
    const rows = [row(usual, '(elsewhere)'), ...rules.map(({ path, retention }) => row(retention, this.safe(path)))];
    for (const line of toTable([['Age', 'Versions', 'Path'], ...rows], ['right', 'right', 'left'])) await this.line(line);
    return exitStatus.ok;
  }

  async #show({ path, typed }: { readonly path: string; readonly typed: string }, { usual, rules }: Retentions): Promise<void> {
    const [age, versions] = [rules.find(({ retention }) => retention.ageMs !== undefined), rules.find(({ retention }) => retention.versions !== undefined)];
    const found = { ageMs: age?.retention.ageMs ?? usual.ageMs, versions: versions?.retention.versions ?? usual.versions };
    if (this.json) return this.jsonLine({ type: 'retention', path, ...found, ageFrom: age?.path, versionsFrom: versions?.path });
    const from = (rule: typeof age): string => (rule === undefined ? 'cluster default' : rule.path === path ? 'set here' : `from ${this.safe(rule.path)}`);
    await this.line(`${this.safe(typed)}: ${exactMillis(found.ageMs)} (${from(age)}), ${counted(found.versions, 'version', 'versions')} (${from(versions)})`);
  }
}

function merged(old: Kept | undefined, wish: Wish): Kept {
  const ageMs = wish.ageMs ?? old?.ageMs ?? 'none';
  const versions = wish.versions ?? old?.versions ?? 'none';
  return { ...(ageMs === 'none' ? {} : { ageMs }), ...(versions === 'none' ? {} : { versions }) };
}
