// put: local files and trees into the cluster. A file appears whole or not at all; sending one again sends only what the
// cluster lacks, so an interrupted put is taken up by repeating it.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { baseName } from '../../../base/fs-path.ts';
import type { FileSource, Receipt, RemoteFiles, UploadOptions } from '../../../client/remote-files.ts';
import { type ExtendedAttribute, usersAttributes } from '../../../model/extended-attribute.ts';
import type { AttributeChange } from '../../../model/operation.ts';
import { Option, type Operand } from '../../framework/base-command.ts';
import { fromDiskName } from '../../core/disk-names.ts';
import { escapeControls, formatSize } from '../../core/format.ts';
import { meansDirectory, parentOf } from '../../core/remote-path.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { realLocal, statLocal, type LocalNode } from '../../files/local-files.ts';
import { localRules } from '../../files/local-paths.ts';
import { endsInDots, CreatedNames } from '../../files/path-operands.ts';
import { placeIn, placeOf, remoteTarget, type RemoteTarget } from '../../files/target.ts';
import { LocalMaker } from '../../transfer/local-maker.ts';
import { attributesOf, RemoteMaker } from '../../transfer/remote-maker.ts';
import { isXattrError } from '../../transfer/missing-xattrs.ts';
import { isSameFile, type Comparison } from '../../transfer/same-file.ts';
import { LocalSide, RemoteSide, type TopLink } from '../../transfer/tree-side.ts';
import type { TreeTally } from '../../transfer/tree-transfer.ts';
import { UploadCarrier } from '../../transfer/upload-carrier.ts';
import { UploadJournals } from '../../transfer/upload-journals.ts';
import { namedLink, TransferCommand } from './transfer-command.ts';

export class Put extends TransferCommand {
  static override readonly names = ['put', 'upload'];
  static override readonly side = 'put';
  static readonly help = {
    category: 'Transfer',
    description: 'Upload files and directories',
    details: `Without REMOTE, a single file or directory is uploaded to the current directory in the cluster. If LOCAL is \`-\`, reads standard input.
Mode, owner, modification time and extended attributes are preserved. In a closed cluster, only root can preserve the owner.
To resume an interrupted upload, run the command again. Only missing data is sent. With -c, files whose size and modification time match are skipped without being read.
After uploading a file, put reports the number of stored copies on standard error.`,
    examples: [
      ['upload a file', 'put notes.txt /notes'],
      ['upload a directory', 'put -r project /backup/'],
      ['resume an interrupted upload', 'put -rc project /backup/'],
      ['upload from a pipe', 'tar c . | offshore put - /all.tar'],
    ],
  } as const;

  operands = Option.Rest({ name: 'LOCAL… [REMOTE]', required: 1 });
  recursive = Option.Boolean('-r,-R,--recursive', false, { description: 'Upload directories recursively' });
  continue = Option.Boolean('-c,--continue', false, { description: 'Skip files whose size and modification time match' });
  parents = Option.Boolean('-p,--parents', false, { description: 'Create missing parent directories of the target' });
  noClobber = Option.Boolean('--no-clobber', false, { description: 'Do not overwrite existing files' });
  noTargetDirectory = Option.Boolean('-T,--no-target-directory', false, { description: 'Treat REMOTE as the new name, even if it is a directory' });
  removeSource = Option.Boolean('--remove-source', false, { description: 'Remove local files after verifying their copies in the cluster' });
  durability = Option.String('--durability', { description: 'Wait until every chunk has N durable copies' });

  readonly #fresh = new CreatedNames();

  async execute(): Promise<number> {
    const transfers = this.transfersAtOnce;
    this.#wish();
    const { sources, target } = await this.#sort();
    if (sources.length === 0) return this.statusFor(1);
    if (this.noTargetDirectory && sources.length > 1) throw new UsageProblem('-T cannot be used with more than one source');
    const { clock, sha256 } = this.session.deps;
    const journals = new UploadJournals({ folder: this.transfersFolder, clock, sha256 });
    try {
      await this.transferring('put', 'shown', async (remote) => {
        const place = await this.#place(remote, target, sources.length).catch(async (error: unknown) => {
          await this.failWith(`target ${quoteName(target.typed)}`, target.path, error);
          return undefined;
        });
        if (place === undefined) return;
        await this.each(sources, 'cannot upload', async (source) => {
          if (source.typed === '-') return this.#stdin(remote, placeIn(place, 'stdin'));
          const node = await statLocal(source.path, 'final-symlink');
          if (this.removeSource && (await statLocal(source.path, 'never')).kind === 'symlink') throw namedLink();
          // What is in `a/.` comes into the target itself, as with cp; alone, `put .` goes under the name of the directory.
          const isSpilled = this.operands.length > 1 && endsInDots(source.typed);
          const to = isSpilled ? placeOf(place, source) : placeIn(place, await this.#nameOf(source));
          if (node.kind === 'directory') {
            if (!this.recursive) throw new OffshoreError('is-a-directory', {}, { message: 'Is a directory. Use -r to copy it recursively' });
            if (isSpilled) return void await this.#tree(remote, { source, to, topLink: 'follow', transfers, journals });
            const where = place.kind === 'at' ? { at: to } : { directory: place.directory, into: to };
            return this.placedTree(await realLocal(source.path), where, (top) => this.#tree(remote, { source, to: top, topLink: 'stay', transfers, journals }));
          }
          if (place.kind === 'at' && meansDirectory(target.typed)) throw new OffshoreError('not-a-directory', {}, { message: `target ${quoteName(target.typed)} is not a directory` });
          if (place.kind === 'into') this.#fresh.add(to, source.typed);
          await this.#file(remote, { source, to, node, journals });
          if (this.removeSource) await this.#removeSource(remote, { from: source.path, to });
        });
      });
    } finally {
      await journals.close();
    }
    return this.statusFor(this.operands.length > 1 ? this.operands.length - 1 : 1);
  }

