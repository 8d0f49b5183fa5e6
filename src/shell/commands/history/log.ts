// log: who changed what, newest first, a line an operation. Its indexes are what --at and undo take.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { changeText } from '../../reports/change-text.ts';
import { UsageProblem } from '../../failure.ts';

export class Log extends ShellCommand {
  static override readonly names = ['log'];
  static override readonly shorts = 'n';
  static readonly help = {
    category: 'Look',
    description: 'Show who changed what, newest first',
    details: `The number in front is the index: \`ls --at INDEX\` shows the tree right after that command, \`undo INDEX\` takes the command back.
With a path it shows changes of the path, of everything below it, and of the directories above. With -v it names the key of each user.`,
    examples: [
      ['the last five', 'log -n 5'],
      ['of one file', 'log /a'],
      ['for scripts', 'log --json /logs'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: false });
  count = Option.String('-n,--limit', { description: 'At most this many lines' });
  all = Option.Boolean('-a,--all', false, { description: 'A line for every change, not one for each command' });
  admin = Option.Boolean('--admin', false, { description: 'Commands of administrators instead of changes of files' });

  async execute(): Promise<number> {
    if (this.count !== undefined && !/^\d{1,9}$/.test(this.count)) throw new UsageProblem('-n takes a number');
    let left = this.count === undefined ? Number.POSITIVE_INFINITY : Number(this.count);
    if (this.admin) return this.#deeds(left);
    const { history } = await this.remote();
    // What was removed has a history too, so nothing needs to be there.
    const path = this.pathOperand === undefined ? {} : { path: this.remotePath(this.literal(this.pathOperand)) };
    if (left === 0) return 0;
    for await (const change of history.log({ ...path, each: this.all ? 'change' : 'operation' }, this.signal)) {
      if (this.json) await this.jsonLine({ type: 'change', ...change });
      else await this.line(`${this.paint(String(change.index).padStart(7), 'yellow')}  ${this.timeText(change.wallMs)}  ${change.user}${this.verbose > 0 && change.key !== undefined ? ` (key ${change.key})` : ''}  ${changeText(change, (name) => this.safe(name))}`);
      left -= 1;
      if (left === 0) break;
    }
    return 0;
  }

  async #deeds(most: number): Promise<number> {
    if (this.pathOperand !== undefined) throw new UsageProblem('--admin takes no path');
    let left = most;
    for await (const deed of (await this.remote()).access.deeds(this.signal)) {
      if (left === 0) break;
      left -= 1;
      if (this.json) await this.jsonLine({ type: 'deed', ...deed });
      else await this.line(`${this.timeText(deed.wallMs)}  ${deed.user}${deed.key === '' ? '' : ` (key ${deed.key})`}  ${this.safe(deed.what)}`);
    }
    return 0;
  }
}
