// What cp and mv have in common: their options, and the way between this machine and the cluster. An operand `local:PATH` (or `file://PATH`) is here;
// then put or get do the work, with everything that makes them safe.

import { globMark } from '../../framework/command-run.ts';
import { Option, ShellCommand, type ShellCommandClass } from '../../framework/base-command.ts';
import { parseCommand } from '../../framework/command-syntax.ts';
import { UsageProblem } from '../../failure.ts';
import { splitSide, type TypedPath } from '../../transfer/sided-path.ts';
import { Get } from '../transfer/get.ts';
import { Put } from '../transfer/put.ts';

export abstract class PlacingCommand extends ShellCommand {
  static override readonly shorts = 't';

  operands = Option.Rest({ name: 'SOURCE… TARGET' });
  force = Option.Boolean('-f,--force', false, { description: 'Do not ask' });
  interactive = Option.Boolean('-i,--interactive', false, { description: 'Ask before replacing' });
  noClobber = Option.Boolean('-n,--no-clobber', false, { description: 'Never replace a file' });
  noTargetDirectory = Option.Boolean('-T,--no-target-directory', false, { description: 'The target is the new name, never a directory to put it into' });
  targetDirectory = Option.String('-t,--target-directory', { description: 'Put everything into this directory' });
  dryRun = Option.Boolean('--dry-run', false, { description: 'Print what would be done, and change nothing' });
  checksum = Option.Boolean('--checksum', false, { description: 'To or from this machine: skip files whose content is equal' });
  transfers = Option.String('--transfers', { description: 'To or from this machine: how many files at once (4)' });
  bwlimit = Option.String('--bwlimit', { description: 'To or from this machine: at most this many bytes a second, such as 10M' });
  progress = Option.String('--progress', { description: 'To or from this machine: bars, plain, json or none' });

  /** What is given, sources first; `offshore:` is taken off. */
  protected get words(): { readonly sources: readonly TypedPath[]; readonly target: TypedPath } {
    const all = [...this.operands, ...(this.targetDirectory === undefined ? [] : [`${this.targetDirectory.replace(/\/+$/, '')}/`])].map(sideOf);
    const target = all.at(-1);
    if (target === undefined || all.length < 2) throw new UsageProblem('name a source and a target');
    if (this.noTargetDirectory && all.length > 2) throw new UsageProblem('-T takes one source and its new name');
    return { sources: all.slice(0, -1), target };
  }

  /** Undefined when no operand is on this machine: then nothing has to travel. */
  protected async carry(flags: readonly string[]): Promise<number | undefined> {
    const { sources, target } = this.words;
    const isHere = ({ side }: TypedPath): boolean => side === 'local';
    if (![...sources, target].some(isHere)) return undefined;
    if (isHere(target) && sources.some(isHere)) throw new UsageProblem('source and target are both on this machine: use cp or mv of your own shell');
    if (!isHere(target) && !sources.every(isHere)) throw new UsageProblem('some sources are on this machine and some in the cluster: use two commands');
    const argv = [...this.#flags(), ...flags, '--', ...[...sources, target].map(({ typed }) => (typed === '-' ? './-' : typed))];
    return this.#runAs(isHere(target) ? Get : Put, argv);
  }

  #flags(): string[] {
    const switches = { '--force': this.force, '--interactive': this.interactive, '--ignore-existing': this.noClobber, '--no-target-directory': this.noTargetDirectory, '--dry-run': this.dryRun, '--checksum': this.checksum, '--json': this.json, '--quiet': this.quiet };
    const values = { '--transfers': this.transfers, '--bwlimit': this.bwlimit, '--progress': this.progress, '--retries': this.retries, '--color': this.color };
    return [
      ...Object.entries(switches).flatMap(([name, isOn]) => (isOn ? [name] : [])), ...Array.from({ length: this.verbose }, () => '--verbose'),
      ...Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`])),
    ];
  }

  /** Under this command's own name, so that messages are its, and one operation, so that `undo` takes all of it back. */
  async #runAs(commandClass: ShellCommandClass, argv: readonly string[]): Promise<number> {
    const parsed = parseCommand(commandClass, argv);
    if (parsed.kind !== 'run') throw new UsageProblem(parsed.kind === 'wrong' ? parsed.message : '--help is not allowed here');
    parsed.command.bind(this.run);
    return await parsed.command.execute() ?? 0;
  }
}

/** A pattern stays one. */
function sideOf(operand: string): TypedPath {
  const mark = operand.startsWith(globMark) ? globMark : '';
  const { side, typed } = splitSide(operand.slice(mark.length));
  return { side, typed: `${mark}${typed}` };
}