  /** A missing directory is noticed before any byte is sent. */
  async #place(remote: RemoteFiles, target: Operand, sources: number): Promise<RemoteTarget> {
    const place = await remoteTarget(remote, { ...target, mode: sources > 1 ? 'must-be-directory' : this.noTargetDirectory ? 'never-into' : 'auto' }, this.signal);
    if (place.kind === 'at' && !this.parents) {
      await remote.stat(parentOf(place.path), 'final-symlink', this.signal).catch((error: unknown) => {
        if (!isOffshoreError(error, 'not-found')) throw error;
        throw new OffshoreError('not-found', { ...error.details, hint: 'To create missing parent directories: put -p' });
      });
    }
    return place;
  }

  #wish(): { readonly durability?: number } {
    if (this.durability === undefined) return {};
    if (!/^([1-9]|1\d|20)$/.test(this.durability)) throw new UsageProblem('--durability must be an integer from 1 to 20');
    return { durability: Number(this.durability) };
  }

  get #compare(): Comparison {
    return this.checksum ? 'content' : this.continue ? 'time' : 'nothing';
  }

  /** Stored it is; what was asked for beyond that is a failure of its own. */
  async #tellShortfall({ path, copies }: Receipt): Promise<void> {
    const { durability = 0 } = this.#wish();
    if (copies >= durability) return;
    await this.fail(`${quoteName(path)} was stored with only ${copies} durable ${copies === 1 ? 'copy' : 'copies'} instead of ${durability}`, {
      path, code: 'too-few-copies', exit: exitStatus.unavailable, hint: 'Its storage class may keep fewer copies (`policy show`), or a seeder may be down (`status`).',
    });
  }

  /** The last word is the target, unless it is the only one. */
  async #sort(): Promise<{ readonly sources: Operand[]; readonly target: Operand }> {
    const given = this.operands.length === 1 ? this.operands : this.operands.slice(0, -1);
    const last = this.operands.length === 1 ? '.' : this.literal(this.operands.at(-1) ?? '.');
    if (this.operands.length === 1 && given[0] === '-') throw new UsageProblem('uploading standard input requires a target path: put - /file');
    return { sources: await this.localOperands(given), target: { typed: last, path: this.remotePath(last) } };
  }

  /** Alone, `put .` and `put ..` go under the name of the directory they mean. */
  async #nameOf(source: Operand): Promise<string> {
    const name = baseName(source.typed.replace(/\/+$/, ''));
    const isIndirect = ['', '.', '..', '~'].includes(name) || (localRules === 'windows' && name.includes(':'));
    const local = isIndirect ? baseName(await realLocal(source.path)) : name;
    return fromDiskName(local, localRules) ?? local;
  }

  #options(attributes: AttributeChange): UploadOptions {
    return {
      signal: this.signal, operationId: this.run.operationId, attributes, ...this.#wish(), onProgress: this.view.update,
      ...(this.parents ? { parents: 'make' } : {}), ...(this.noClobber || this.ignoreExisting ? { expect: { kind: 'absent' } } : {}),
    };
  }

  async #file(remote: RemoteFiles, file: { readonly source: Operand; readonly to: string; readonly node: LocalNode; readonly journals: UploadJournals }): Promise<void> {
    const { source, to, node, journals } = file;
    if (await this.#isThere(remote, file)) return;
    if (this.dryRun) return this.tellMoved('upload', source.typed, to);
    const opened = await journals.source(source.path);
    const reading = this.labels.read([await realLocal(source.path)]).then(([found]) => usersAttributes(found) ?? []);
    this.view.expect({ bytes: opened.bytes, files: 1 });
    const receipt = await this.#upload(remote, { opened, to, node }, reading).catch(async (error: unknown) => {
      if (this.signal.aborted && opened.memory !== undefined) await this.note(`${escapeControls(to)}: interrupted. Run the command again to resume`);
      throw error;
    });
    await journals.done(source.path);
    await this.#receipt(receipt);
  }

  /** With the extended attributes in one step, if the cluster can and they fit; else one by one, and those that are refused are told. */
  async #upload(remote: RemoteFiles, file: { readonly opened: FileSource; readonly to: string; readonly node: LocalNode }, reading: Promise<readonly ExtendedAttribute[]>): Promise<Receipt> {
    const { opened, to, node } = file;
    const options = this.#options(attributesOf(node));
    if (await remote.formatLevel(this.signal) >= 2) {
      try {
        return await remote.upload(opened, to, { ...options, extended: reading });
      } catch (error) {
        if (!isXattrError(error)) throw error;
      }
    }
    const receipt = await remote.upload(opened, to, options);
    const extended = await reading;
    if (extended.length > 0) await this.#maker(remote, to).label([{ below: '', node: { ...node, extended }, labels: extended }], async (_, reason) => this.unlabelled(to, reason));
    return receipt;
  }

  /** Nothing is to be done: it is there already, or may not be replaced. */
  async #isThere(remote: RemoteFiles, { source, to, node }: { readonly source: Operand; readonly to: string; readonly node: LocalNode }): Promise<boolean> {
    const compare = this.#compare;
    if (!this.looks && compare === 'nothing') return false;
    const sides = { source: new LocalSide(source.path, { files: remote, onBadName: async () => undefined }), target: new RemoteSide(to, remote) };
    const target = await sides.target.top(this.signal);
    if (target === undefined) return false;
    if (target.kind !== 'file' || !await isSameFile({ below: '', source: node, target }, sides, { compare, signal: this.signal })) return !await this.mayReplace(to);
    if (this.json) await this.jsonLine({ type: 'unchanged', path: to, bytes: target.bytes, contentId: target.contentId });
    else await this.note(`${escapeControls(to)}: already up to date`);
    return true;
  }

  async #stdin(remote: RemoteFiles, to: string): Promise<void> {
    if (this.asks && await remote.stat(to, 'final-symlink', this.signal).then(() => true, isAbsent) && !await this.mayReplace(to)) return;
    if (this.dryRun) return this.tellMoved('upload', '-', to);
    const stream = this.run.stdin.bytes(this.signal);
    await this.#receipt(await remote.upload({ kind: 'stream', stream }, to, this.#options({})));
  }

  async #receipt(receipt: Receipt): Promise<void> {
    this.view.finish(receipt.path, { done: receipt.bytes, shared: receipt.bytesShared });
    if (this.json) await this.jsonLine({ type: 'receipt', ...receipt });
    else {
      // More than one is needed of what is cut.
      const unit = receipt.copies - receipt.lossesSurvived > 1 ? 'shards' : receipt.copies === 1 ? 'copy' : 'copies';
      const shared = receipt.bytesShared > 0 ? `, ${formatSize(receipt.bytesShared, 'binary')} shared` : '';
      await this.note(`${escapeControls(receipt.path)}: ${formatSize(receipt.bytes, 'binary')}${receipt.bytes === 1 ? ' byte' : receipt.bytes < 1024 ? ' bytes' : ''}, content ${receipt.contentId.slice(0, 5)}, index ${receipt.index}, `
        + `${receipt.copies} ${unit}, survives ${receipt.lossesSurvived} ${receipt.lossesSurvived === 1 ? 'loss' : 'losses'}${shared}`);
    }
    await this.#tellShortfall(receipt);
  }

  async #tree(remote: RemoteFiles, tree: { readonly source: Operand; readonly to: string; readonly topLink: TopLink; readonly transfers: number; readonly journals: UploadJournals }): Promise<TreeTally> {
    const { to, transfers, journals } = tree;
    const compare = this.#compare;
    const { labels } = this;
    const source = new LocalSide(tree.source.path, { files: remote, labels, clock: this.session.deps.clock, onBadName: (path, error) => this.failWith(`cannot upload ${quoteName(path)}`, path, error) });
    const maker = this.#maker(remote, to);
    const { rng } = this.session.deps;
    const carrier = new UploadCarrier({ ...this.#options({}), transfers }, { files: remote, from: source, maker, journals, rng, view: this.view, onReceipt: (receipt) => this.#tellShortfall(receipt) });
    const tally = await this.tree({ verb: 'upload', source, target: new RemoteSide(to, remote, tree.topLink), maker, carrier, compare });
    if (this.removeSource && tally.failed === 0) await this.#removeSource(remote, { from: tree.source.path, to });
    return tally;
  }

  #maker(remote: RemoteFiles, top: string): RemoteMaker {
    return new RemoteMaker({ top, parents: this.parents ? 'make' : 'must-exist', signal: this.signal, operationId: this.run.operationId }, { files: remote });
  }

  /** What was published is durable. */
  async #removeSource(remote: RemoteFiles, { from, to }: { readonly from: string; readonly to: string }): Promise<void> {
    const source = new LocalSide(from, { files: remote, onBadName: async () => undefined });
    const remover = new LocalMaker({ top: source.pathOf(''), topLink: 'refuse' }, { rng: this.session.deps.rng });
    try {
      await this.removeMoved({ source, target: new RemoteSide(to, remote), remover, atOnce: 1, settle: async () => undefined });
    } finally {
      await remover.close();
    }
  }

  /** What may never be replaced need not be asked about. */
  protected override async mayReplace(path: string): Promise<boolean> {
    return !this.noClobber && super.mayReplace(path);
  }
}

function isAbsent(error: unknown): false {
  if (isOffshoreError(error, 'not-found')) return false;
  throw error;
}
