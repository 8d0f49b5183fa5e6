// mkdir: makes directories, all operands in one batch.

import type { Operation, Outcome } from '../../../model/operation.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { mustOk, Option, ShellCommand } from '../../framework/base-command.ts';
import { parseMode } from '../../core/mode.ts';
import { quoteName, UsageProblem } from '../../failure.ts';

export class Mkdir extends ShellCommand {
  static override readonly names = ['mkdir'];
  static override readonly shorts = 'm';
  static readonly help = {
    category: 'Change',
    description: 'Create directories',
    examples: [
      ['create a directory and its parents', 'mkdir -p /a/b/c'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });
  parents = Option.Boolean('-p,--parents', false, { description: 'Create missing parents; do not fail if the directory exists' });
  mode = Option.String('-m,--mode', { description: 'Set the mode, such as 750 or u=rwx,go=' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  async execute(): Promise<number> {
    const mode = this.mode === undefined ? 0o755 : parseMode(this.mode, { current: 0o777, kind: 'directory' });
    if (mode === undefined) throw new UsageProblem(`invalid mode: '${this.mode ?? ''}' (use 750 or u=rwx,go=)`);
    const operands = await this.remoteOperands(this.operands);
    const wanted = operands.flatMap((operand) => [...(this.parents ? this.#onTheWay(operand.typed) : []), operand.path].map((path) => ({ operand, path })));
    const operations = wanted.map(({ path }): Operation => ({ kind: 'make-directory', path, mode, parents: this.parents ? 'make' : 'must-exist', ...(this.mode === undefined ? { inherit: 'group' } : {}) }));
    const outcomes = this.dryRun ? [] : await (await this.remote()).run(operations, { signal: this.signal, operationId: this.run.operationId });
    for (const operand of operands) {
      await this.attempt(`cannot create directory ${quoteName(operand.typed)}`, operand.path, async () => {
        if (operand.typed === '') throw new OffshoreError('not-found', {});
        if (!this.dryRun) for (const [at, each] of wanted.entries()) if (each.operand === operand) this.#mustBeMade(outcomes[at]);
        if (this.json) await this.jsonLine({ type: 'make-directory', path: operand.path, dryRun: this.dryRun });
        else if (this.verbose > 0 || this.dryRun) await this.line(`created directory ${quoteName(operand.typed)}`);
      });
    }
    return this.statusFor(this.operands.length);
  }

  #mustBeMade(outcome: Outcome | undefined): void {
    if (outcome?.ok === false && outcome.code === 'not-found' && !this.parents) throw new OffshoreError('not-found', { ...outcome.details, hint: 'To create missing parent directories: mkdir -p' });
    mustOk(outcome);
  }

  /** With -p `new/../y` makes `new` too: every name on the way is gone through. */
  #onTheWay(typed: string): string[] {
    const names = typed.split('/');
    return names.flatMap((name, at) => (name === '..' && at > 0 ? [this.remotePath(names.slice(0, at).join('/') || '/')] : []));
  }
}
