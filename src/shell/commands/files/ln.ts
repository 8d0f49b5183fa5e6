// ln: another name for a file, or with -s a symbolic link.

import { OffshoreError } from '../../../base/errors.ts';
import { baseName, joinPath } from '../../../base/fs-path.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import type { Operation } from '../../../model/operation.ts';
import { mustOk, Option, ShellCommand, type Operand } from '../../framework/base-command.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { CreatedNames, checkTrailingSlash } from '../../files/path-operands.ts';
import { mustTake, remoteTarget, type RemoteTarget } from '../../files/target.ts';

export class Ln extends ShellCommand {
  static override readonly names = ['ln'];
  static readonly help = {
    category: 'Change',
    description: 'Create hard or symbolic links',
    details: `Creates a hard link by default. Both names then refer to the same file, which exists until its last name is removed. Each name counts towards directory totals and quotas.
With -sf, an existing symbolic link to a directory is replaced rather than followed.
Unlike in GNU ln, -n means --dry-run, and is refused together with -f. Instead of ln -sfn, use ln -sf.`,
    examples: [
      ['create a hard link', 'ln /data/big /mine/big'],
      ['create a symbolic link', 'ln -s /releases/7 /current'],
      ['replace a symbolic link', 'ln -sf /releases/8 /current'],
    ],
  } as const;

  operands = Option.Rest({ name: 'TARGET… [LINK]', required: 1 });
  symbolic = Option.Boolean('-s,--symbolic', false, { description: 'Create a symbolic link instead of a hard link' });
  force = Option.Boolean('-f,--force', false, { description: 'Replace an existing file' });
  noDereference = Option.Boolean('-T,--no-target-directory', false, { description: 'Treat LINK as the new name, even if it is a directory' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  readonly #fresh = new CreatedNames();

  async execute(): Promise<number> {
    const remote = await this.remote();
    const given = this.operands.length === 1 ? this.operands : this.operands.slice(0, -1);
    // The target of a symbolic link is a text: it is not looked up.
    const targets: readonly Operand[] = this.symbolic ? given.map((each) => this.literal(each)).map((typed) => ({ typed, path: typed })) : await this.remoteOperands(given);
    if (targets.length === 0) return this.statusFor(given.length);
    const link = await this.oneRemote(this.operands.length === 1 ? '.' : (this.operands.at(-1) ?? '.'));
    const place = await this.#place(remote, link, targets.length);
    const what = this.symbolic ? 'failed to create symbolic link' : 'failed to create hard link';
    for (const target of targets) {
      const path = place.kind === 'into' ? joinPath(place.directory, baseName(target.path.replace(/\/+$/, ''))) : place.path;
      await this.attempt(`${what} ${quoteName(place.kind === 'into' ? path : link.typed)}`, path, () => this.#link(remote, { target, path, place }));
    }
    return this.statusFor(targets.length);
  }

  async #link(remote: RemoteFiles, { target, path, place }: { readonly target: Operand; readonly path: string; readonly place: RemoteTarget }): Promise<void> {
    if (target.typed === '') throw new UsageProblem('the link target must not be empty');
    mustTake(place, 'file');
    if (!this.symbolic) await checkTrailingSlash(remote, target, { follow: 'final-symlink', missing: 'reject' }, this.signal);
    if (place.kind === 'into') this.#fresh.add(path, target.typed);
    // -f would remove the file first, and leave a link to itself.
    if (this.symbolic && this.force && this.remotePath(target.typed) === path && await statIfThere(remote, path, 'never', this.signal) !== undefined) throw sameFile(target.typed, path);
    try {
      if (!this.dryRun) await (this.symbolic ? this.#makeSymbolic(remote, path, target.typed) : this.#makeHard(remote, path, target));
    } catch (error) {
      this.#fresh.release(path);
      throw error;
    }
    if (this.json) await this.jsonLine({ type: this.symbolic ? 'symlink' : 'link', path, target: target.path, dryRun: this.dryRun });
    else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(path)} ${this.symbolic ? '->' : '=>'} ${quoteName(target.path)}`);
  }

  async #place(remote: RemoteFiles, link: Operand, targets: number): Promise<RemoteTarget> {
    if (targets > 1 && this.noDereference) throw new UsageProblem('-T cannot be used with more than one target');
    if (targets > 1) return remoteTarget(remote, { ...link, mode: 'must-be-directory' }, this.signal);
    // With -f a link to a directory is replaced, not followed: that is what `ln -sf new current` is for.
    const isMoved = this.symbolic && this.force && !link.typed.endsWith('/') && (await statIfThere(remote, link.path, 'never', this.signal))?.kind === 'symlink';
    return remoteTarget(remote, { ...link, mode: this.noDereference || isMoved ? 'never-into' : 'auto' }, this.signal);
  }

  async #makeSymbolic(remote: RemoteFiles, path: string, target: string): Promise<void> {
    const link: Operation = { kind: 'symlink', path, target };
    const outcomes = await remote.run(this.force ? [{ kind: 'remove', path, what: 'file' }, link] : [link], { signal: this.signal, operationId: this.run.operationId });
    const [first] = outcomes;
    if (this.force && first?.ok === false && first.code !== 'not-found') mustOk(first);
    mustOk(outcomes.at(-1));
  }

  async #makeHard(remote: RemoteFiles, path: string, target: Operand): Promise<void> {
    const [outcome] = await remote.run([{ kind: 'link', from: target.path, to: path, replace: this.force ? 'allowed' : 'never' }], { signal: this.signal, operationId: this.run.operationId });
    if (outcome?.ok === false && outcome.code === 'is-a-directory') throw new OffshoreError(outcome.code, outcome.details, { message: 'Cannot create a hard link to a directory: use ln -s' });
    // Two names of one file already are what was asked for (GNU).
    if (outcome?.ok === false && outcome.code === 'same-file' && target.path !== path) return;
    mustOk(outcome);
  }
}

function sameFile(typed: string, path: string): UsageProblem {
  return new UsageProblem(`${quoteName(typed)} and ${quoteName(path)} are the same file`);
}
