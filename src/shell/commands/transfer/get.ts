// get: files and trees from the cluster. Bytes arrive verified, in a partial file beside the target, and take its name at the end.

import { OffshoreError } from '../../../base/errors.ts';
import { baseName, joinPath } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import { shellWord } from '../../../base/shell-word.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { usersAttributes } from '../../../model/extended-attribute.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { Option, type Operand } from '../../framework/base-command.ts';
import { toDiskName } from '../../core/disk-names.ts';
import { escapeControls } from '../../core/format.ts';
import { parentOf } from '../../core/remote-path.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { size } from '../../reports/health-text.ts';
import { findLocal } from '../../files/local-files.ts';
import { localRules, withSlashes } from '../../files/local-paths.ts';
import { atHelp, filesAsOf } from '../../framework/look-command.ts';
import { findNamed } from '../../files/remote-open.ts';
import { endsInDots, CreatedNames } from '../../files/path-operands.ts';
import { DownloadCarrier } from '../../transfer/download-carrier.ts';
import { fetchFile, type FetchDeps, type Fetched } from '../../transfer/fetch-file.ts';
import { LeftPartials } from '../../transfer/left-partials.ts';
import { LocalMaker } from '../../transfer/local-maker.ts';
import { mustNotBeAlias } from '../../transfer/name-collisions.ts';
import { syncLocal, type Existing } from '../../transfer/place-local.ts';
import { RemoteMaker } from '../../transfer/remote-maker.ts';
import { isSameFile, type Comparison } from '../../transfer/same-file.ts';
import { LocalSide, RemoteSide, type TopLink } from '../../transfer/tree-side.ts';
import type { TreeTally } from '../../transfer/tree-transfer.ts';
import { namedLink, TransferCommand, withPlaceHere } from './transfer-command.ts';

/** Where downloads go: into a local directory, at one name, or to stdout. */
type LocalTarget =
  | { readonly kind: 'into'; readonly directory: string; readonly existing: Existing }
  | { readonly kind: 'at'; readonly path: string; readonly typed: string }
  | { readonly kind: 'stdout' };

interface GetJob {
  readonly source: Operand;
  readonly target: LocalTarget;
  readonly transfers: number;
  readonly left: LeftPartials;
}

export class Get extends TransferCommand {
  static override readonly names = ['get', 'download'];
  static override readonly side = 'get';
  static readonly help = {
    category: 'Transfer',
    description: 'Download files and directories',
    details: `REMOTE is a path, or the first five or more digits of a content id. If LOCAL is \`-\`, writes to standard output.
With LOCAL, an existing file is overwritten, as with cp. Without LOCAL, the file is saved in the current local directory, as name(1).ext if a different file already has its name.
To resume an interrupted download, run the command again. Only missing data is fetched, even within a large file. With -c, files whose size and modification time match are skipped without being read.`,
    examples: [
      ['save under another name', 'get /a out-a'],
      ['select a file by content id', 'get 3fa9c'],
      ['download a directory', 'get -r /backup/project .'],
      ['resume an interrupted download', 'get -rc /backup/project .'],
      ['write to a pipe', 'offshore get /all.tar - | tar x'],
    ],
  } as const;

  operands = Option.Rest({ name: 'REMOTE… [LOCAL]', required: 1 });
  recursive = Option.Boolean('-r,-R,--recursive', false, { description: 'Download directories recursively' });
  continue = Option.Boolean('-c,--continue', false, { description: 'Skip files whose size and modification time match' });
  noClobber = Option.Boolean('--no-clobber', false, { description: 'Do not overwrite existing files; save as name(1).ext instead' });
  noTargetDirectory = Option.Boolean('-T,--no-target-directory', false, { description: 'Treat LOCAL as the new name, even if it is a directory' });
  removeSource = Option.Boolean('--remove-source', false, { description: 'Remove files from the cluster after verifying their local copies' });
  at = Option.String('--at', atHelp);

  readonly #fresh = new CreatedNames();
  #past: Promise<RemoteFiles> | undefined;

  protected override remote(): Promise<RemoteFiles> {
    if (this.at === undefined) return super.remote();
    this.#past ??= filesAsOf(super.remote(), this.at, { session: this.session, signal: this.signal });
    return this.#past;
  }

