// Base of cmp and diff: two operands, either of them here or in the cluster.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { exitStatus, quoteName } from '../../failure.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';
import { splitSide, type SidedPath } from '../../transfer/sided-path.ts';

/** With the name that it was given by. */
export type NamedPath = SidedPath & { readonly typed: string };

export abstract class ComparingCommand extends ShellCommand {
  leftOperand = Option.String({ name: 'a', required: true });
  rightOperand = Option.String({ name: 'b', required: true });

  /** Exit 0: equal; 1: different. */
  protected abstract compare(): Promise<number>;

  async execute(): Promise<number> {
    let status: number = exitStatus.usage;
    await this.attempt(`cannot compare ${quoteName(this.literal(this.leftOperand))} and ${quoteName(this.literal(this.rightOperand))}`, this.literal(this.leftOperand), async () => {
      status = await this.compare();
    });
    return this.statusFor(1) === exitStatus.ok ? status : this.statusFor(1);
  }

  protected async sides(): Promise<readonly [NamedPath, NamedPath]> {
    return [await this.#side(this.leftOperand), await this.#side(this.rightOperand)];
  }

  /** Plain paths are in the cluster, as everywhere. */
  async #side(given: string): Promise<NamedPath> {
    const { side, typed } = splitSide(this.literal(given));
    if (side === 'local') return { side, typed: this.literal(given), path: this.localPath(typed) };
    const path = side === 'remote' ? this.remotePath(typed) : (await this.oneRemote(given)).path;
    await checkTrailingSlash(await this.remote(), { typed, path }, { follow: 'final-symlink', missing: 'reject' }, this.signal);
    return { side: 'remote', typed, path };
  }
}
