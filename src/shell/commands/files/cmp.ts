// cmp: whether two files are equal, and from which byte on they are not.

import { Option } from '../../framework/base-command.ts';
import { firstDifference, openCompared } from '../../files/compared-file.ts';
import { escapeControls } from '../../core/format.ts';
import { exitStatus } from '../../failure.ts';
import { ComparingCommand } from './comparing-command.ts';

export class Cmp extends ComparingCommand {
  static override readonly names = ['cmp'];
  static readonly help = {
    category: 'Inspect',
    description: 'Compare two files byte by byte',
    details: `Files with the same content id are identical and are not read. Use local:PATH for a local file.
The exit status is 0 if the files are identical and 1 if they differ.`,
    examples: [
      ['compare two files in the cluster', 'cmp /a /b'],
      ['compare with a local file', 'cmp local:a /a'],
    ],
  } as const;

  silent = Option.Boolean('-s,--silent', false, { description: 'Print nothing; only set the exit status' });

  protected override async compare(): Promise<number> {
    const remote = await this.remote();
    const [left, right] = await this.sides();
    const [ours, theirs] = [await openCompared(remote, left, this.signal), await openCompared(remote, right, this.signal)];
    const at = await firstDifference(ours, theirs);
    if (this.json) await this.jsonLine({ type: 'cmp', equal: at === undefined, ...(at === undefined ? {} : { byte: at + 1 }) });
    else if (at !== undefined && !this.silent && !this.quiet) {
      const shorter = at === ours.bytes ? left : at === theirs.bytes ? right : undefined;
      if (shorter === undefined) await this.line(`${this.safe(left.typed)} ${this.safe(right.typed)} differ: byte ${at + 1}`);
      else await this.note(`EOF on ${escapeControls(shorter.typed)} after byte ${at}`);
    }
    return at === undefined ? exitStatus.ok : exitStatus.failed;
  }
}
