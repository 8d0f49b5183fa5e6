// Base of every command: options in, helpers for operands, output and errors. With `command-syntax.ts` the only importer of clipanion.
// Commands parse, call the client, print; what they decide belongs in core/. Nothing here ends the process.

import { Command, Option } from 'clipanion';
import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Outcome } from '../../model/operation.ts';
import type { MonitoredCommand } from '../cluster/outage-reporter.ts';
import { globMark, type CommandRun } from './command-run.ts';
import type { OperandSide } from '../core/complete.ts';
import { escapeControls, formatTime, missingUnitWarning, paint, type Paint, type TimeStyle, toJson } from '../core/format.ts';
import { unescapeGlob } from '../core/glob.ts';
import { escapeLineBreaks, printsData } from '../core/record-lines.ts';
import { resolveRemote } from '../core/remote-path.ts';
import { exitStatus, isAbort, quoteName, toFailure, UsageProblem } from '../failure.ts';
import { expandGlob, type GlobMatch } from '../files/glob-walk.ts';
import { localRules, resolveLocal, toWindowsPattern, withSlashes } from '../files/local-paths.ts';
import { SharedFailures, type FailedFile } from '../shared-failures.ts';
import { BrokenPipe } from '../streams/sink.ts';
import { fromFileUrl } from '../transfer/sided-path.ts';
import { localTree, remoteTree } from '../files/trees.ts';

export { Option };

export type Category = 'Session' | 'Inspect' | 'Change' | 'Transfer' | 'Cluster' | 'Access';

export interface CommandUsage {
  readonly category: Category;
  readonly description: string;
  readonly details?: string;
  readonly examples?: readonly (readonly [string, string])[];
}

/** An operand as typed, and the absolute path it means. */
export interface Operand {
  readonly typed: string;
  readonly path: string;
  /** As the listing had it that a pattern was matched with: thousands of matches need not be asked about one by one. */
  readonly node?: NodeInfo;
}

export interface ShellCommandClass {
  new(): ShellCommand;
  /** Name first, then aliases. */
  readonly names: readonly string[];
  readonly help: CommandUsage;
  /** Which tree TAB looks into for its operands. */
  readonly side: OperandSide;
  /** `-h` means human-readable sizes here, not help. */
  readonly humanShort: boolean;
  /** One-letter options that take a value and may have it glued on: `-n5`. */
  readonly shorts: string;
  /** Option that a bare number sets: `head -5`. */
  readonly digits: string | undefined;
  /** For a command whose operands look like options: moves its real options before a `--`. */
  optionsFirst(words: readonly string[]): readonly string[];
}

export abstract class ShellCommand extends Command {
  static readonly names: readonly string[] = [];
  static readonly side: OperandSide = 'remote';
  static readonly humanShort: boolean = false;
  static readonly shorts: string = '';
  static readonly digits: string | undefined = undefined;

  static optionsFirst(words: readonly string[]): readonly string[] {
    return words;
  }

  json = Option.Boolean('--json', false, { description: 'Print JSON lines; errors go to stderr as JSON' });
  quiet = Option.Boolean('-q,--quiet', false, { description: 'Print only errors' });
  verbose = Option.Counter('-v,--verbose', 0, { description: 'Explain what is being done' });
  color = Option.String('--color', { description: 'Color the output: auto, always or never' });
  timeout = Option.String('--timeout', { description: 'Give up after this time, such as 30s or 5m' });
  retries = Option.String('--retries', { description: 'Number of retries when data cannot be read (default: 5)' });

  #run: CommandRun | undefined;
  #failures = 0;
  #lastExit = 0;
  #isPartial = false;
  readonly #shared = new SharedFailures();

  bind(run: CommandRun): void {
    this.#run = run;
  }

  /** Whether the command itself says what is wrong with the cluster. */
  get saysOfCluster(): MonitoredCommand['reports'] {
    return 'nothing';
  }

  /** How long the command may take. */
  get timeLimit(): string | undefined {
    return this.timeout;
  }

