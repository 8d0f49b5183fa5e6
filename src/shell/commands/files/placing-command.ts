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
  force = Option.Boolean('-f,--force', false, { description: 'Never prompt' });
  interactive = Option.Boolean('-i,--interactive', false, { description: 'Prompt before overwriting' });
  noClobber = Option.Boolean('-n,--no-clobber', false, { description: 'Do not overwrite existing files' });
  noTargetDirectory = Option.Boolean('-T,--no-target-directory', false, { description: 'Treat TARGET as the new name, even if it is a directory' });
  targetDirectory = Option.String('-t,--target-directory', { description: 'Place every SOURCE in DIRECTORY' });
  dryRun = Option.Boolean('--dry-run', false, { description: 'Show what would be done without changing anything' });
  checksum = Option.Boolean('--checksum', false, { description: 'Skip uploading or downloading files with identical content' });
  transfers = Option.String('--transfers', { description: 'Upload or download N files in parallel (default: 4)' });
  bwlimit = Option.String('--bwlimit', { description: 'Limit uploads and downloads to SIZE bytes per second, such as 10M' });
  progress = Option.String('--progress', { description: 'Progress format for uploads and downloads: bars, plain, json or none' });

  /** What is given, sources first; `offshore:` is taken off. */
  protected get words(): { readonly sources: readonly TypedPath[]; readonly target: TypedPath } {
    const all = [...this.operands, ...(this.targetDirectory === undefined ? [] : [`${this.targetDirectory.replace(/\/+$/, '')}/`])].map(sideOf);
    const target = all.at(-1);
    if (target === undefined || all.length < 2) throw new UsageProblem('a source and a target are required');
    if (this.noTargetDirectory && all.length > 2) throw new UsageProblem('-T cannot be used with more than one source');
    return { sources: all.slice(0, -1), target };
  }

  /** Undefined when no operand is on this machine: then nothing has to travel. */
  protected async carry(flags: readonly string[]): Promise<number | undefined> {
    const { sources, target } = this.words;
    const isHere = ({ side }: TypedPath): boolean => side === 'local';
    if (![...sources, target].some(isHere)) return undefined;
    if (isHere(target) && sources.some(isHere)) throw new UsageProblem('source and target are both local: use the system\'s cp or mv');
    if (!isHere(target) && !sources.every(isHere)) throw new UsageProblem('cannot mix local and cluster sources: use two commands');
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
