// The parts of a transfer from a point of a backup into the cluster. `backup restore` and the console both run them.

import { OffshoreError } from '../../base/errors.ts';
import type { Rng } from '../../base/rng.ts';
import type { FileSource, RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import { quoteName } from '../failure.ts';
import { RemoteMaker } from '../transfer/remote-maker.ts';
import { RemoteSide, type TreeEntry, type TreeNode } from '../transfer/tree-side.ts';
import type { TreeTransferDeps } from '../transfer/tree-transfer.ts';
import { UploadCarrier, type UploadCarrierDeps } from '../transfer/upload-carrier.ts';

export interface RestoreOptions {
  readonly to: string;
  readonly transfers: number;
  readonly operationId: string;
  readonly signal: AbortSignal;
}

/** Nodes without a version are from outside the cluster, so their S3 metadata is restored with them. */
export class BackupSide extends RemoteSide {
  override async top(signal: AbortSignal): Promise<TreeNode | undefined> {
    const node = await super.top(signal);
    return node && withoutVersion(node);
  }

  async mustHaveTop(signal: AbortSignal): Promise<TreeNode> {
    const node = await this.top(signal);
    if (node !== undefined) return node;
    const message = `${quoteName(this.pathOf(''))} is not in this point of the backup`;
    throw new OffshoreError('not-found', {}, { message });
  }

  override async *list(below: string, signal: AbortSignal): AsyncGenerator<TreeEntry> {
    for await (const { name, node } of super.list(below, signal)) yield { name, node: withoutVersion(node) };
  }
}

export function restoreTrees(
  { to, ...options }: RestoreOptions,
  deps: {
    readonly source: BackupSide;
    readonly backup: RemoteFiles;
    readonly files: RemoteFiles;
    readonly rng: Rng;
    readonly view: UploadCarrierDeps['view'];
  },
): Pick<TreeTransferDeps, 'source' | 'target' | 'maker' | 'carrier'> {
  const [{ source, backup, files, rng, view }, { signal, operationId }] = [deps, options];
  const maker = new RemoteMaker({ top: to, parents: 'make', signal, operationId }, { files });
  const journals = {
    source: async (path: string) => toFileSource(await backup.open(path, signal), signal),
    done: async () => undefined,
  };
  const carrier = new UploadCarrier(
    { ...options, parents: 'make' },
    { files, from: source, maker, journals, rng, view, onReceipt: async () => undefined },
  );
  return { source, target: new RemoteSide(to, files), maker, carrier };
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