  protected get run(): CommandRun {
    return mustExist(this.#run, 'a command is bound before it runs');
  }

  protected get session(): CommandRun['session'] {
    return this.run.session;
  }

  protected get signal(): AbortSignal {
    return this.run.signal;
  }

  protected get retryCount(): number | undefined {
    if (this.retries !== undefined && !/^\d{1,3}$/.test(this.retries)) throw new UsageProblem('--retries must be an integer from 0 to 999');
    return this.retries === undefined ? undefined : Number(this.retries);
  }

  protected remote(): Promise<RemoteFiles> {
    return this.session.remote(this.retryCount);
  }

  // --- operands ---

  /** Absolute remote path of what was typed. */
  protected remotePath(typed: string): string {
    return resolveRemote(this.session.cwd, typed);
  }

  protected localPath(typed: string): string {
    return resolveLocal(this.session.localCwd, fromFileUrl(typed), this.session.lookup('HOME'));
  }

  /** Remote operands with patterns matched; a pattern that matches nothing is an error of its own. */
  protected async remoteOperands(given: readonly string[]): Promise<Operand[]> {
    const operands: Operand[] = [];
    for (const { path: typed, ...more } of await this.#matched(given, 'remote')) {
      await this.attempt(`cannot access ${quoteName(typed)}`, typed, async () => { operands.push({ ...more, typed, path: this.remotePath(typed) }); });
    }
    return operands;
  }

  protected async localOperands(given: readonly string[]): Promise<Operand[]> {
    const plain = given.map((text) => (text.startsWith(globMark) ? `${globMark}${fromFileUrl(text.slice(globMark.length))}` : fromFileUrl(text)));
    const matches = await this.#matched(localRules === 'windows' ? plain.map((text) => this.#forWindows(text)) : plain, 'local');
    return matches.map(({ path: typed }) => ({ typed: withSlashes(typed), path: this.localPath(typed) }));
  }

  /** In a pattern from the prompt, a backslash that separates names is escaped. */
  #forWindows(text: string): string {
    const isMarked = text.startsWith(globMark);
    if (this.session.options.mode !== 'one-shot') return isMarked ? text.replaceAll('\\\\', '/').replace(`${globMark}//`, `${globMark}\\\\\\\\`) : text;
    const argument = isMarked ? text.slice(globMark.length) : text;
    const pattern = toWindowsPattern(argument);
    return pattern === undefined ? argument : `${globMark}${pattern}`;
  }

