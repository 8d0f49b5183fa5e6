// grep: lines that match, from a pipe, from files, or from whole trees with -r. Exit 0 when there are any, 1 when not.

import { decodeUtf8 } from '../../../base/utf8.ts';
import { Option } from '../../framework/base-command.ts';
import { parsePattern } from '../../core/line-pattern.ts';
import { compilePattern, type LineTest } from '../../core/pattern-machine.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { walkRemote } from '../../files/remote-walk.ts';
import { FilterCommand, type FilterInput } from './filter-command.ts';

export class Grep extends FilterCommand {
  static override readonly names = ['grep'];
  static override readonly shorts = 'm';
  static readonly help = {
    category: 'Inspect',
    description: 'Print lines that match a pattern',
    details: `The pattern is an extended regular expression: . [a-z] [^x] * + ? {2,5} | ( ) ^ $ and \\w \\d \\s \\b. With -F it is a fixed string.
The exit status is 0 if a line matches and 1 if none does.`,
    examples: [
      ['filter the output of a command', "ls -l | grep -i '\\.jpe?g$'"],
      ['search a directory tree', 'grep -rn timeout /etc'],
    ],
  } as const;

  patternOperand = Option.String({ name: 'pattern', required: true });
  operands = Option.Rest({ name: 'path' });
  override verbose = Option.Counter('--verbose', 0, { description: 'Explain what is being done' });
  invert = Option.Boolean('-v,--invert-match', false, { description: 'Select lines that do not match' });
  anyCase = Option.Boolean('-i,--ignore-case', false, { description: 'Ignore case' });
  fixed = Option.Boolean('-F,--fixed-strings', false, { description: 'Treat PATTERN as a fixed string' });
  extended = Option.Boolean('-E,--extended-regexp', false, { description: 'Treat PATTERN as an extended regular expression (default)' });
  recursive = Option.Boolean('-r,-R,--recursive', false, { description: 'Search directories recursively' });
  numbers = Option.Boolean('-n,--line-number', false, { description: 'Print line numbers' });
  names = Option.Boolean('-l,--files-with-matches', false, { description: 'Print only the names of files with matches' });
  count = Option.Boolean('-c,--count', false, { description: 'Print only the number of matching lines' });
  bare = Option.Boolean('--no-filename', false, { description: 'Do not prefix lines with the file name' });
  most = Option.String('-m,--max-count', { description: 'Stop reading a file after N matching lines' });

  #found = false;

  async execute(): Promise<number> {
    const test = this.#test(this.literal(this.patternOperand));
    if (this.most !== undefined && !/^\d{1,9}$/.test(this.most)) throw new UsageProblem('-m must be a non-negative integer');
    const given = this.recursive ? await this.#files(this.operands.length === 0 ? ['.'] : this.operands) : this.operands;
    const status = this.recursive && given.length === 0
      ? this.statusFor(this.operands.length)
      : await this.eachInput(given, (input, count) => this.#search(input, test, !this.bare && (count > 1 || this.recursive)));
    return status !== exitStatus.ok ? status : this.#found ? exitStatus.ok : exitStatus.failed;
  }

  #test(pattern: string): LineTest {
    // Most patterns are plain words, which need no machine.
    if (!this.anyCase && (this.fixed || !/[.[\]*+?{}|()^$\\]/.test(pattern))) return { matches: (line) => line.includes(pattern) };
    const parsed = parsePattern(this.fixed ? pattern.replace(/[.[\]*+?{}|()^$\\]/g, '\\$&') : pattern);
    if (parsed.kind === 'wrong') throw new UsageProblem(`invalid pattern: ${parsed.message}`);
    const test = compilePattern(parsed.node, this.anyCase ? 'any-case' : 'exact');
    if (test === undefined) throw new UsageProblem('the pattern is too large');
    return test;
  }

  async #files(given: readonly string[]): Promise<string[]> {
    const files: string[] = [];
    await this.each(await this.remoteOperands(given), 'cannot read', async ({ path, typed }) => {
      const onError = (below: string, error: unknown): Promise<void> => this.failWith(`cannot open directory ${quoteName(below)}`, below, error);
      for await (const found of walkRemote(await this.remote(), path, { signal: this.signal, onError })) {
        if (found.node.kind === 'file') files.push(found.below === '' ? typed : `${typed.replace(/\/$/, '')}/${found.below}`);
      }
    });
    return files;
  }

  async #search(input: FilterInput, test: LineTest, withName: boolean): Promise<void> {
    const lead = withName ? `${this.safe(input.name)}:` : '';
    const most = this.most === undefined ? Number.POSITIVE_INFINITY : Number(this.most);
    let number = 0;
    let matches = 0;
    for await (const line of most === 0 ? [] : this.lines(input.bytes)) {
      number += 1;
      if (test.matches(decodeUtf8(line) ?? new TextDecoder().decode(line)) === this.invert) continue;
      matches += 1;
      this.#found = true;
      if (this.quiet || this.names) break;
      if (this.count && matches >= most) break;
      if (this.count) continue;
      if (line.includes(0)) {
        await this.line(`${this.safe(input.name)}: binary file matches`);
        break;
      }
      if (this.json) await this.jsonLine({ type: 'match', path: input.name, line: number, text: new TextDecoder().decode(line) });
      else {
        await this.print(`${lead}${this.numbers ? `${number}:` : ''}`);
        await this.printLine(line);
      }
      if (matches >= most) break;
    }
    if (this.names && matches > 0 && !this.quiet) await (this.json ? this.jsonLine({ type: 'match', path: input.name }) : this.line(this.safe(input.name)));
    if (this.count && !this.quiet) await (this.json ? this.jsonLine({ type: 'count', path: input.name, matches }) : this.line(`${lead}${matches}`));
  }
}
