// Candidates for TAB: commands, options, variables, and names of both trees. Must never hang or throw: what does not come
// within the deadline is left out, what goes wrong is no candidate. Serves the prompt and, through complete-for-caller, other shells.

import { notNeeded } from '../../async/abort.ts';
import { limits } from '../../base/limits.ts';
import { optionNames, shapeOf } from '../framework/command-options.ts';
import { quoteCandidate, requestCompletion, sidesOf, splitTyped, type CompletionRequest, type NodeSide } from '../core/complete.ts';
import { escapeControls, parseDuration } from '../core/format.ts';
import { findDefault } from '../core/option-defaults.ts';
import { resolveRemote } from '../core/remote-path.ts';
import { MemoryListings, type Listed, type ListingCache } from './listing-cache.ts';
import { listLocal, findLocal } from '../files/local-files.ts';
import { resolveLocal } from '../files/local-paths.ts';
import type { Registry } from '../framework/registry.ts';
import type { ShellSession } from '../session.ts';
import { splitSide } from '../transfer/sided-path.ts';

export interface Completion {
  /** Where in the line the candidates go; everything from here to the cursor is replaced. */
  readonly start: number;
  readonly candidates: readonly string[];
}

export interface Candidate {
  /** Without any quoting. */
  readonly text: string;
  /** `open`: typing goes on (a directory); `closed`: the word is done. */
  readonly end: 'open' | 'closed';
}

export class CompletionSource {
  readonly #session: ShellSession;
  readonly #registry: Registry;
  readonly #listings: ListingCache;

  constructor(session: ShellSession, registry: Registry, listings: ListingCache = new MemoryListings(session.deps.clock)) {
    this.#session = session;
    this.#registry = registry;
    this.#listings = listings;
  }

