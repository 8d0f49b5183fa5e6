// Base class of the access commands: subcommands and their operands, tables, reading secrets from standard input, and
// confirmation prompts.

import { OffshoreError } from '../../../base/errors.ts';
import { exactMillis } from '../../../base/units.ts';
import type { AccessAdmin } from '../../../client/admin/access-admin.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { isBareNumber, parseDuration, toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import type { Input } from '../../streams/input.ts';
import { readPasted } from '../../text/pasted-text.ts';
import { progressMode, ProgressView } from '../../ui/progress.ts';

export interface Subcommand {
  /** The syntax as shown in the help: `add NAME`. Upper-case words are operands, and those in brackets are optional. */
  readonly form: string;
  readonly run: (...operands: string[]) => Promise<unknown>;
}

const aliases: Readonly<Record<string, string>> = { list: 'ls', rm: 'remove' };

export abstract class AccessCommand extends ShellCommand {
  static override readonly side = 'none';

  words = Option.Rest({ name: '[SUBCOMMAND]' });
  #view: ProgressView | undefined;

  protected async access(): Promise<AccessAdmin> {
    return (await this.remote()).access;
  }

  /** Runs the first subcommand if the user gave none. */
  protected async runSubcommand(subcommands: readonly [Subcommand, ...Subcommand[]]): Promise<number> {
    const [typed, ...operands] = this.words.map((word) => this.literal(word));
    const nameOf = ({ form }: Subcommand): string => form.split(' ')[0] ?? '';
    const subcommand =
      typed === undefined ? subcommands[0] : subcommands.find((each) => nameOf(each) === (aliases[typed] ?? typed));
    if (subcommand === undefined)
      throw new UsageProblem(`the subcommand must be one of ${subcommands.map(nameOf).join(', ')}`);
    const placeholders = subcommand.form.split(' ').slice(1);
    const requiredCount = placeholders.filter((placeholder) => !placeholder.startsWith('[')).length;
    if (operands.length < requiredCount || operands.length > placeholders.length)
      throw new UsageProblem(`usage: ${this.run.name} ${subcommand.form}`);
    const status = await subcommand.run(...operands);
    return typeof status === 'number' ? status : exitStatus.ok;
  }

  /** Prints the rows as JSON lines of this type, or as a table. */
  protected async table<Row extends object>(
    type: string,
    rows: readonly Row[],
    headers: readonly string[],
    cells: (row: Row) => readonly string[],
  ): Promise<void> {
    if (this.json) for (const row of rows) await this.jsonLine({ type, ...row });
    else if (rows.length === 0) await this.note(`There are no ${type}s`);
    else
      for (const line of toTable(
        [headers, ...rows.map(cells)],
        headers.map(() => 'left'),
      ))
        await this.line(this.safe(line));
  }

  protected async reportSuccess(
    fields: { readonly type: string } & Readonly<Record<string, unknown>>,
    text: string,
  ): Promise<void> {
    await (this.json ? this.jsonLine(fields) : this.note(text));
  }

  protected timeOrDash(wallMs: number | undefined): string {
    return wallMs === undefined ? '-' : this.timeText(wallMs);
  }

  protected mustDuration(option: string, typed: string, msMax: number): number {
    if (isBareNumber(typed)) throw new UsageProblem(`${option} ${typed}: add a unit, such as ${typed}h or ${typed}d`);
    const ms = parseDuration(typed);
    if (ms === undefined || ms < 1 || ms > msMax)
      throw new UsageProblem(`${option} must be a duration of at most ${exactMillis(msMax)}, such as 1h or 30d`);
    return ms;
  }

  /** Where the answers to prompts come from. */
  protected get answers(): Input {
    return this.run.stdin.isTerminal ? this.session.options.stdin : this.run.stdin;
  }

  /** Shows the progress of a transfer on a terminal. `bytesTotal` may grow. */
  protected async withProgress<Result>(
    label: string,
    work: (show: (progress: { readonly bytesDone: number; readonly bytesTotal?: number }) => void) => Promise<Result>,
  ): Promise<Result> {
    const mode = progressMode({
      option: undefined,
      quiet: this.quiet,
      verbose: this.verbose,
      isTerminal: this.run.stderr.isTerminal,
    });
    const view = new ProgressView(
      { label: this.run.name, expected: {}, mode: mode ?? 'none' },
      { sink: this.run.stderr, clock: this.session.deps.clock },
    );
    this.#view = view;
    return work((progress) => view.update({ path: label, bytesShared: 0, chunksDone: 0, ...progress })).finally(() =>
      view.close(),
    );
  }

  protected override async beforeMessage(): Promise<void> {
    await this.#view?.clear();
  }

  /** Reads from the terminal or a pipe, so that the secret does not appear in `ps`. */
  protected async readSecret(what: string): Promise<string> {
    const text = await readPasted(this.answers, `Paste ${what}: `, this.signal);
    if (text === '') throw new OffshoreError('bad-option', {}, { message: `Expected ${what} on standard input` });
    return text;
  }

  /** For a secret that has no recognizable form. */
  protected async readLine(label: string): Promise<string> {
    const line = (await this.answers.nextLine({ prompt: `${label}: `, echo: 'off', signal: this.signal }))?.trim();
    if (line) return line;
    throw new OffshoreError('bad-option', {}, { message: `Expected the ${label.toLowerCase()} on standard input` });
  }

  protected async isConfirmed(question: string, yes: boolean): Promise<boolean> {
    if (yes) return true;
    if (!this.session.options.stdin.isTerminal) throw new UsageProblem('this command requires --yes in a script');
    return this.confirm(`${question} (y/N)`);
  }
}
