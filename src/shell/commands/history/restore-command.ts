// Base of the commands that bring the past back: a path becomes what it was at a moment, all at once. What it was until now is not lost by that.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { diffTrees } from '../../../client/history/tree-diff.ts';
import type { When } from '../../../model/when.ts';
import { ShellCommand } from '../../framework/base-command.ts';
import { counted } from '../../core/format.ts';
import { differenceLine } from '../../reports/difference-text.ts';
import { exitStatus, quoteName } from '../../failure.ts';
import { StatusLine } from '../../ui/status-line.ts';

interface RestoreRequest {
  readonly path: string;
  readonly when: When;
  /** `when` as the user typed it. */
  readonly whenText: string;
  readonly target: string;
  readonly mode: 'run' | 'plan';
}

export abstract class RestoreCommand extends ShellCommand {
  protected async restore(what: RestoreRequest): Promise<number> {
    try {
      return await this.#restore(what);
    } catch (error) {
      if (!isOffshoreError(error, 'not-found') || error.details['path'] === undefined) throw error;
      await this.failWith(`cannot restore ${quoteName(what.path)} as of ${quoteName(what.whenText)}`, what.path, error);
      return exitStatus.notFound;
    }
  }

  async #restore(what: RestoreRequest): Promise<number> {
    const { path, when, target, mode } = what;
    const remote = await this.remote();
    // A time before the cluster existed reads as an empty root. It is a typo, not a request to remove everything.
    if (path === '/' && when.kind === 'time' && (await (await remote.asOf(when, this.signal)).stat(path, 'never', this.signal)).ctimeMs > when.wallMs) throw new OffshoreError('not-found', { path });
    if (mode === 'plan') return target === path ? this.differences(path, { before: { kind: 'now' }, after: when }) : this.#planBeside(what);
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const { nodes } = await remote.history.copy({ path, when }, target, {
      signal: this.signal, times: 'kept', replace: 'allowed', operationId: this.run.operationId,
      onProgress: async (count) => { if (!this.quiet) await line.show(counted(count, 'file or directory', 'files and directories')); },
    }).finally(() => line.clear());
    if (this.json) await this.jsonLine({ type: 'restore', path, target, nodes });
    else await this.note(`Restored ${quoteName(target)}: ${counted(nodes, 'file or directory', 'files and directories')}. To revert: undo`);
    return exitStatus.ok;
  }

  async #planBeside({ path, when, target }: { readonly path: string; readonly when: When; readonly target: string }): Promise<number> {
    const remote = await this.remote();
    await (await remote.asOf(when, this.signal)).stat(path, 'never', this.signal);
    const replaces = await remote.stat(target, 'never', this.signal).then(() => true, (error: unknown) => (isOffshoreError(error, 'not-found') ? false : Promise.reject(error)));
    if (this.json) await this.jsonLine({ type: 'restore', dryRun: true, path, target, replaces });
    else await this.line(`Would restore ${quoteName(path)} as ${quoteName(target)}${replaces ? ', replacing its current contents' : ''}`);
    return exitStatus.ok;
  }

  /** One line for each path that differs between two moments. */
  protected async differences(path: string, moments: { readonly before: When; readonly after: When }): Promise<number> {
    const remote = await this.remote();
    const [before, after] = [await remote.asOf(moments.before, this.signal), await remote.asOf(moments.after, this.signal)];
    for await (const difference of diffTrees(path, { before, after }, this.signal)) {
      if (this.json) await this.jsonLine({ type: 'difference', what: difference.what, path: difference.path, kind: difference.node.kind, bytes: difference.node.bytes });
      else await this.line(differenceLine(difference, (name) => this.safe(name)));
    }
    return exitStatus.ok;
  }
}
