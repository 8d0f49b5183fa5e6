// restore: a path becomes what it was at a moment. Removed things come back, and what is there now makes room.

import { Option } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';
import { resolveWhen } from '../../framework/look-command.ts';
import { RestoreCommand } from './restore-command.ts';

export class Restore extends RestoreCommand {
  static override readonly names = ['restore'];
  static readonly help = {
    category: 'Change',
    description: 'Bring back an earlier version of a file or tree',
    details: `With TARGET the earlier version goes there, and PATH stays as it is. A tree comes back whole, at once, and no data is sent.
\`undo\` takes a restore back.`,
    examples: [
      ['a file as it was this morning', 'restore /a --at 2026-01-31T08:00'],
      ['beside the present one', "restore /a /a.old --at '1 day ago'"],
      ['what would change', 'restore /d --at 4711 --dry-run'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: true });
  targetOperand = Option.String({ name: 'target', required: false });
  at = Option.String('--at', { description: 'The moment: \'10 min ago\', 2026-01-31T12:00, an index of the log, or a snapshot' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Print what would change, and change nothing' });

  async execute(): Promise<number> {
    if (this.at === undefined) throw new UsageProblem('restore needs --at TIME. `versions PATH` lists the versions');
    const path = this.remotePath(this.literal(this.pathOperand));
    const target = this.targetOperand === undefined ? path : this.remotePath(this.literal(this.targetOperand));
    return this.restore({ path, target, when: await resolveWhen(this.at, this.session, this.signal), mode: this.dryRun ? 'plan' : 'run' });
  }
}
