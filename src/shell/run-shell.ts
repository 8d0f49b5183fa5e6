// The shell as a program: its own options, then a prompt, a script, or one command. `offshore ls /x`, `offshore shell -c 'ls /x'`
// and `ls /x` at the prompt run through the same interpreter. Ends by returning a status; only a second Ctrl-C ends sooner.

import { isOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { allCommands } from './all-commands.ts';
import { backupConnection, disksConnection } from './backup/backup-connection.ts';
import { reportWarning } from './framework/base-command.ts';
import { fromArgv, globMark } from './framework/command-run.ts';
import { callerWord, completeForCaller } from './completion/complete-for-caller.ts';
import { Configuration } from './configuration.ts';
import { escapeControls } from './core/format.ts';
import { parse } from './core/parse.ts';
import { parseShellArguments, shellUsage, type ShellArguments } from './core/shell-arguments.ts';
import { exitStatus, toFailure } from './failure.ts';
import { ByteInput, pullFrom, StreamSource, type Input } from './streams/input.ts';
import { Interpreter } from './interpreter.ts';
import { readLocal } from './files/local-files.ts';
import { resolveLocal } from './files/local-paths.ts';
import { profileWarnings } from './options/ignored-options.ts';
import type { Registry } from './framework/registry.ts';
import { TerminalStdin } from './repl/terminal-stdin.ts';
import { ShellSession } from './session.ts';
import type { ShellDeps, ShellIo } from './shell-io.ts';
import { openStdin } from './streams/prompting-input.ts';
import { StreamSink } from './streams/sink.ts';
import { Stoppable } from './stoppable.ts';
import { encodingWarning, trimContinuations } from './text/script-text.ts';
import { findTrackers } from './cluster/trackers.ts';

/** `argv` without program and script: `['shell', '-c', 'ls']`, `['ls', '/x']`, or nothing for a prompt. */
export async function runShell(argv: readonly string[], io: ShellIo, deps: ShellDeps): Promise<number> {
  const stdout = new StreamSink(io.stdout);
  const stderr = new StreamSink(io.stderr);
  if (argv[0] === callerWord) return completeForCaller(argv.slice(1), { stdout, io, deps, registry: allCommands() });
  const parsed = parseShellArguments(argv, (word) => allCommands().find(word) !== undefined);
  if (parsed.kind !== 'ok') {
    const isHelp = parsed.kind === 'help';
    await (isHelp ? stdout : stderr).write(isHelp ? shellUsage : `offshore: ${escapeControls(parsed.message)}\n  Try 'offshore shell --help'.\n`);
    await (isHelp ? stdout : stderr).flush();
    return isHelp ? exitStatus.ok : exitStatus.usage;
  }
  const options = parsed.arguments;
  const configuration = await Configuration.load(io.env, options.profile);
  if (configuration.problem !== undefined && !isCure(options, io.env)) {
    await stderr.write(`offshore: ${configuration.problem}\n  See 'offshore config path' and 'offshore config edit'.\n`);
    await stderr.flush();
    return exitStatus.usage;
  }
  const source = new StreamSource(io.stdin);
  const isInteractive = options.mode.kind === 'shell' && options.mode.commands.length === 0 && options.mode.file === undefined && io.stdin.isTTY === true;
  const terminal = new TerminalStdin();
  const stdin: Input = isInteractive ? terminal : openStdin(io.stdin, { pull: source.pull, write: async (text) => {
    await stderr.write(text);
    await stderr.flush();
  } });
  const isQuiet = argv.some((word) => ['-q', '--quiet', '--json'].includes(word));
  const late = { sessionOf: () => session, deps };
  const backup = options.disks ? { connect: disksConnection({ paths: options.disks, isQuiet }, late) } : options.backup && { connect: backupConnection({ ...options.backup, isQuiet }, late) };
  const session: ShellSession = new ShellSession({
    trackers: () => findTrackers({ flag: options.tracker, profile: deps.keyTrackers?.()?.join(',') ?? configuration.options.get('tracker') }, io), configuration, env: { ...(backup && { OFFSHORE_TRANSFERS: String(limits.backupRestoredFilesInFlight) }), ...io.env, ...options.variables },
    localCwd: io.cwd, cwd: configuration.firstDirectory(io.env), stdin, stdout, stderr,
    colour: options.colour, debug: options.debug, failFast: options.failFast, localShell: options.localShell, mode: isInteractive ? 'interactive' : options.mode.kind === 'shell' ? 'script' : 'one-shot',
  }, { ...deps, ...backup });
  const registry = allCommands();
  try {
    const errors = argv.includes('--json') ? 'json' : 'text';
    const warnings = [...await deps.variableWarnings?.() ?? [], ...profileWarnings(configuration.options, registry)];
    for (const warning of warnings) await reportWarning({ stdout, stderr, name: '', errors }, warning);
    if (!isInteractive) return await runBatch(session, registry, options);
    // Loaded here: one command does not wait for the code of the prompt.
    const { runRepl } = await import('./repl/repl.ts');
    return await runRepl(session, registry, io, terminal);
  } finally {
    source.close();
    await session.close();
  }
}

/** Commands that work, and help, when the configuration file does not. */
function isCure({ mode, tracker }: ShellArguments, env: ShellIo['env']): boolean {
  if (mode.kind !== 'one-shot') return false;
  const [command = '', ...words] = mode.words;
  if (command !== 'config') return ['doctor', 'help', 'version', 'completion'].includes(command);
  // Without the profile's trackers, `config set` would change the settings of another cluster.
  return (tracker ?? env['OFFSHORE_TRACKER'] ?? '') !== '' || words.some((word) => ['local', 'path', 'edit', 'profiles', '--help', '-h'].includes(word));
}

/** Everything without a prompt. Ctrl-C stops it, twice at once. */
async function runBatch(session: ShellSession, registry: Registry, options: ShellArguments): Promise<number> {
  const interpreter = new Interpreter(session, registry);
  const stoppable = new Stoppable(session);
  const release = session.deps.interrupts(() => {
    if (stoppable.interrupt() !== 'asked') session.deps.exitNow(exitStatus.interrupted);
  });
  try {
    const mode = options.mode;
    if (mode.kind === 'one-shot') return await stoppable.run((streams) => interpreter.runArguments(toArguments(mode.words), streams));
    for (const command of mode.commands) {
      const status = await stoppable.run((streams) => interpreter.runText(command, streams));
      if (isOver(session, status)) return session.exitStatus ?? status;
    }
    if (mode.file !== undefined) return await runFile(session, mode.file, (text) => stoppable.run((streams) => interpreter.runText(text, streams)));
    if (mode.commands.length > 0) return session.lastStatus;
    return await runScript(session, { name: 'stdin', input: session.options.stdin }, (text) => stoppable.run((streams) => interpreter.runText(text, streams)));
  } finally {
    release();
  }
}

/** Patterns that the caller's shell left alone are ours to match; a name that it made is taken as it is if nothing matches. */
function toArguments(words: readonly string[]): ReturnType<typeof fromArgv> {
  return fromArgv(words.map((word, at) => (at > 0 && !word.startsWith('-') && /[*?]|\[[^\]]+\]/.test(word) && !word.includes('\\') ? `${globMark}${word}` : word)));
}

