// The transfer behind `backup restore`: like `sync`, with a point of a backup as its source.

import { mustExist } from '../../../base/assert.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { BackupSide, restoreTrees } from '../../backup/restore-trees.ts';
import { TransferCommand } from '../transfer/transfer-command.ts';

export class TreeRestore extends TransferCommand {
  static override readonly names = ['backup restore'];
  static readonly help = { category: 'Transfer', description: 'Restore a directory from a backup' } as const;

  job: { readonly backup: RemoteFiles; readonly from: string; readonly to: string } | undefined;

  async execute(): Promise<number> {
    const { backup, from, to } = mustExist(this.job, '`backup restore` sets the job');
    const [{ signal }, { operationId }, { rng }] = [this, this.run, this.session.deps];
    const source = new BackupSide(from, backup);
    await source.mustHaveTop(signal);
    await this.transferring('restore', 'shown', async (files) => {
      const trees = restoreTrees(
        { to, transfers: this.transfersAtOnce, signal, operationId },
        { source, backup, files, rng, view: this.view },
      );
      await this.tree({ ...trees, verb: 'upload', compare: 'content' });
    });
    return this.statusFor(1);
  }
}
