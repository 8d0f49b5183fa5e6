// rmdir: removes empty directories; with -p their parents too, as far as they are empty.

import { OffshoreError } from '../../../base/errors.ts';
import { mustOk, Option, ShellCommand } from '../../framework/base-command.ts';
import { parentOf } from '../../core/remote-path.ts';
import { quoteName } from '../../failure.ts';
import { endsInDots, checkTrailingSlash } from '../../files/path-operands.ts';

export class Rmdir extends ShellCommand {
  static override readonly names = ['rmdir'];
  static readonly help = {
    category: 'Change',
    description: 'Remove empty directories',
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });
  parents = Option.Boolean('-p,--parents', false, { description: 'Also remove parent directories that become empty' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const remote = await this.remote();
    await this.each(await this.remoteOperands(this.operands), 'failed to remove', async (operand) => {
      if (endsInDots(operand.typed)) throw new OffshoreError('bad-request', {}, { message: "The path must not end in '.' or '..'" });
      await checkTrailingSlash(remote, operand, { follow: 'never', missing: 'allow' }, this.signal);
      const top = operand.typed.startsWith('/') ? '/' : this.session.cwd;
      for (let path = operand.path; ; path = parentOf(path)) {
        if (!this.dryRun) mustOk((await remote.run([{ kind: 'remove', path, what: 'empty-directory' }], { signal: this.signal, operationId: this.run.operationId }))[0]);
        if (this.json) await this.jsonLine({ type: 'remove', path, dryRun: this.dryRun });
        else if (this.verbose > 0 || this.dryRun) await this.line(`removed directory ${quoteName(path)}`);
        if (!this.parents || parentOf(path) === top || parentOf(path) === '/') return;
      }
    });
    return this.statusFor(this.operands.length);
  }
}