  async execute(): Promise<number> {
    const transfers = this.transfersAtOnce;
    if (this.removeSource && this.at !== undefined) throw new UsageProblem('--remove-source and --at cannot be used together: history is read-only');
    const given = this.operands.length === 1 ? this.operands : this.operands.slice(0, -1);
    const sources = await this.remoteOperands(given);
    if (sources.length === 0) return this.statusFor(given.length);
    if (this.noTargetDirectory && sources.length > 1) throw new UsageProblem('-T cannot be used with more than one source');
    const target = await this.#target(sources.length);
    if (this.removeSource && target.kind === 'stdout') throw new UsageProblem('--remove-source cannot be used when writing to standard output');
    const left = new LeftPartials();
    await this.transferring('get', target.kind === 'stdout' && this.run.stdout.isTerminal ? 'hidden' : 'shown', async (remote) => {
      await this.each(sources, 'cannot download', (source) => this.#one(remote, { source, target, transfers, left }));
    });
    return this.statusFor(given.length);
  }

  protected override failWith(what: string, path: string, error: unknown): Promise<void> {
    return super.failWith(what, path, withPlaceHere(error));
  }

  async #target(sources: number): Promise<LocalTarget> {
    if (this.operands.length === 1) return { kind: 'into', directory: this.session.localCwd, existing: 'number' };
    const typed = withSlashes(this.literal(this.operands.at(-1) ?? ''));
    if (typed === '-') return { kind: 'stdout' };
    const path = this.localPath(typed);
    const there = await findLocal(path, 'final-symlink');
    const parent = parentOf(path);
    if (there === undefined && (await findLocal(parent, 'final-symlink')) === undefined) {
      throw new OffshoreError('not-found', { path: parent, hint: `Create it first: mkdir -p ${shellWord(parent)}` }, { message: `Local directory ${quoteName(parent)} does not exist` });
    }
    const existing = this.noClobber ? 'number' : 'replace';
    if (there?.kind === 'directory' && !this.noTargetDirectory) return { kind: 'into', directory: path.replace(/\/+$/, '') || '/', existing };
    if (sources > 1 || typed.endsWith('/')) {
      throw new OffshoreError(there === undefined ? 'not-found' : 'not-a-directory', {}, { message: `target ${quoteName(typed)} is not a directory` });
    }
    return { kind: 'at', path, typed };
  }

