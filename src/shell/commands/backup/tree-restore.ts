// The transfer behind `backup restore`: like `sync`, with a point of a backup as its source.

import { mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { FileSource, RemoteFile, RemoteFiles } from '../../../client/remote-files.ts';
import { quoteName } from '../../failure.ts';
import { RemoteMaker } from '../../transfer/remote-maker.ts';
import { RemoteSide, type TreeEntry, type TreeNode } from '../../transfer/tree-side.ts';
import { UploadCarrier } from '../../transfer/upload-carrier.ts';
import { TransferCommand } from '../transfer/transfer-command.ts';

export class TreeRestore extends TransferCommand {
  static override readonly names = ['backup restore'];
  static readonly help = { category: 'Transfer', description: 'Restore a directory from a backup' } as const;

  job: { readonly backup: RemoteFiles; readonly from: string; readonly to: string } | undefined;

  async execute(): Promise<number> {
    const { backup, from, to } = mustExist(this.job, '`backup restore` sets the job');
    const [{ signal }, { operationId }, { rng }] = [this, this.run, this.session.deps];
    const source = new BackupSide(from, backup);
    if ((await source.top(signal)) === undefined)
      throw new OffshoreError('not-found', {}, { message: `${quoteName(from)} is not in this point of the backup` });
    await this.transferring('restore', 'shown', async (files) => {
      const maker = new RemoteMaker({ top: to, parents: 'make', signal, operationId }, { files });
      const journals = {
        source: async (path: string) => toFileSource(await backup.open(path, signal), signal),
        done: async () => undefined,
      };
      const carrier = new UploadCarrier(
        { transfers: this.transfersAtOnce, signal, operationId, parents: 'make' },
        { files, from: source, maker, journals, rng, view: this.view, onReceipt: async () => undefined },
      );
      await this.tree({
        verb: 'upload',
        source,
        target: new RemoteSide(to, files),
        maker,
        carrier,
        compare: 'content',
      });
    });
    return this.statusFor(1);
  }
}

/** Nodes without a version are from outside the cluster, so their S3 metadata is restored with them. */
class BackupSide extends RemoteSide {
  override async top(signal: AbortSignal): Promise<TreeNode | undefined> {
    const node = await super.top(signal);
    return node && withoutVersion(node);
  }

  override async *list(below: string, signal: AbortSignal): AsyncGenerator<TreeEntry> {
    for await (const { name, node } of super.list(below, signal)) yield { name, node: withoutVersion(node) };
  }
}

function withoutVersion({ version: _, ...node }: TreeNode): TreeNode {
  return node;
}

function toFileSource(file: RemoteFile, signal: AbortSignal): FileSource {
  const read = async (start: number, length: number): Promise<Uint8Array> => {
    const bytes = new Uint8Array(Math.min(length, file.node.bytes - start));
    let at = 0;
    for await (const part of file.read({ start, end: start + length }, { signal })) {
      bytes.set(part, at);
      at += part.length;
    }
    return bytes;
  };
  return { kind: 'file', bytes: file.node.bytes, read };
}