  /** Names as they could have been typed. */
  async #matched(given: readonly string[], side: 'remote' | 'local'): Promise<GlobMatch[]> {
    const found: GlobMatch[] = [];
    for (const text of given) {
      if (!text.startsWith(globMark)) {
        found.push({ path: text });
        continue;
      }
      const pattern = text.slice(globMark.length);
      const isOneShot = this.session.options.mode === 'one-shot';
      if (isOneShot && side === 'local' && localRules === 'posix') {
        // The caller's shell has matched local names already; what it left is a name.
        found.push({ path: pattern });
        continue;
      }
      const tree = side === 'local'
        ? localTree(this.session.localCwd, this.session.lookup('HOME'))
        : remoteTree(await this.remote(), this.session.cwd, this.signal);
      // A program that passes `/report[1].pdf` means that file, not `/report1.pdf`.
      const isExactName = isOneShot && !pattern.includes('*') && (await tree.kind(pattern)) !== 'missing';
      const matches = isExactName ? [] : await expandGlob(pattern, tree, this.signal);
      if (matches.length > 0) for (const match of matches) found.push(match);
      else if (this.session.failGlob === 'off' || isOneShot) found.push({ path: unescapeGlob(pattern) });
      else await this.fail(`no matches found: ${escapeControls(unescapeGlob(pattern))}`, { path: unescapeGlob(pattern), exit: exitStatus.failed });
    }
    return found;
  }

  /** Text of a word that is never matched, pattern or not. */
  protected literal(text: string): string {
    return text.startsWith(globMark) ? unescapeGlob(text.slice(globMark.length)) : text;
  }

  /** An operand that must be one name: a pattern that matches exactly one is fine. */
  protected async oneRemote(given: string): Promise<Operand> {
    const operands = await this.remoteOperands([given]);
    const [only] = operands;
    if (operands.length > 1) throw new UsageProblem(`${quoteName(unescapeGlob(given.slice(globMark.length)))} matches more than one name`);
    if (only === undefined) throw new AlreadyReported();
    return only;
  }

  // --- output ---

  protected async print(text: string | Uint8Array): Promise<void> {
    await this.run.stdout.write(text);
  }

  protected async line(text: string): Promise<void> {
    await this.run.stdout.write(`${this.#printsData ? text : escapeLineBreaks(text)}\n`);
  }

  protected async jsonLine(value: unknown): Promise<void> {
    await this.run.stdout.write(`${toJson(value)}\n`);
  }

  /** Text of other people, escaped as far as this output requires. */
  protected safe(name: string): string {
    if (this.run.stdout.isTerminal) return escapeControls(name);
    return this.#printsData ? name : name.replace(/[^\P{Cc}\t]/gu, escapeControls);
  }

  get #printsData(): boolean {
    return printsData((this.constructor as ShellCommandClass).names[0] ?? '');
  }

  protected paint(text: string, style: Paint): string {
    return this.usesColour ? paint(text, style) : text;
  }

  protected get usesColour(): boolean {
    const wish = this.color ?? this.session.options.colour;
    if (wish === 'always') return true;
    if (wish === 'never' || (this.session.lookup('NO_COLOR') ?? '') !== '') return false;
    if ((this.session.lookup('FORCE_COLOR') ?? '0') !== '0') return true;
    return this.run.stdout.isTerminal && this.session.lookup('TERM') !== 'dumb';
  }

  /** Says something beside the data: stderr, not under -q. */
  protected async note(text: string): Promise<void> {
    if (this.quiet) return;
    await this.beforeMessage();
    await this.run.stdout.flush();
    await this.run.stderr.write(`${escapeControls(text)}\n`);
    await this.run.stderr.flush();
  }

  /** Reports input that was ignored or may be misread; also under -q. */
  protected async warn(message: string): Promise<void> {
    await this.beforeMessage();
    await reportWarning(this.run, message);
  }

  protected async warnOfMissingUnit(quotaOrRate: string | undefined): Promise<void> {
    const warning = missingUnitWarning(quotaOrRate);
    if (warning !== undefined) await this.warn(warning);
  }

  /** What `status` says of the cluster, for a command that waits for it; also under -q. Errors as JSON lines are for scripts. */
  async sayTrouble(text: string): Promise<void> {
    if (this.run.errors === 'json') return;
    await this.beforeMessage();
    await this.run.stderr.write(`offshore: ${escapeControls(this.run.name)}: ${escapeControls(text)}\n`);
    await this.run.stderr.flush();
  }

  /** A time of the cluster, as people here read it. */
  protected timeText(wallMs: number, style: TimeStyle = 'long-iso'): string {
    const { clock, zone } = this.session.deps;
    return formatTime(wallMs, { style, zone, nowMs: clock.wallMs() });
  }

  // --- errors ---

  /** Reports and counts a failure that does not end the command. */
  protected async fail(message: string, details: { readonly path?: string; readonly code?: string; readonly exit?: number; readonly hint?: string } = {}): Promise<void> {
    this.#failures += 1;
    this.#lastExit = details.exit ?? exitStatus.failed;
    await this.beforeMessage();
    await reportError(this.run, { message, code: details.code ?? 'failed', exit: this.#lastExit, ...details });
  }

  /** Runs `call`; what it throws is reported as `<what>: <reason>` and counted. An interrupt goes on up. */
  protected async attempt(what: string, path: string, call: () => Promise<void>): Promise<void> {
    try {
      await call();
    } catch (error) {
      await this.failWith(what, path, error);
    }
  }

  /** Clears the way for a message: progress bars leave the screen. */
  protected async beforeMessage(): Promise<void> {}

  protected async failWith(what: string, path: string, error: unknown): Promise<void> {
    if (error instanceof AlreadyReported) return;
    if (error instanceof BrokenPipe || this.signal.aborted || isAbort(error)) throw error;
    const failure = toFailure(error);
    await this.fail(`${what}: ${escapeControls(failure.text)}`, { path, code: failure.code, exit: failure.exit, ...(failure.hint === undefined ? {} : { hint: failure.hint }) });
  }

  /** As failWith, but what stopped many files is told once, by `tellShared`. */
  protected async failOneOfMany(file: FailedFile, error: unknown): Promise<void> {
    if (error instanceof BrokenPipe || this.signal.aborted || isAbort(error)) throw error;
    if (this.run.errors === 'json' || this.#shared.add(file, error) === 'individual') await this.failWith(file.what, file.path, error);
  }

  protected async attemptOneOfMany(file: FailedFile, call: () => Promise<void>): Promise<void> {
    try {
      await call();
    } catch (error) {
      await this.failOneOfMany(file, error);
    }
  }

  protected async tellShared(): Promise<void> {
    for (const { message, files, path, failure: { code, exit, hint } } of this.#shared.take()) {
      this.#failures += files - 1;
      await this.fail(message, { path, code, exit, ...(hint === undefined ? {} : { hint }) });
    }
  }

  /** Exit status: that of the failure when there was one operand, 1 when some of several failed. */
  protected statusFor(operands: number): number {
    if (this.#failures === 0) return exitStatus.ok;
    if (this.#isPartial) return exitStatus.failed;
    return operands === 1 && this.#failures === 1 ? this.#lastExit : exitStatus.failed;
  }

  /** From here on a failure is one of many (a tree is walked): the status is 1, not the failure's own. */
  protected beginMany(): void {
    this.#isPartial = true;
  }

  /** Every operand in turn; each failure is told as `<what> 'operand': reason`. */
  protected async each(operands: readonly Operand[], what: string, call: (operand: Operand) => Promise<void>): Promise<number> {
    for (const operand of operands) {
      this.signal.throwIfAborted();
      await this.attempt(`${what} ${quoteName(operand.typed)}`, operand.path, () => call(operand));
    }
    return this.statusFor(operands.length);
  }

  /** Asks on the terminal (or takes the next line of a script); anything but y or yes is no. */
  protected async confirm(question: string): Promise<boolean> {
    await this.beforeMessage();
    await this.run.stdout.flush();
    const prompt = escapeControls(`offshore: ${this.run.name}: ${question} `);
    if (!this.session.options.stdin.isTerminal) {
      await this.run.stderr.write(prompt);
      await this.run.stderr.flush();
    }
    const answer = await this.session.options.stdin.nextLine({ prompt, signal: this.signal });
    return /^\s*y(es)?\s*$/i.test(answer ?? '');
  }
}

/** Ends a command whose failure was told already; `statusFor` knows the status. */
export class AlreadyReported extends Error {
  override readonly name = 'AlreadyReported';
}

/** The outcome of an operation that must have worked. */
export function mustOk(outcome: Outcome | undefined): Extract<Outcome, { ok: true }> {
  if (outcome === undefined) throw new OffshoreError('bad-answer', {});
  if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
  return outcome;
}

/** Like `reportError`, for something that does not change the exit status. */
export async function reportWarning(run: Pick<CommandRun, 'name' | 'stdout' | 'stderr' | 'errors'>, message: string): Promise<void> {
  await run.stdout.flush().catch(() => undefined);
  const text = run.errors === 'json'
    ? toJson({ type: 'warning', command: run.name, message })
    : escapeControls(`offshore: ${run.name === '' ? '' : `${run.name}: `}warning: ${message}`);
  await run.stderr.write(`${text}\n`);
  await run.stderr.flush();
}

/** `offshore: rm: message` or its JSON form, on stderr, after everything already printed. */
export async function reportError(
  run: Pick<CommandRun, 'name' | 'stdout' | 'stderr' | 'errors'>,
  error: { readonly message: string; readonly code: string; readonly exit: number; readonly path?: string; readonly hint?: string },
): Promise<void> {
  await run.stdout.flush().catch(() => undefined);
  const text = run.errors === 'json'
    ? toJson({ type: 'error', command: run.name, ...(error.path === undefined ? {} : { path: error.path }), code: error.code, message: error.message, exit: error.exit })
    : `offshore: ${run.name === '' ? '' : `${escapeControls(run.name)}: `}${escapeControls(error.message)}${error.hint === undefined ? '' : `\n  ${escapeControls(error.hint)}`}`;
  await run.stderr.write(`${text}\n`);
  await run.stderr.flush();
}