  get #compare(): Comparison {
    return this.checksum ? 'content' : this.continue ? 'time' : 'nothing';
  }

  async #one(remote: RemoteFiles, job: GetJob): Promise<void> {
    const { target, left } = job;
    const path = await findNamed(remote, { typed: job.source.typed, cwd: this.session.cwd }, this.signal);
    const node = await remote.stat(path, 'final-symlink', this.signal);
    if (this.removeSource && (await remote.stat(path, 'never', this.signal)).kind === 'symlink') throw namedLink();
    if (node.kind === 'directory') {
      if (!this.recursive) throw new OffshoreError('is-a-directory', {}, { message: 'Is a directory. Use -r to copy it recursively' });
      if (target.kind === 'stdout') throw new OffshoreError('is-a-directory', {}, { message: 'A directory cannot be written to standard output' });
      // What is in `a/.` comes into the target itself, as with cp.
      if (this.operands.length > 1 && endsInDots(job.source.typed)) return void await this.#tree(remote, { ...job, path, to: target.kind === 'into' ? target.directory : target.path, topLink: 'follow' });
      const into = this.#place(target, baseName(path) || 'offshore');
      if (target.kind === 'into') await mustNotBeAlias(into);
      // Only a name that was typed can have been free before.
      const where = target.kind === 'into' && this.operands.length > 1 ? { directory: target.directory, into } : { at: into };
      return this.placedTree(path, where, (to) => this.#tree(remote, { ...job, path, to, topLink: 'stay' }));
    }
    if (target.kind === 'stdout') return this.dryRun ? this.tellMoved('download', path, '-') : this.#toStdout(remote, path);
    const existing = this.noClobber || (target.kind === 'into' && target.existing === 'number') ? 'number' : 'replace';
    const place = this.#place(target, baseName(path));
    if (target.kind === 'into' && existing === 'replace') {
      this.#fresh.add(place, job.source.typed);
      await mustNotBeAlias(place);
    }
    const to = await this.#file(remote, { path, node, to: place, left, existing });
    if (this.removeSource) await this.#removeSource(remote, { from: path, to });
  }

  /** Where the file is now. */
  async #file(remote: RemoteFiles, file: { readonly path: string; readonly node: NodeInfo; readonly to: string; readonly existing: Existing; readonly left: LeftPartials }): Promise<string> {
    const { path, node, to, existing, left } = file;
    if (await this.#isHere(remote, file)) return to;
    if (this.dryRun) {
      await this.tellMoved('download', path, to);
      return to;
    }
    this.view.expect({ bytes: node.bytes, files: 1 });
    const fetched = await fetchFile({ path, node, to, existing }, { ...this.#fetchDeps(remote, left), onProgress: this.view.update });
    this.view.finish(path, { done: fetched.node.bytes, shared: fetched.bytesShared });
    await this.#label(fetched.to, node);
    if (this.json || this.verbose > 0) await this.tellMoved('download', path, fetched.to, { type: 'download', path, to: fetched.to, bytes: fetched.node.bytes, contentId: fetched.node.contentId });
    else await this.note(receipt(fetched, { path, to, shown: this.#shown(fetched.to) }));
    return fetched.to;
  }

  /** As people would type it. */
  #shown(path: string): string {
    const here = joinPath(this.session.localCwd, '');
    return path.startsWith(here) ? path.slice(here.length) : path;
  }

  async #label(to: string, node: NodeInfo): Promise<void> {
    const extended = usersAttributes(node.extended);
    if (extended === undefined) return;
    const maker = new LocalMaker({ top: to, topLink: 'refuse' }, { rng: this.session.deps.rng, labels: this.labels });
    await maker.label([{ below: '', node, labels: maker.lacking({ below: '', node: { ...node, extended } }) }], async (_, reason) => this.unlabelled(to, reason));
  }

  #place(target: Exclude<LocalTarget, { kind: 'stdout' }>, name: string): string {
    return target.kind === 'at' ? target.path : joinPath(target.directory, toDiskName(name, localRules));
  }

  /** Nothing is to be done: the file is here already, or may not be replaced. */
  async #isHere(remote: RemoteFiles, { path, node, to, existing }: { readonly path: string; readonly node: NodeInfo; readonly to: string; readonly existing: Existing }): Promise<boolean> {
    const compare = this.#compare;
    if (compare === 'nothing' && !(this.looks && existing === 'replace')) return false;
    const sides = { source: new RemoteSide(path, remote), target: new LocalSide(to, { files: remote, onBadName: async () => undefined }) };
    const target = await sides.target.top();
    if (target === undefined) return false;
    if (target.kind !== 'file' || !await isSameFile({ below: '', source: node, target }, sides, { compare, signal: this.signal })) return existing === 'replace' && !await this.mayReplace(to);
    if (this.json) await this.jsonLine({ type: 'unchanged', path, to, bytes: target.bytes, contentId: node.contentId });
    else await this.note(`${escapeControls(to)}: already up to date`);
    return true;
  }

  async #toStdout(remote: RemoteFiles, path: string): Promise<void> {
    const file = await remote.open(path, this.signal);
    this.view.expect({ bytes: file.node.bytes, files: 1 });
    for await (const bytes of file.read({ start: 0, end: file.node.bytes }, { signal: this.signal, onProgress: this.view.update })) await this.print(bytes);
  }

  async #tree(remote: RemoteFiles, tree: GetJob & { readonly path: string; readonly to: string; readonly topLink: TopLink }): Promise<TreeTally> {
    const { path, to, topLink, transfers, left } = tree;
    const compare = this.#compare;
    const source = new RemoteSide(path, remote);
    const { labels } = this;
    const target = new LocalSide(to, { files: remote, labels, topLink, onBadName: async () => undefined });
    const maker = new LocalMaker({ top: to, topLink: topLink === 'stay' ? 'refuse' : 'follow' }, { rng: this.session.deps.rng, labels });
    try {
      const existing = this.noClobber ? 'number' : 'replace';
      const carrier = new DownloadCarrier({ transfers, existing }, { ...this.#fetchDeps(remote, left), from: source, maker, view: this.view });
      const tally = await this.tree({ verb: 'download', source, target, maker, carrier, compare, existing });
      if (this.removeSource && tally.failed === 0) await this.#removeSource(remote, { from: path, to });
      return tally;
    } finally {
      await maker.close();
    }
  }

  async #removeSource(remote: RemoteFiles, { from, to }: { readonly from: string; readonly to: string }): Promise<void> {
    const { signal } = this;
    const target = new LocalSide(to, { files: remote, onBadName: async () => undefined });
    const remover = new RemoteMaker({ top: from, parents: 'must-exist', signal, operationId: this.run.operationId }, { files: remote });
    if (!this.dryRun) await syncLocal(parentOf(target.pathOf('')));
    await this.removeMoved({ source: new RemoteSide(from, remote), target, remover, atOnce: limits.entryCommandsMax, settle: (below) => syncLocal(target.pathOf(below)) });
  }

  #fetchDeps(files: RemoteFiles, left: LeftPartials): Omit<FetchDeps, 'onProgress' | 'left'> & { readonly left: LeftPartials } {
    return {
      files, left, rng: this.session.deps.rng, signal: this.signal,
      onKept: (path, bytes) => this.note(`${escapeControls(path)}: ${size(bytes)} saved so far. Run the command again to resume`),
    };
  }
}

/** `dog.jpg: 40K, from /photos/dog.jpg`. */
function receipt({ to, node, how }: Fetched, asked: { readonly path: string; readonly to: string; readonly shown: string }): string {
  const name = escapeControls(asked.shown);
  if (how === 'kept') return `${name}: already exists with the same content`;
  const why = to === asked.to ? '' : ` (${escapeControls(baseName(asked.to))} already exists and is different)`;
  return `${name}: ${size(node.bytes)}, from ${escapeControls(asked.path)}${why}`;
}