  /** For the prompt: candidates as they stand in the line. */
  async complete(before: string): Promise<Completion> {
    try {
      const request = requestCompletion(before, this.#session.lookup);
      return { start: request.replace.start, candidates: finished(await this.find(request), request) };
    } catch {
      return { start: before.length, candidates: [] };
    }
  }

  async find(request: CompletionRequest): Promise<readonly Candidate[]> {
    return (await this.#withDeadline((signal) => this.#find(request, signal))).slice(0, limits.completionCandidatesMax);
  }

  async #find(request: CompletionRequest, signal: AbortSignal): Promise<readonly Candidate[]> {
    switch (request.kind) {
      case 'command': return closed([...this.#registry.names(), ...this.#session.aliases.keys()], request.typed);
      case 'option': {
        const commandClass = this.#registry.find(request.command);
        return commandClass === undefined ? [] : closed(optionNames(commandClass), request.typed);
      }
      case 'variable': return closed([...this.#session.variables.keys()], request.typed);
      case 'local-file': return this.#names('local', request.typed, signal);
      case 'operand': return this.#operand(request, signal);
    }
  }

  async #operand(request: Extract<CompletionRequest, { kind: 'operand' }>, signal: AbortSignal): Promise<readonly Candidate[]> {
    const commandClass = this.#registry.find(request.command);
    if (commandClass === undefined) return [];
    if (commandClass.side === 'command') return closed(this.#registry.names(), request.typed);
    const { verbs } = shapeOf(commandClass);
    // A path may stand there as well: `quota /a`.
    if (verbs.length > 0 && request.index === 0 && !request.typed.includes('/')) return closed(verbs, request.typed);
    const { side: words } = commandClass;
    if (words === 'node' || words === 'tracker' || words === 'seeder') return closed(await this.#nodes(words, signal), request.typed);
    const { side, typed } = splitSide(request.typed);
    // `local:no` is about `no`, here, whatever the command usually looks at.
    if (side !== 'either') {
      const [prefix = ''] = /^[a-z]+:(?:\/\/)?/.exec(request.typed) ?? [];
      return (await this.#names(side, typed, signal)).map(({ text, end }) => ({ text: `${prefix}${text}`, end }));
    }
    for (const side of sidesOf(commandClass.side, request.index)) {
      const found = await this.#names(side, request.typed, signal);
      if (found.length > 0) return found;
    }
    return [];
  }

  async #nodes(role: NodeSide, signal: AbortSignal): Promise<readonly string[]> {
    const { trackers, seeders } = await (await this.#session.remote()).status(signal);
    return [...(role === 'seeder' ? [] : trackers), ...(role === 'tracker' ? [] : seeders)].map(({ name }) => name);
  }

  async #names(side: 'remote' | 'local', typed: string, signal: AbortSignal): Promise<readonly Candidate[]> {
    const { directory, prefix } = splitTyped(typed);
    const entries = await this.#list(side, directory, signal);
    return entries
      .filter(({ name }) => name.startsWith(prefix) && (prefix.startsWith('.') || !name.startsWith('.')))
      // A name that holds control characters cannot be typed, and must not reach the terminal raw.
      .filter(({ name }) => escapeControls(name) === name)
      .map(({ name, isDirectory }) => ({ text: `${directory}${name}${isDirectory ? '/' : ''}`, end: isDirectory ? 'open' : 'closed' }));
  }

  async #list(side: 'remote' | 'local', directory: string, signal: AbortSignal): Promise<readonly Listed[]> {
    if (side === 'local') return listLocalDirectory(resolveLocal(this.#session.localCwd, directory, this.#session.lookup('HOME')));
    const path = resolveRemote(this.#session.cwd, directory);
    const kept = await this.#listings.find(path);
    if (kept !== undefined) return kept;
    const entries = await this.#listRemote(path, signal);
    await this.#listings.keep(path, entries);
    return entries;
  }

  async #listRemote(path: string, signal: AbortSignal): Promise<readonly Listed[]> {
    const entries: Listed[] = [];
    for await (const entry of (await this.#session.remote()).list(path, signal)) {
      entries.push({ name: entry.name, isDirectory: entry.node.kind === 'directory' });
      if (entries.length >= 10 * limits.completionCandidatesMax) break;
    }
    return entries;
  }

  /** A cluster far away needs more than the usual time: the option of `completion` says how much. */
  get #deadlineMs(): number {
    const wish = findDefault('deadline', 'completion', this.#session.defaults);
    return parseDuration(wish?.text ?? '') ?? limits.completionDeadlineMs;
  }

  /** What `call` finds in time; nothing when it does not. */
  #withDeadline(call: (signal: AbortSignal) => Promise<readonly Candidate[]>): Promise<readonly Candidate[]> {
    const controller = new AbortController();
    return new Promise((resolve) => {
      const cancel = this.#session.deps.clock.schedule(this.#deadlineMs, () => {
        controller.abort(notNeeded);
        resolve([]);
      });
      call(controller.signal).catch(() => []).then((found) => {
        cancel();
        resolve(found);
      }, () => resolve([]));
    });
  }
}

async function listLocalDirectory(path: string): Promise<readonly Listed[]> {
  const entries: Listed[] = [];
  for (const entry of await listLocal(path)) {
    if (entry.kind === 'bad-name') continue;
    const isDirectory = entry.kind === 'directory' || (entry.kind === 'symlink' && (await findLocal(`${path}/${entry.name}`, 'final-symlink'))?.kind === 'directory');
    entries.push({ name: entry.name, isDirectory });
    if (entries.length >= 10 * limits.completionCandidatesMax) break;
  }
  return entries;
}

function closed(names: readonly string[], typed: string): Candidate[] {
  return [...new Set(names)].filter((name) => name.startsWith(typed)).sort().map((text) => ({ text, end: 'closed' }));
}

/** Quoted as the line needs it; a single finished word gets its space. */
function finished(found: readonly Candidate[], request: CompletionRequest): string[] {
  if (request.kind === 'variable') return found.map((candidate) => candidate.text);
  const isOnly = found.length === 1;
  return found.map((candidate) => {
    const isDone = isOnly && candidate.end === 'closed';
    return quoteCandidate(candidate.text, request.replace, isDone ? 'closed' : 'open') + (isDone ? ' ' : '');
  });
}
