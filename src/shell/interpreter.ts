// Runs parsed lines: expands words, finds commands, connects pipes and redirections, keeps `$?`. Nothing typed gets past it:
// whatever a command throws becomes a message and a status. Knows commands only through the registry.

import { withTimeout } from '../async/deadline.ts';
import { isOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { reportError, reportWarning, AlreadyReported, type ShellCommand } from './framework/base-command.ts';
import { toArgv, type CommandRun, type CommandStreams, type InterpreterPort } from './framework/command-run.ts';
import { helpText } from './framework/command-help.ts';
import { parseCommand } from './framework/command-syntax.ts';
import { expandWord, literalOf, type Argument } from './core/expand.ts';
import { escapeControls, parseDuration } from './core/format.ts';
import { unescapeGlob } from './core/glob.ts';
import { normalise } from './core/normalise.ts';
import { parse } from './core/parse.ts';
import { suggest } from './core/suggest.ts';
import type { Pipeline, SimpleCommand, Step, Word } from './core/syntax.ts';
import { exitStatus, isAbort, toFailure, UsageProblem } from './failure.ts';
import { HarmlessSink } from './streams/harmless-sink.ts';
import { ByteInput, pullFrom, type Input } from './streams/input.ts';
import { readLocal } from './files/local-files.ts';
import { completeLine } from './options/complete-line.ts';
import { closeAll, openOutput, redirectedPath, remotePrefix, withName } from './streams/output-file.ts';
import { Pipe } from './streams/pipe.ts';
import type { Registry } from './framework/registry.ts';
import type { ShellSession } from './session.ts';
import { BrokenPipe } from './streams/sink.ts';

export class Interpreter implements InterpreterPort {
  readonly depth: number;
  readonly registry: Registry;
  readonly #session: ShellSession;

  constructor(session: ShellSession, registry: Registry, depth = 0) {
    this.#session = session;
    this.registry = registry;
    this.depth = depth;
  }

  /** Runs a whole text; a syntax error runs nothing of it. */
  async runText(text: string, streams: CommandStreams): Promise<number> {
    if (this.depth > limits.sourceDepthMax) return this.#setStatus(await this.#say(streams, 'source: nested too deeply', exitStatus.failed));
    if (text.length > limits.shellLineBytesMax) return this.#setStatus(await this.#say(streams, 'line too long', exitStatus.usage));
    const parsed = parse(text);
    if (parsed.kind === 'problem') {
      return this.#setStatus(await this.#say(streams, `syntax error at ${place(text, parsed.problem.at)}: ${parsed.problem.message}`, exitStatus.usage));
    }
    return this.runSteps(parsed.steps, streams);
  }

  async runSteps(steps: readonly Step[], streams: CommandStreams): Promise<number> {
    for (const [at, step] of steps.entries()) {
      if (streams.signal.aborted) break;
      if (step.join === 'and' && this.#session.lastStatus !== 0) continue;
      if (step.join === 'or' && this.#session.lastStatus === 0) continue;
      this.#setStatus(await this.#runPipeline(step.pipeline, streams));
      if (this.#session.exitStatus !== undefined) break;
      // As POSIX `set -e`: a command whose status && or || looks at does not end the script.
      const isLookedAt = steps[at + 1] !== undefined && steps[at + 1]?.join !== 'always';
      if (this.#session.lastStatus !== 0 && this.#session.failFast === 'on' && !isLookedAt) {
        this.#session.exitStatus = this.#session.lastStatus;
        break;
      }
    }
    return this.#session.lastStatus;
  }

  /** A command given as words, for `time`. */
  runArguments(words: readonly Argument[], streams: CommandStreams): Promise<number> {
    return this.#guard(streams, '', () => this.#runCommand(words, streams));
  }

  #setStatus(status: number): number {
    this.#session.lastStatus = status;
    return status;
  }

  async #runPipeline(pipeline: Pipeline, streams: CommandStreams): Promise<number> {
    const pipes = pipeline.commands.slice(1).map(() => new Pipe());
    const running = pipeline.commands.map(async (command, at) => {
      const stdin = pipes[at - 1]?.input ?? streams.stdin;
      const stdout = pipes[at] ?? (pipes.length > 0 && streams.stdout.isTerminal ? new HarmlessSink(streams.stdout) : streams.stdout);
      try {
        return await this.#guard({ ...streams, stdout }, '', () => this.#runSimple(command, { ...streams, stdin, stdout }));
      } finally {
        pipes[at]?.end();
        pipes[at - 1]?.leave();
      }
    });
    return (await Promise.all(running)).at(-1) ?? exitStatus.ok;
  }

  /** The last net: a message and a status for anything thrown. */
  async #guard(streams: CommandStreams, name: string, call: () => Promise<number>): Promise<number> {
    try {
      const status = await call();
      await streams.stdout.flush();
      return status;
    } catch (error) {
      if (error instanceof BrokenPipe) return exitStatus.brokenPipe;
      if (error instanceof AlreadyReported) return exitStatus.failed;
      const failure = toFailure(streams.signal.aborted && isOffshoreError(streams.signal.reason) ? streams.signal.reason : error);
      if (failure.exit === exitStatus.interrupted) return failure.exit;
      try {
        await reportError({ ...streams, name, errors: 'text' }, { message: escapeControls(failure.text), code: failure.code, exit: failure.exit, ...(failure.hint === undefined ? {} : { hint: failure.hint }) });
      } catch {
        // Nobody reads stderr: the status is all that is left to give.
      }
      return failure.exit;
    }
  }

  async #runSimple(command: SimpleCommand, streams: CommandStreams): Promise<number> {
    const assignments = toAssignments(command.words);
    if (assignments !== undefined && command.redirects.length === 0) {
      for (const { name, value } of assignments) this.#session.assign(name, literalOf(value, this.#session.lookup));
      return exitStatus.ok;
    }
    const words = this.#expand(command.words);
    const opened: { close(how: 'publish' | 'discard'): Promise<void> }[] = [];
    let { stdin, stdout } = streams;
    let status: number = exitStatus.failed;
    try {
      for (const redirect of command.redirects) {
        const target = literalOf(redirect.target, this.#session.lookup);
        if (redirect.kind === 'read') {
          const file = this.#openRead(target, streams.signal);
          opened.push(file);
          stdin = file.input;
        } else {
          const sink = await openOutput(this.#session, target, redirect.kind, streams.signal);
          opened.push(sink);
          stdout = sink;
        }
      }
      status = words.length === 0 ? exitStatus.ok : await this.#runCommand(words, { ...streams, stdin, stdout });
      return status;
    } finally {
      await closeAll(opened, status === exitStatus.ok ? 'publish' : 'discard');
    }
  }

  #expand(words: readonly Word[]): Argument[] {
    const expanded: Argument[] = [];
    for (const word of words) {
      const result = expandWord(word, this.#session.lookup);
      if (result.kind === 'too-many' || expanded.length > limits.shellWordsMax) throw new UsageProblem('too many words: brace expansion is limited to 10,000');
      expanded.push(...result.arguments);
    }
    return this.#unalias(expanded);
  }

  /** An alias stands for its text once; it is not looked up again in itself (POSIX 2.3.1). */
  #unalias(words: readonly Argument[]): Argument[] {
    const [first, ...rest] = words;
    const body = first?.kind === 'literal' ? this.#session.aliases.get(first.text) : undefined;
    if (body === undefined) return [...words];
    const parsed = parse(body);
    const only = parsed.kind === 'ok' && parsed.steps.length === 1 && parsed.steps[0]?.pipeline.commands.length === 1 ? parsed.steps[0].pipeline.commands[0] : undefined;
    if (only === undefined || only.redirects.length > 0) throw new UsageProblem('an alias must be one command');
    const head = only.words.flatMap((word) => {
      const result = expandWord(word, this.#session.lookup);
      return result.kind === 'ok' ? [...result.arguments] : [];
    });
    return [...head, ...rest];
  }

  #openRead(target: string, signal: AbortSignal): { readonly input: Input; close(): Promise<void> } {
    if (target.startsWith(remotePrefix)) throw new UsageProblem(`to read a file in the cluster, use a pipe: cat PATH | …`);
    const { pull, close } = pullFrom(named(readLocal(redirectedPath(this.#session, target), signal), target));
    return { input: new ByteInput(pull), close };
  }

  async #runCommand(words: readonly Argument[], streams: CommandStreams): Promise<number> {
    const isAdmin = words[0]?.kind === 'literal' && words[0].text === 'admin';
    const plain: readonly Argument[] = !isAdmin ? words : words.length > 1 ? words.slice(1) : [{ kind: 'literal', text: 'help' }, { kind: 'literal', text: 'admin' }];
    const name = plain[0]?.kind === 'glob' ? unescapeGlob(plain[0].pattern) : plain[0]?.text ?? '';
    const commandClass = this.registry.find(name);
    if (commandClass === undefined) {
      const meant = suggest(name, this.registry.names());
      await reportError({ ...streams, name: '', errors: 'text' }, {
        message: `${escapeControls(name)}: command not found${meant === undefined ? '' : ` (did you mean ${meant}?)`}`, code: 'ENOENT', exit: exitStatus.commandNotFound, ...(meant === undefined ? { hint: 'To list all commands: help' } : {}),
      });
      return exitStatus.commandNotFound;
    }
    const argv = normalise([name, ...commandClass.optionsFirst(toArgv(plain.slice(1)))], commandClass);
    const completed = completeLine(argv.slice(1), commandClass, this.#session.defaults);
    if (completed.kind === 'wrong') return this.#wrongUsage({ ...streams, name, errors: argv.includes('--json') ? 'json' : 'text' }, escapeControls(completed.message));
    const errors = completed.words.includes('--json') ? 'json' : 'text';
    const parsed = parseCommand(commandClass, completed.words);
    if (parsed.kind === 'help') {
      await streams.stdout.write(helpText(commandClass, streams.stdout.columns));
      return exitStatus.ok;
    }
    const run = { ...streams, name, errors } as const;
    if (parsed.kind === 'wrong') return this.#wrongUsage(run, parsed.message);
    const status = await this.#execute(parsed.command, run);
    if (status === exitStatus.ok) for (const warning of completed.warnings) await reportWarning(run, warning);
    return status;
  }

  async #wrongUsage(run: Pick<CommandRun, 'name' | 'errors' | 'stdout' | 'stderr'>, message: string): Promise<number> {
    await reportError(run, { message, code: 'EINVAL', exit: exitStatus.usage, hint: `Try '${escapeControls(run.name)} --help'.` });
    return exitStatus.usage;
  }

  async #execute(command: ShellCommand, run: CommandStreams & Pick<CommandRun, 'name' | 'errors'>): Promise<number> {
    const deadline = new Deadline(command.timeLimit, this.#session, run.signal);
    try {
      const troubled = { reports: command.saysOfCluster, signal: deadline.signal, warn: (text: string) => command.sayTrouble(text) };
      return await this.#session.trouble.monitor(troubled, () => this.#executeWithin(command, run, deadline));
    } finally {
      deadline.cancel();
    }
  }

  async #executeWithin(command: ShellCommand, run: CommandStreams & Pick<CommandRun, 'name' | 'errors'>, deadline: Deadline): Promise<number> {
    try {
      if (command.color !== undefined && !['auto', 'always', 'never'].includes(command.color)) throw new UsageProblem('--color must be auto, always or never');
      command.bind({
        ...run, signal: deadline.signal, session: this.#session, operationId: this.#session.drawOperationId(),
        interpreter: new Interpreter(this.#session, this.registry, this.depth + 1),
      });
      return (await command.execute()) ?? exitStatus.ok;
    } catch (error) {
      if (error instanceof BrokenPipe) throw error;
      if (error instanceof UsageProblem) return await this.#wrongUsage(run, escapeControls(error.message));
      if (error instanceof AlreadyReported) return exitStatus.failed;
      const failure = toFailure(deadline.signal.aborted && isAbort(error) ? deadline.signal.reason : error);
      if (failure.exit === exitStatus.interrupted) return failure.exit;
      await reportError(run, { message: escapeControls(failure.text), code: failure.code, exit: failure.exit, ...(failure.hint === undefined ? {} : { hint: failure.hint }) });
      if (this.#session.options.debug === 'stacks' && error instanceof Error) await run.stderr.write(`${escapeControls(error.stack ?? '').replaceAll('\\x0a', '\n')}\n`);
      return failure.exit;
    }
  }

  async #say(streams: Pick<CommandStreams, 'stdout' | 'stderr'>, message: string, status: number): Promise<number> {
    await reportError({ ...streams, name: '', errors: 'text' }, { message, code: 'EINVAL', exit: status });
    return status;
  }
}

/** `--timeout` on top of the signal that is there. */
class Deadline {
  readonly signal: AbortSignal;
  readonly cancel: () => void;

  constructor(text: string | undefined, session: ShellSession, outer: AbortSignal) {
    if (text === undefined) {
      this.signal = outer;
      this.cancel = () => undefined;
      return;
    }
    const ms = parseDuration(text);
    if (ms === undefined) throw new UsageProblem('--timeout must be a duration such as 30s or 5m');
    const deadline = withTimeout(outer, ms, session.deps.clock);
    const release = session.waitUpTo(ms);
    this.cancel = () => {
      release();
      deadline[Symbol.dispose]();
    };
    this.signal = deadline.signal;
  }
}

interface Assignment {
  readonly name: string;
  readonly value: Word;
}

/** `NAME=value …` and nothing else: assignments instead of a command. */
function toAssignments(words: readonly Word[]): Assignment[] | undefined {
  const assignments: Assignment[] = [];
  for (const word of words) {
    const [first, ...rest] = word.pieces;
    const match = first?.kind === 'text' && !first.quoted ? /^([A-Za-z_][A-Za-z0-9_]*)=([^]*)$/.exec(first.text) : null;
    if (match === null) return undefined;
    assignments.push({ name: match[1] ?? '', value: { ...word, pieces: [{ kind: 'text', text: match[2] ?? '', quoted: true }, ...rest] } });
  }
  return assignments;
}

/** Errors of a redirection say which file they are about. */
async function* named(bytes: AsyncIterable<Uint8Array>, target: string): AsyncGenerator<Uint8Array> {
  try {
    yield* bytes;
  } catch (error) {
    throw withName(error, target);
  }
}

/** `column 7`, or `line 2, column 3` when there are several. */
function place(text: string, at: number): string {
  const before = text.slice(0, at);
  const line = before.split('\n').length;
  const column = at - (before.lastIndexOf('\n') + 1) + 1;
  return text.includes('\n') ? `line ${line}, column ${column}` : `column ${column}`;
}

