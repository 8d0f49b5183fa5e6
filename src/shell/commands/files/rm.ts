// rm: removes names. A tree goes in one entry of the log; the root only when asked in so many words.

import { OffshoreError } from '../../../base/errors.ts';
import { joinPath } from '../../../base/fs-path.ts';
import type { Operation } from '../../../model/operation.ts';
import { mustOk, Option, ShellCommand, type Operand } from '../../framework/base-command.ts';
import { quoteName } from '../../failure.ts';
import { endsInDots, checkTrailingSlash } from '../../files/path-operands.ts';
import { limits } from '../../../base/limits.ts';

export class Rm extends ShellCommand {
  static override readonly names = ['rm', 'delete'];
  static readonly help = {
    category: 'Change',
    description: 'Remove files or directories',
    details: `Removed files can be recovered with \`undo\` or \`trash restore\`.`,
    examples: [
      ['remove a directory after confirmation', 'rm -ri /old'],
      ['show what would be removed', 'rm -rn /old/*'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path' });
  recursive = Option.Boolean('-r,-R,--recursive', false, { description: 'Remove directories and their contents recursively' });
  force = Option.Boolean('-f,--force', false, { description: 'Ignore missing files and never prompt' });
  directories = Option.Boolean('-d,--dir', false, { description: 'Remove empty directories too' });
  interactive = Option.Boolean('-i,--interactive', false, { description: 'Prompt before removing each PATH' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  preserveRoot = Option.Boolean('--preserve-root', true, { description: 'Refuse to remove everything in / (the default; --no-preserve-root allows it)' });

  async execute(): Promise<number> {
    if (this.operands.length === 0 && !this.force) return this.#missing();
    const operands = await this.remoteOperands(this.operands);
    const chosen: Operand[] = [];
    for (const operand of operands) if (await this.#isWanted(operand)) chosen.push(...(operand.path === '/' ? await this.#childrenOfRoot() : [operand]));
    for (let at = 0; at < chosen.length; at += limits.entryCommandsMax) await this.#remove(chosen.slice(at, at + limits.entryCommandsMax));
    await this.tellShared();
    return this.statusFor(this.operands.length);
  }

  async #missing(): Promise<number> {
    await this.fail('missing operand', { code: 'EINVAL', exit: 2, hint: 'Try \'rm --help\'.' });
    return 2;
  }

  async #isWanted(operand: Operand): Promise<boolean> {
    if (endsInDots(operand.typed)) {
      await this.fail(`refusing to remove '.' or '..' directory: skipping ${quoteName(operand.typed)}`, { path: operand.path, code: 'EINVAL', exit: 1 });
      return false;
    }
    try {
      await checkTrailingSlash(await this.remote(), operand, { follow: 'never', missing: 'allow' }, this.signal);
    } catch (error) {
      if (!this.#isAbsent(error)) await this.failWith(`cannot remove ${quoteName(operand.typed)}`, operand.path, error);
      return false;
    }
    if (operand.path === '/' && (this.preserveRoot || !this.recursive)) {
      const reason = this.recursive ? 'refusing to remove everything in /. Use --no-preserve-root to override' : `cannot remove ${quoteName(operand.typed)}: Is a directory`;
      await this.fail(reason, { path: '/', code: 'EINVAL', exit: 1 });
      return false;
    }
    if (!this.interactive || this.force || this.dryRun) return true;
    return this.confirm(`${this.recursive ? 'recursively ' : ''}remove ${quoteName(operand.typed)}?`);
  }

  /** With -f what is not there is no error; nothing is below a file either. */
  #isAbsent(error: unknown): boolean {
    const code = error instanceof Object && 'code' in error ? error.code : undefined;
    return this.force && (code === 'not-found' || code === 'not-a-directory');
  }

  /** The root itself stays: only what is in it can go. */
  async #childrenOfRoot(): Promise<Operand[]> {
    const children: Operand[] = [];
    for await (const entry of (await this.remote()).list('/', this.signal)) children.push({ typed: joinPath('/', entry.name), path: joinPath('/', entry.name) });
    return children;
  }

  async #remove(operands: readonly Operand[]): Promise<void> {
    const remote = await this.remote();
    const what = this.recursive ? 'tree' : 'file';
    const operations: Operation[] = operands.map(({ path }) => ({ kind: 'remove', path, what }));
    const outcomes = this.dryRun ? [] : await remote.run(operations, { signal: this.signal, operationId: this.run.operationId });
    for (const [at, operand] of operands.entries()) {
      await this.attemptOneOfMany({ verb: 'remove', what: `cannot remove ${quoteName(operand.typed)}`, path: operand.path }, async () => {
        let outcome = outcomes[at];
        if (this.dryRun) {
          const node = await remote.stat(operand.path, 'never', this.signal).catch((error: unknown) => (this.force ? undefined : Promise.reject(error as Error)));
          if (node === undefined) return;
        } else {
          if (outcome?.ok === false && outcome.code === 'is-a-directory' && this.directories) {
            outcome = (await remote.run([{ kind: 'remove', path: operand.path, what: 'empty-directory' }], { signal: this.signal, operationId: this.run.operationId }))[0];
          }
          if (outcome?.ok === false && this.#isAbsent(outcome)) return;
          if (outcome?.ok === false && outcome.code === 'is-a-directory') throw new OffshoreError(outcome.code, { ...outcome.details, hint: 'To remove it and its contents: rm -r' });
          mustOk(outcome);
        }
        const removed = outcome?.ok === true ? outcome.removed : undefined;
        if (this.json) await this.jsonLine({ type: 'remove', path: operand.path, dryRun: this.dryRun, ...(removed === undefined ? {} : { removed }) });
        else if (this.verbose > 0 || this.dryRun) await this.line(`removed ${quoteName(operand.typed)}`);
      });
    }
  }
}
