// cmp: whether two files are equal, and from which byte on they are not.

import { Option } from '../../framework/base-command.ts';
import { firstDifference, openCompared } from '../../files/compared-file.ts';
import { escapeControls } from '../../core/format.ts';
import { exitStatus } from '../../failure.ts';
import { ComparingCommand } from './comparing-command.ts';

export class Cmp extends ComparingCommand {
  static override readonly names = ['cmp'];
  static readonly help = {
    category: 'Look',
    description: 'Compare two files byte by byte',
    details: `Files with one content id are equal, and are not read. local:PATH is a file on this machine.
Exit 0: equal. 1: different.`,
    examples: [
      ['two in the cluster', 'cmp /a /b'],
      ['one here', 'cmp local:a /a'],
    ],
  } as const;

  silent = Option.Boolean('-s,--silent', false, { description: 'Print nothing; the exit status tells' });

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
