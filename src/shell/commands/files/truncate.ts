// truncate: another length for files. What they gain is a hole, which takes no space.

import { isOffshoreError } from '../../../base/errors.ts';
import type { FileEdit } from '../../../client/remote-files.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { parseSize } from '../../core/format.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';
import { editedText } from '../../reports/edited-text.ts';

export class Truncate extends ShellCommand {
  static override readonly names = ['truncate'];
  static override readonly shorts = 's';
  static readonly help = {
    category: 'Change',
    description: 'Shrink or extend files to a given size',
    details: `SIZE is a size such as 0, 4K or 1.5G. +SIZE extends the file by that amount, and -SIZE shrinks it. A missing file is created. The extended part is a hole, which reads as zeros and uses no space.`,
    examples: [
      ['empty a file', 'truncate -s 0 /log'],
      ['create a sparse file', 'truncate -s 10G /disk'],
      ['remove the last 512 bytes', 'truncate -s -512 /a'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });
  size = Option.String('-s,--size', { required: true, description: 'Set the size, or adjust it with +SIZE or -SIZE' });
  noCreate = Option.Boolean('-c,--no-create', false, { description: 'Do not create missing files' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const edit = this.#edit();
    const remote = await this.remote();
    return this.each(await this.remoteOperands(this.operands), 'cannot truncate', async ({ path, typed }) => {
      await checkTrailingSlash(remote, { path, typed }, { follow: 'final-symlink', missing: this.noCreate ? 'allow' : 'reject' }, this.signal);
      if (this.noCreate && !await remote.stat(path, 'final-symlink', this.signal).then(() => true, isElsewhere)) return;
      if (this.dryRun) {
        if (this.json) await this.jsonLine({ type: 'truncate', path, size: this.size, dryRun: true });
        else await this.line(`${quoteName(path)} to ${this.size}`);
        return;
      }
      const receipt = await remote.edit(path, edit, { signal: this.signal, operationId: this.run.operationId });
      if (this.json) await this.jsonLine({ type: 'receipt', ...receipt });
      else if (this.verbose > 0) await this.line(editedText(receipt));
    });
  }

  #edit(): FileEdit {
    const [, sign, digits = ''] = /^([-+]?)(.*)$/.exec(this.size) ?? [];
    const bytes = parseSize(digits);
    if (bytes === undefined) throw new UsageProblem(`invalid size: '${this.size}' (use 4K, +1M or -512)`);
    if (sign === '') return { kind: 'resize', to: bytes };
    return { kind: 'resize', by: sign === '-' ? -bytes : bytes };
  }
}

function isElsewhere(error: unknown): false {
  if (isOffshoreError(error, 'not-found')) return false;
  throw error;
}
