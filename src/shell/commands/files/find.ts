// find: has trackers look for what passes its tests (core/find-expression.ts), and prints it, removes it, or gives it to a command.

import { joinPath } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { shownPath } from '../../../protocol/find-api.ts';
import { mustOk, Option } from '../../framework/base-command.ts';
import { fromArgv, globMark } from '../../framework/command-run.ts';
import type { Argument } from '../../core/expand.ts';
import { optionsBeforeExpression, parseFind, type FindAction, type FindPlan, type FindWorld } from '../../core/find-expression.ts';
import { unescapeGlob } from '../../core/glob.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { LookCommand } from '../../framework/look-command.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';
import { nodeJson } from '../../reports/node-view.ts';

/** Paths that one command of `-exec … +` gets. */
const execPathsMax = 1000;

interface Found {
  readonly path: string;
  readonly node: NodeInfo;
}

export class Find extends LookCommand {
  static override readonly names = ['find'];
  static readonly help = {
    category: 'Inspect',
    description: 'Find files by name, type, size or age',
    details: `Tests: -name, -iname, -path or -ipath PATTERN, -type f|d|l, -size [+-]N[ckMGT], -mtime [+-]DAYS, -mmin [+-]MINUTES, -links [+-]N, -newer PATH, -empty.
Operators: -a (and, implied between tests), -o (or), ! (not), and ( ) for grouping.
Actions: -print (default), -print0, -delete and -exec. -exec COMMAND {} \\; runs the command once per file, and -exec COMMAND {} + passes it many files at once. Actions run in order, and a command that fails skips the later actions for its file.
-maxdepth N and -mindepth N limit the depth of the search.`,
    examples: [
      ['find large files', 'find / -type f -size +100M'],
      ['find files by name', "find -name '*.log'"],
      ['remove empty files', 'find /tmp -empty -type f -delete'],
      ['run a command on each match', "find /logs -name '*.old' -exec mv {} /attic \\;"],
    ],
  } as const;

  static override readonly optionsFirst = optionsBeforeExpression;

  words = Option.Rest({ name: '[PATH]… [TEST]…' });
  dryRun = Option.Boolean('--dry-run', false, { description: 'Only list the matches, without -delete or -exec' });
  #hasFailed = false;

  async execute(): Promise<number> {
    const plan = await this.#plan(this.words.map((word, at, all) => this.#text(word, all[at - 1])));
    const actions: readonly FindAction[] = this.dryRun ? [plan.actions.find(({ kind }) => kind === 'print0') ?? { kind: 'print' }] : plan.actions;
    const starts = plan.paths.length === 0 ? ['.'] : plan.paths;
    const remote = await this.remote();
    const { test, minDepth, maxDepth } = plan;
    await this.each(await this.remoteOperands(starts), 'cannot access', async (operand) => {
      await checkTrailingSlash(remote, operand, { follow: 'final-symlink', missing: 'reject' }, this.signal);
      const doomed: Found[] = [];
      const chosen = actions.map((): string[] => []);
      const question = { test, shownAs: operand.typed, minDepth, ...(maxDepth === Infinity ? {} : { maxDepth }) };
      for await (const { below, node } of remote.find(operand.path, question, this.signal)) {
        const path = shownPath(operand.typed, below);
        const found = { path: below === '' ? operand.path : joinPath(operand.path, below), node };
        for (const [at, action] of actions.entries()) {
          if (action.kind === 'delete') doomed.push(found);
          else if (action.kind !== 'exec') await this.#print(path, found, action);
          else if (action.paths === 'all') chosen[at]?.push(path);
          else if (!await this.#exec(action.words, [path])) break;
        }
      }
      for (const [at, action] of actions.entries()) {
        const paths = chosen[at] ?? [];
        while (action.kind === 'exec' && paths.length > 0) if (!await this.#exec(action.words, paths.splice(0, execPathsMax))) doomed.length = 0;
      }
      await this.#remove(remote, doomed);
    });
    return this.statusFor(starts.length) || (this.#hasFailed ? exitStatus.failed : exitStatus.ok);
  }

  /** Runs a command of this shell, with `{}` replaced. Returns whether it succeeded. */
  async #exec(words: readonly string[], paths: readonly string[]): Promise<boolean> {
    if (this.run.interpreter.depth > limits.sourceDepthMax) throw new UsageProblem('commands are nested too deeply');
    const [first = ''] = paths;
    const literal = (text: string): Argument => ({ kind: 'literal', text });
    const argv = words.flatMap((word): Argument[] => (word === '{}' ? paths.map(literal) : word.startsWith(globMark) ? fromArgv([word]) : [literal(word.replaceAll('{}', first))]));
    await this.run.stdout.flush();
    const isDone = await this.run.interpreter.runArguments(argv, this.run) === 0;
    this.#hasFailed ||= !isDone;
    this.signal.throwIfAborted();
    return isDone;
  }

  /** A pattern is for -name; only before the first test it is one to be matched now. */
  #text(word: string, previous: string | undefined): string {
    const isTestValue = previous?.startsWith('-') === true;
    return isTestValue && word.startsWith(globMark) ? unescapeGlob(word.slice(globMark.length)) : word;
  }

  /** What -newer compares with is looked up between two readings of the words. */
  async #plan(words: readonly string[]): Promise<FindPlan> {
    const nowMs = this.session.deps.clock.wallMs();
    const plan = mustPlan(words, { nowMs, mtimes: new Map() });
    if (plan.references.length === 0) return plan;
    const remote = await this.remote();
    const mtimes = new Map<string, number>();
    for (const path of plan.references) mtimes.set(path, (await remote.stat(this.remotePath(path), 'final-symlink', this.signal)).mtimeMs);
    return mustPlan(words, { nowMs, mtimes });
  }

  async #print(path: string, found: Found, action: FindAction): Promise<void> {
    if (this.json) await this.jsonLine(nodeJson(found.path, found.node));
    else await this.print(`${this.safe(path)}${action.kind === 'print0' ? '\0' : '\n'}`);
  }

  /** Children before parents, so that directories which held only matches are empty in time. */
  async #remove(remote: RemoteFiles, doomed: readonly Found[]): Promise<void> {
    if (doomed.length === 0) return;
    const order = [...doomed].reverse().filter((found) => found.path !== '/');
    const outcomes = await remote.run(
      order.map((found) => ({ kind: 'remove', path: found.path, what: found.node.kind === 'directory' ? 'empty-directory' : 'file' })),
      { signal: this.signal, operationId: this.run.operationId },
    );
    for (const [at, found] of order.entries()) {
      await this.attempt(`cannot delete ${quoteName(found.path)}`, found.path, async () => { mustOk(outcomes[at]); });
    }
  }
}

function mustPlan(words: readonly string[], world: FindWorld): FindPlan {
  const parsed = parseFind(words, world);
  if (parsed.kind === 'wrong') throw new UsageProblem(parsed.message);
  return parsed.plan;
}