async function runFile(session: ShellSession, file: string, run: (text: string) => Promise<number>): Promise<number> {
  const path = resolveLocal(session.localCwd, file, session.lookup('HOME'));
  const { pull, close } = pullFrom(readLocal(path, new AbortController().signal));
  try {
    return await runScript(session, { name: file, input: new ByteInput(pull) }, run);
  } finally {
    await close();
  }
}

/** What cannot be read ends it, with a word about that. */
async function runScript(session: ShellSession, { name, input }: { readonly name: string; readonly input: Input }, run: (text: string) => Promise<number>): Promise<number> {
  try {
    return await runLines(session, { name, input }, run);
  } catch (error) {
    const failure = toFailure(error);
    await session.options.stderr.write(`offshore: ${escapeControls(name)}: ${escapeControls(failure.text)}\n`);
    await session.options.stderr.flush();
    return isOffshoreError(error, 'not-found') ? exitStatus.commandNotFound : failure.exit;
  }
}

/** A script, line by line: a command reads the rest of the same input, as under sh. */
async function runLines(session: ShellSession, { name, input }: { readonly name: string; readonly input: Input }, run: (text: string) => Promise<number>): Promise<number> {
  const signal = new AbortController().signal;
  let text: string | undefined;
  for (;;) {
    const saved = await input.nextLine({ prompt: '', signal });
    if (saved === undefined) break;
    const warning = encodingWarning(name, saved);
    if (warning !== undefined) await reportWarning({ ...session.options, name: '', errors: 'text' }, warning);
    const line = trimContinuations(saved);
    text = text === undefined ? line : `${text}\n${line}`;
    const parsed = parse(text);
    if (parsed.kind === 'problem' && parsed.problem.kind === 'incomplete' && text.length <= limits.shellLineBytesMax) continue;
    if (session.showLines === 'on') await show(session, text);
    const status = text.trim() === '' ? session.lastStatus : await run(text);
    text = undefined;
    if (isOver(session, status)) return session.exitStatus ?? status;
  }
  return text === undefined ? session.lastStatus : run(text);
}

async function show({ options }: ShellSession, text: string): Promise<void> {
  await options.stdout.flush();
  await options.stderr.write(`${text.split('\n').map(escapeControls).join('\n')}\n`);
  await options.stderr.flush();
}

/** After `exit`, after Ctrl-C, and when nobody reads the output any more. */
function isOver(session: ShellSession, status: number): boolean {
  return session.exitStatus !== undefined || status === exitStatus.interrupted || status === exitStatus.brokenPipe;
}
