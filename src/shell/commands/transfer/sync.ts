// sync: makes one tree like another, either of them here or in the cluster. Which side is meant is never guessed where it could be both.

import { OffshoreError } from '../../../base/errors.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { Option } from '../../framework/base-command.ts';
import { isWithin } from '../../core/remote-path.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { CopyCarrier } from '../../transfer/copy-carrier.ts';
import { DownloadCarrier } from '../../transfer/download-carrier.ts';
import { LeftPartials } from '../../transfer/left-partials.ts';
import { LocalMaker } from '../../transfer/local-maker.ts';
import { RemoteMaker } from '../../transfer/remote-maker.ts';
import type { Comparison } from '../../transfer/same-file.ts';
import { findSide, splitSide, type SidedPath } from '../../transfer/sided-path.ts';
import { LocalSide, RemoteSide, type TreeSide } from '../../transfer/tree-side.ts';
import { UploadCarrier } from '../../transfer/upload-carrier.ts';
import { UploadJournals } from '../../transfer/upload-journals.ts';
import { TransferCommand, type TreeJob } from './transfer-command.ts';

export class Sync extends TransferCommand {
  static override readonly names = ['sync'];
  static readonly help = {
    category: 'Transfer',
    description: 'Synchronize a target directory with a source directory',
    details: `Copies the contents of SOURCE into TARGET, creating TARGET if necessary. Files whose size and modification time match are skipped.
local:PATH is a local path, and offshore:PATH is in the cluster. If SOURCE is local, TARGET is always in the cluster. Any other path requires a prefix unless it exists in exactly one of the two places.
With --delete, files that are not in SOURCE are removed from TARGET, but only if no errors occurred.`,
    examples: [
      ['back up a directory', 'sync local:photos /photos'],
      ['mirror it, removing extra files', 'sync --delete local:photos /photos'],
      ['show what would change', 'sync -n --delete local:photos /photos'],
      ['restore the backup', 'sync /photos local:photos'],
    ],
  } as const;

  sourceOperand = Option.String({ name: 'source', required: true });
  targetOperand = Option.String({ name: 'target', required: true });
  sizeOnly = Option.Boolean('--size-only', false, { description: 'Skip files whose size matches, ignoring modification times' });
  update = Option.Boolean('-u,--update', false, { description: 'Skip files that are newer in the target' });

  async execute(): Promise<number> {
    const transfers = this.transfersAtOnce;
    if (this.checksum && this.sizeOnly) await this.warn('--size-only is ignored, because --checksum is set');
    await this.transferring('sync', 'shown', async (remote) => {
      const { source, target } = await this.#sides(remote);
      await this.attempt(`cannot sync ${quoteName(source.path)}`, source.path, async () => {
        const from = this.#sideOf(remote, source);
        const top = await from.top(this.signal);
        if (top === undefined) throw new OffshoreError('not-found', {});
        if (top.kind !== 'directory') throw new OffshoreError('not-a-directory', {}, { message: 'Not a directory. To copy a single file, use put, get or cp' });
        await this.#run(remote, { source, target, from, transfers });
      });
    });
    return this.statusFor(1);
  }

  async #sides(remote: RemoteFiles): Promise<{ readonly source: SidedPath; readonly target: SidedPath }> {
    const look = {
      local: (typed: string): TreeSide => new LocalSide(this.localPath(typed), { files: remote, onBadName: async () => undefined }),
      remote: (typed: string): TreeSide => new RemoteSide(this.remotePath(typed), remote),
      signal: this.signal,
    };
    const source = await findSide(splitSide(this.literal(this.sourceOperand)), look);
    const target = splitSide(this.literal(this.targetOperand));
    // From here it can only go to the cluster.
    const found = await findSide(target.side === 'either' && source.side === 'local' ? { ...target, side: 'remote' } : target, look);
    if (source.side === 'local' && found.side === 'local') throw new UsageProblem('the source or the target must be in the cluster: use offshore:PATH');
    return { source, target: found };
  }

  #sideOf(remote: RemoteFiles, { side, path }: SidedPath): TreeSide {
    if (side === 'remote') return new RemoteSide(path, remote);
    return new LocalSide(path, { files: remote, labels: this.labels, clock: this.session.deps.clock, onBadName: (name, error) => this.failWith(`cannot upload ${quoteName(name)}`, name, error) });
  }

  get #compare(): Comparison {
    return this.checksum ? 'content' : this.sizeOnly ? 'size' : 'time';
  }

  async #run(remote: RemoteFiles, job: { readonly source: SidedPath; readonly target: SidedPath; readonly from: TreeSide; readonly transfers: number }): Promise<void> {
    const { source, target, from, transfers } = job;
    const { signal, view } = this;
    const { operationId } = this.run;
    const { rng, clock, sha256 } = this.session.deps;
    const common = { source: from, target: this.#sideOf(remote, target), compare: this.#compare, newer: this.update ? 'keep' : 'replace' } as const satisfies Partial<TreeJob>;
    if (target.side === 'local') {
      const maker = new LocalMaker({ top: target.path, topLink: 'follow' }, { rng, labels: this.labels });
      const deps = { files: remote, left: new LeftPartials(), rng, signal, onKept: async () => undefined, from, maker, view };
      try {
        return void await this.tree({ ...common, verb: 'download', maker, carrier: new DownloadCarrier({ transfers, existing: 'replace' }, deps) });
      } finally {
        await maker.close();
      }
    }
    const maker = new RemoteMaker({ top: target.path, parents: 'make', signal, operationId }, { files: remote });
    if (source.side === 'remote') {
      if (isWithin(source.path, target.path) || isWithin(target.path, source.path)) throw new OffshoreError('into-itself', {}, { message: 'The source and the target must not contain each other' });
      return void await this.tree({ ...common, verb: 'copy', maker, carrier: new CopyCarrier({ signal, operationId }, { files: remote, from, maker, rng }) });
    }
    const journals = new UploadJournals({ folder: this.transfersFolder, clock, sha256 });
    try {
      const carrier = new UploadCarrier({ transfers, signal, operationId }, { files: remote, from, maker, journals, rng, view, onReceipt: async () => undefined });
      await this.tree({ ...common, verb: 'upload', maker, carrier });
    } finally {
      await journals.close();
    }
  }
}
