// log: who changed what, newest first, a line an operation. Its indexes are what --at and undo take.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { changeText } from '../../reports/change-text.ts';
import { escapeControls } from '../../core/format.ts';
import { UsageProblem } from '../../failure.ts';

export class Log extends ShellCommand {
  static override readonly names = ['log'];
  static override readonly shorts = 'n';
  static readonly help = {
    category: 'Inspect',
    description: 'Show who changed what, newest first',
    details: `Each line begins with a log index. \`ls --at INDEX\` shows the tree immediately after that command, and \`undo INDEX\` reverts the command.
With PATH, shows only changes to that path, its contents and its parent directories. With -v, also shows the key that was used.`,
    examples: [
      ['show the last five commands', 'log -n 5'],
      ['show the changes to one file', 'log /a'],
      ['print JSON for scripts', 'log --json /logs'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: false });
  count = Option.String('-n,--limit', { description: 'Print at most N entries' });
  all = Option.Boolean('-a,--all', false, { description: 'Print one line per change instead of one per command' });
  admin = Option.Boolean('--admin', false, { description: 'Show the audit log of administrative commands instead' });

  async execute(): Promise<number> {
    if (this.count !== undefined && !/^\d{1,9}$/.test(this.count)) throw new UsageProblem('-n must be a non-negative integer');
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
    if (this.pathOperand !== undefined) throw new UsageProblem('--admin cannot be used with a path');
    let left = most;
    for await (const deed of (await this.remote()).access.deeds(this.signal)) {
      if (left === 0) break;
      left -= 1;
      if (this.json) await this.jsonLine({ type: 'deed', ...deed });
      else await this.line(`${this.timeText(deed.wallMs)}  ${deed.user}${deed.key === '' ? '' : ` (key ${deed.key})`}  ${escapeControls(deed.what)}`);
    }
    return 0;
  }
}
