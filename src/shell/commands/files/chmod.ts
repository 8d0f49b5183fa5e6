// chmod, chown and chgrp: attributes of paths and trees.

import type { RemoteFiles } from '../../../client/remote-files.ts';
import type { AttributeChange, Operation } from '../../../model/operation.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { joinPath } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import { mustOk, Option, ShellCommand, type Operand } from '../../framework/base-command.ts';
import { parseOwner } from '../../core/accounts.ts';
import { parseMode } from '../../core/mode.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { remoteRealPath } from '../../files/remote-real-path.ts';
import { checkTrailingSlash } from '../../files/path-operands.ts';
import { walkRemote } from '../../files/remote-walk.ts';

/** `shown`: the path below the operand as it was typed. */
interface Planned {
  readonly shown: string;
  readonly operation: Operation;
}

/** What chmod and chown share: a change per node, -R, and batches. */
abstract class AttributeCommand extends ShellCommand {
  recursive = Option.Boolean('-R,--recursive', false, { description: 'Change files and directories recursively' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });

  protected abstract change(node: NodeInfo): AttributeChange;

  protected async apply(operands: readonly Operand[], what: string): Promise<void> {
    const remote = await this.remote();
    await this.each(operands, what, async (operand) => {
      await checkTrailingSlash(remote, operand, { follow: 'final-symlink', missing: 'reject' }, this.signal);
      if (!this.recursive) return this.#run(remote, [{ shown: operand.path, operation: await this.#operation(remote, operand.path) }]);
      const top = await this.#realTop(remote, operand.path);
      let batch: Planned[] = [];
      for await (const found of walkRemote(remote, operand.path, { signal: this.signal, onError: (path, error) => this.failWith(`cannot open directory ${quoteName(path)}`, path, error) })) {
        // A link has no attributes that anybody looks at (GNU chmod -R skips links too).
        if (found.node.kind !== 'symlink') {
          const place = top === undefined ? { path: found.path, follow: 'never' } as const : { path: found.below === '' ? top : joinPath(top, found.below), follow: 'none' } as const;
          batch.push({ shown: found.path, operation: { kind: 'set-attributes', ...place, change: this.change(found.node) } });
        }
        if (batch.length >= limits.entryCommandsMax) {
          await this.#run(remote, batch);
          batch = [];
        }
      }
      await this.#run(remote, batch);
    });
  }

  /**
   * The tree's path without symbolic links, so that the changes can refuse all links: another user could swap a directory for one during the walk.
   * Undefined without a key, where there are no other users and the cluster may be too old for that.
   */
  async #realTop(remote: RemoteFiles, path: string): Promise<string | undefined> {
    return (await remote.access.me(this.signal)) === undefined ? undefined : remoteRealPath(remote, path, this.signal);
  }

  async #operation(remote: RemoteFiles, path: string): Promise<Operation> {
    const node = await remote.stat(path, 'final-symlink', this.signal);
    return { kind: 'set-attributes', path, change: this.change(node), follow: 'final-symlink' };
  }

  async #run(remote: RemoteFiles, planned: readonly Planned[]): Promise<void> {
    const outcomes = this.dryRun ? [] : await remote.run(planned.map(({ operation }) => operation), { signal: this.signal, operationId: this.run.operationId });
    for (const [at, { shown, operation }] of planned.entries()) {
      if (operation.kind !== 'set-attributes') continue;
      if (!this.dryRun) mustOk(outcomes[at]);
      const { mode, uid, gid } = operation.change;
      const owner = uid === undefined && gid === undefined ? '' : ` owner ${uid ?? ''}:${gid ?? ''}`;
      if (this.json) await this.jsonLine({ type: 'set-attributes', path: shown, ...operation.change, dryRun: this.dryRun });
      else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(shown)}${mode === undefined ? '' : ` mode ${mode.toString(8).padStart(4, '0')}`}${owner}`);
    }
  }
}

export class Chmod extends AttributeCommand {
  static override readonly names = ['chmod'];
  static readonly help = {
    category: 'Change',
    description: 'Change file permissions',
    examples: [
      ['make a tree readable by everyone', 'chmod a+rX -R /public'],
      ['set an octal mode', 'chmod 640 /a'],
    ],
  } as const;

  words = Option.Rest({ name: 'MODE PATH…', required: 2 });

  async execute(): Promise<number> {
    const [mode = '', ...paths] = this.words;
    if (parseMode(this.literal(mode), { current: 0, kind: 'file' }) === undefined) throw new UsageProblem(`invalid mode: '${this.literal(mode)}' (use 750 or u=rwx,go=)`);
    await this.apply(await this.remoteOperands(paths), 'cannot change mode of');
    return this.statusFor(paths.length);
  }

  protected override change(node: NodeInfo): AttributeChange {
    return { mode: parseMode(this.literal(this.words[0] ?? ''), { current: node.mode, kind: node.kind }) ?? node.mode };
  }
}

export class Chown extends AttributeCommand {
  static override readonly names = ['chown', 'chgrp'];
  static readonly help = {
    category: 'Change',
    description: 'Change file owner and group',
    details: `OWNER and GROUP are numeric ids, or names of users and groups in the cluster or on this machine. Files store only the numeric ids. \`ann:\` sets the owner to ann and the group to her primary group.`,
    examples: [
      ['change owner and group', 'chown ann:staff /a'],
      ['use numeric ids', 'chown 1000:100 /a'],
      ['change only the group', 'chgrp staff /a'],
    ],
  } as const;

  words = Option.Rest({ name: 'OWNER[:GROUP] PATH…', required: 2 });
  #owner: AttributeChange = {};

  async execute(): Promise<number> {
    const [owner = '', ...paths] = this.words;
    const typed = this.literal(owner);
    const parsed = parseOwner(this.run.name === 'chgrp' ? `:${typed}` : typed, await this.session.accounts(this.signal));
    if (parsed === undefined) throw new UsageProblem(`invalid ${this.run.name === 'chgrp' ? 'group' : 'owner'}: '${typed}'`);
    this.#owner = parsed;
    await this.apply(await this.remoteOperands(paths), 'cannot change owner of');
    return this.statusFor(paths.length);
  }

  protected override change(): AttributeChange {
    return this.#owner;
  }
}
