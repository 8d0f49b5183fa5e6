// `offshore __complete`: TAB in bash, zsh and fish, with the candidates of the prompt. zsh and fish hand over the words without their
// quoting, the last one under the cursor, and quote the answers themselves. bash hands over the line as it is typed, up to the cursor,
// and the part that readline will replace; it takes answers as they are, so they get the quoting of the shell here.

import type { Registry } from '../framework/registry.ts';
import { CompletionSource, type Candidate } from './completion-source.ts';
import { Configuration } from '../configuration.ts';
import { quoteCandidate, readTyped, requestFor, type Replacement } from '../core/complete.ts';
import { ownPath } from '../core/own-folders.ts';
import { parseShellArguments, shellOptions, type ShellArguments } from '../core/shell-arguments.ts';
import { exitStatus } from '../failure.ts';
import { emptyInput } from '../streams/input.ts';
import { FileListing, MemoryListings } from './listing-cache.ts';
import { ShellSession } from '../session.ts';
import type { ShellDeps, ShellIo } from '../shell-io.ts';
import type { Sink } from '../streams/sink.ts';
import { findTrackers } from '../cluster/trackers.ts';

export const callerWord = '__complete';

/** Words of the program that are no commands of the shell, and those that follow `cluster` there. */
const programWords = ['health', 'licences', 'shell'] as const;
const clusterVerbs = ['down', 'kill', 'start', 'status', 'stop', 'up'] as const;

interface CallerLine {
  readonly shell: 'bash' | 'zsh' | 'fish';
  /** Between the program's name and the word under the cursor. */
  readonly words: readonly string[];
  readonly typed: string;
  readonly replace: Replacement;
  /** bash: the word under the cursor as it stands in the line, and how much of its end readline replaces. */
  readonly raw: string;
  readonly replaced: string;
}

export async function completeForCaller(argv: readonly string[], context: { readonly stdout: Sink; readonly io: ShellIo; readonly deps: ShellDeps; readonly registry: Registry }): Promise<number> {
  const { stdout, io, deps, registry } = context;
  const line = readCaller(argv, (name) => io.env[name]);
  if (line === undefined) return exitStatus.usage;
  const parsed = parseShellArguments(line.words);
  const configuration = await Configuration.load(io.env, parsed.kind === 'ok' ? parsed.arguments.profile : undefined);
  if (parsed.kind !== 'ok') {
    // The word is the value of an option.
    await answer(line, line.words.at(-1) === '--profile' ? matching(configuration.names, line.typed) : [], { stdout, registry });
    return exitStatus.ok;
  }
  const { tracker, mode } = parsed.arguments;
  const session = new ShellSession({
    trackers: () => findTrackers({ flag: tracker, profile: configuration.options.get('tracker') }, io), configuration, env: io.env, localCwd: io.cwd,
    cwd: configuration.firstDirectory(io.env), stdin: emptyInput, stdout, stderr: stdout, colour: 'never', debug: 'off', failFast: 'off', localShell: 'refused', mode: 'one-shot',
  }, deps);
  const cachePath = ownPath(io.env, 'cache', 'listing.json');
  const source = new CompletionSource(session, registry, cachePath === undefined ? new MemoryListings(deps.clock) : new FileListing(cachePath, deps.clock, [tracker, io.env['OFFSHORE_TRACKER'], configuration.profile, io.cwd].join(' ')));
  try {
    await answer(line, await candidatesOf(line, mode, source), { stdout, registry });
    return exitStatus.ok;
  } finally {
    await session.close();
  }
}

function readCaller(argv: readonly string[], lookup: (name: string) => string | undefined): CallerLine | undefined {
  const end = argv.indexOf('--');
  const valueOf = (option: string): string | undefined => (argv.indexOf(option) < 0 ? undefined : argv[argv.indexOf(option) + 1]);
  const shell = (['bash', 'zsh', 'fish'] as const).find((each) => each === valueOf('--shell'));
  if (end < 0 || shell === undefined) return undefined;
  const given = argv.slice(end + 1);
  if (shell !== 'bash') return { shell, words: given.slice(1, -1), typed: given.at(-1) ?? '', replace: { start: 0, openQuote: '' }, raw: '', replaced: '' };
  const [before = '', replaced = ''] = given;
  const { words, typed, replace } = readTyped(before, lookup);
  return { shell, words: words.slice(1), typed, replace, raw: before.slice(replace.start), replaced };
}

async function candidatesOf(line: CallerLine, mode: ShellArguments['mode'], source: CompletionSource): Promise<readonly Candidate[]> {
  const { typed, replace } = line;
  if (mode.kind === 'one-shot') {
    const [first, verb = ''] = mode.words;
    if (first === 'cluster' && mode.words.length === 1) return matching(clusterVerbs, typed);
    // `logs` takes nodes of every kind, as these do.
    if (first === 'cluster' && ['kill', 'start', 'stop'].includes(verb) && !typed.startsWith('-')) return source.find({ kind: 'operand', command: 'logs', index: 0, typed, replace });
    return source.find(requestFor({ words: mode.words, typed, replace }));
  }
  if (typed.startsWith('-')) return matching(shellOptions, typed);
  return line.words.includes('shell') ? [] : [...await source.find({ kind: 'command', typed, replace }), ...matching(programWords, typed)];
}

function matching(names: readonly string[], typed: string): Candidate[] {
  return names.filter((name) => name.startsWith(typed)).map((text) => ({ text, end: 'closed' }));
}

/** A candidate a line. fish shows what stands behind a tab. */
async function answer(line: CallerLine, found: readonly Candidate[], { stdout, registry }: { readonly stdout: Sink; readonly registry: Registry }): Promise<void> {
  for (const candidate of found) {
    const about = line.shell === 'fish' && line.words.length === 0 ? registry.find(candidate.text)?.help.description : undefined;
    await stdout.write(`${line.shell === 'bash' ? forBash(line, candidate, found.length) : candidate.text}${about === undefined ? '' : `\t${about}`}\n`);
  }
  await stdout.flush();
}

/** readline replaces what follows the last of `:`, `=` and the like, or an opening quote, and closes quotes itself. */
function forBash(line: CallerLine, candidate: Candidate, count: number): string {
  const quoted = quoteCandidate(candidate.text, line.replace, 'open');
  if (line.replace.openQuote !== '') return quoted.slice(1);
  const kept = line.raw.endsWith(line.replaced) ? line.raw.slice(0, line.raw.length - line.replaced.length) : '';
  return (quoted.startsWith(kept) ? quoted.slice(kept.length) : quoted) + (count === 1 && candidate.end === 'closed' ? ' ' : '');
}
