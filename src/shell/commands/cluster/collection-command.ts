// Base of commands that have something collected: waits for it with progress. Ctrl-C ends the waiting, never the collection.

import type { CollectionGoal } from '../../../client/admin/collection-admin.ts';
import type { CollectionAnswer } from '../../../protocol/collection-api.ts';
import { ShellCommand } from '../../framework/base-command.ts';
import { progressText } from '../../reports/collection-text.ts';
import { StatusLine } from '../../ui/status-line.ts';

export abstract class CollectionCommand extends ShellCommand {
  protected async waitFor(goal: CollectionGoal): Promise<CollectionAnswer> {
    const line = new StatusLine({ sink: this.run.stderr, clock: this.session.deps.clock });
    const { collection } = await this.remote();
    try {
      return await collection.follow(goal, { signal: this.signal, onProgress: async (now) => {
        if (!this.quiet) await line.show(progressText(now));
      } });
    } finally {
      await line.clear();
      if (this.signal.aborted) await this.note('Deletion continues in the background. To check progress: gc');
    }
  }
}
