// undo: takes back what a command did, as a whole. It tells what that is before it asks, and what is in the way before anything happens.

import { isErrorCode } from '../../../base/error-codes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { planLastUndo } from '../../../client/history/last-operation.ts';
import type { UndoConflict, UndoPlan, UndoTarget } from '../../../model/history.ts';
import type { OperationId } from '../../../model/operation.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { changeText } from '../../reports/change-text.ts';
import { counted, escapeControls } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { StatusLine } from '../../ui/status-line.ts';

const shownMax = 10;

export class Undo extends ShellCommand {
  static override readonly names = ['undo'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Change',
    description: 'Revert the changes made by a command',
    details: `Restores removed and replaced files, removes new files, and reverses moves.
Without INDEX, reverts the last command of this shell that has not been undone or, if there is none, your last such command on this machine. Everything that a program removed or moved on a mount counts as one command. \`log\` shows the index of each command, including other users' commands.
If the same files have been changed since, undo fails without changing anything. --force overrides this; the later changes can still be restored from history.
An undo is itself a command, and can be reverted with \`undo INDEX\`.`,
    examples: [
      ['undo the last command', 'undo'],
      ['show what would be undone', 'undo --dry-run'],
      ['undo an earlier command without prompting', 'undo 4711 --yes'],
    ],
  } as const;

  target = Option.String({ name: 'index', required: false });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not prompt for confirmation (required in scripts)' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be undone without changing anything' });
  force = Option.Boolean('-f,--force', false, { description: 'Undo even if the files have been changed since' });

  async execute(): Promise<number> {
    const { history } = await this.remote();
    const target = this.#target();
    const plan = target === undefined ? await planLastUndo(history, { ...this.session.origin, user: (await (await this.remote()).access.me(this.signal))?.name }, this.signal) : await history.plan(target, this.signal);
    const obstacle = plan.conflicts.find(({ code }) => code !== undefined);
    const isBlocked = plan.conflicting > 0 && !this.force;
    if (this.json && (this.dryRun || isBlocked)) await this.jsonLine({ type: 'undo', dryRun: true, ...plan });
    else if (!this.json) await this.#tell(plan);
    if (isBlocked && obstacle !== undefined) {
      await this.#refuse(obstacle);
      return this.statusFor(1);
    }
    if (isBlocked) {
      await this.fail(`${plan.conflicting} of ${counted(plan.checked, 'change', 'changes')} cannot be undone because the same files were changed again later`, { code: 'precondition-failed', exit: exitStatus.exists, hint: 'To undo anyway: undo --force. The later changes can still be restored from history.' });
      return this.statusFor(1);
    }
    if (this.dryRun) return exitStatus.ok;
    if (!this.yes) {
      if (!this.session.options.stdin.isTerminal) throw new UsageProblem('undo requires --yes in a script');
      if (!(await this.confirm('Undo this command? (y/N)'))) return exitStatus.failed;
    }
    return this.#run(plan);
  }

  #target(): UndoTarget | undefined {
    if (this.target === undefined) return undefined;
    if (/^\d{1,15}$/.test(this.target)) return { kind: 'index', index: Number(this.target) as LogIndex };
    if (/^[0-9a-f]{32}$/.test(this.target)) return { kind: 'operation', operation: this.target as OperationId };
    throw new UsageProblem('INDEX must be a log index, as shown by `log`');
  }

  async #tell(plan: UndoPlan): Promise<void> {
    const time = this.timeText(plan.wallMs);
    await this.note(`${plan.last}  ${time}  ${plan.user}${plan.state === 'undone' ? '  (already undone)' : ''}`);
    const shown = this.verbose > 0 ? plan.changes : plan.changes.slice(0, shownMax);
    for (const change of shown) await this.line(`  undo: ${changeText(change, (name) => this.safe(name))}`);
    if (plan.total > shown.length) await this.line(`  and ${(plan.total - shown.length).toLocaleString('en')} more`);
    for (const { path, reason, code } of plan.conflicts.slice(0, this.verbose > 0 ? undefined : shownMax)) await this.note(`${this.force && code === undefined ? 'overridden' : 'conflict'}: ${escapeControls(path)}: ${reason}`);
  }

  #refuse({ path, reason, code = 'precondition-failed' }: UndoConflict): Promise<void> {
    const exit = code !== 'precondition-failed' && isErrorCode(code) ? new OffshoreError(code).row.exit : exitStatus.exists;
    return this.fail(`cannot undo the change to '${escapeControls(path)}': ${reason}`, { path, code, exit });
  }

  async #run(plan: UndoPlan): Promise<number> {
    const { history } = await this.remote();
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const result = await history.undo(plan, {
      signal: this.signal, conflicts: this.force ? 'overrule' : 'refuse', operationId: this.run.operationId,
      onProgress: async (done) => { if (!this.quiet) await line.show(`reverted ${done} of ${plan.total}`); },
    }).finally(() => line.clear());
    for (const conflict of result.refused) await this.#refuse(conflict);
    if (this.json) await this.jsonLine({ type: 'undo', dryRun: false, operation: plan.operation, ...result });
    else await this.note(`Reverted ${result.taken.toLocaleString('en')} ${result.taken === 1 ? 'change' : 'changes'}`);
    return this.statusFor(1);
  }
}
