// restore: a path becomes what it was at a moment. Removed things come back, and what is there now makes room.

import { Option } from '../../framework/base-command.ts';
import { UsageProblem } from '../../failure.ts';
import { resolveWhen } from '../../framework/look-command.ts';
import { RestoreCommand } from './restore-command.ts';

export class Restore extends RestoreCommand {
  static override readonly names = ['restore'];
  static readonly help = {
    category: 'Change',
    description: 'Restore an earlier version of a file or directory',
    details: `Replaces PATH with its version at the time given by --at. With TARGET, restores to TARGET and leaves PATH unchanged. A directory is restored atomically, and no file data is transferred.
Use \`undo\` to revert a restore.`,
    examples: [
      ['restore a file to a given time', 'restore /a --at 2026-01-31T08:00'],
      ['restore under another name', "restore /a /a.old --at '1 day ago'"],
      ['show what would change', 'restore /d --at 4711 --dry-run'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: true });
  targetOperand = Option.String({ name: 'target', required: false });
  at = Option.String('--at', { description: 'Point in time: \'10 min ago\', 2026-01-31T12:00, a log index or a snapshot name' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be restored without changing anything' });

  async execute(): Promise<number> {
    if (this.at === undefined) throw new UsageProblem('restore requires --at TIME. `versions PATH` lists the versions');
    const path = this.remotePath(this.literal(this.pathOperand));
    const target = this.targetOperand === undefined ? path : this.remotePath(this.literal(this.targetOperand));
    return this.restore({ path, target, when: await resolveWhen(this.at, this.session, this.signal), whenText: this.literal(this.at), mode: this.dryRun ? 'plan' : 'run' });
  }
}
