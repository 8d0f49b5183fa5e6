// What put, get and sync have in common: options, progress, one line for each thing that moved, and a summary that adds up.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { baseName } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { globMark } from '../../framework/command-run.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { counted, escapeControls, parseSize } from '../../core/format.ts';
import { ownPath } from '../../core/own-folders.ts';
import { PathFilter } from '../../core/path-filter.ts';
import { isWithin, parentOf } from '../../core/remote-path.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { size } from '../../reports/health-text.ts';
import { isSharedFailure } from '../../shared-failures.ts';
import { BegunTrees } from '../../transfer/begun-trees.ts';
import type { Carrier, Maker } from '../../transfer/carrier.ts';
import { isPartialName } from '../../transfer/partial-file.ts';
import { LocalXattrs } from '../../transfer/local-xattrs.ts';
import { removeMoved, type MovedTree } from '../../transfer/remove-moved.ts';
import { isS3History } from '../../transfer/s3/s3-xattrs.ts';
import type { Comparison } from '../../transfer/same-file.ts';
import { ReplacedNewer } from '../../transfer/summary/replaced-newer.ts';
import type { Trees } from '../../transfer/tree-pairs.ts';
import { TreeTransfer, type TreeOptions, type TreeReport, type TreeTally } from '../../transfer/tree-transfer.ts';
import { ProgressView, progressMode } from '../../ui/progress.ts';

export type Verb = 'upload' | 'download' | 'copy';

/** One tree that is to be made like another. */
export interface TreeJob extends Trees {
  readonly verb: Verb;
  readonly maker: Maker & { pathOf(below: string): string };
  readonly carrier: Carrier;
  readonly compare: Comparison;
  readonly newer?: TreeOptions['newer'];
  readonly existing?: TreeOptions['existing'];
}

export abstract class TransferCommand extends ShellCommand {
  include = Option.Array('--include', [], { description: 'In directories, transfer only files whose name or path matches' });
  exclude = Option.Array('--exclude', [], { description: 'In directories, skip files whose name or path matches' });
  delete = Option.Boolean('--delete', false, { description: 'Remove files from the target directory that are not in the source' });
  checksum = Option.Boolean('--checksum', false, { description: 'Skip files with identical content' });
  interactive = Option.Boolean('-i,--interactive', false, { description: 'Prompt before overwriting or removing' });
  force = Option.Boolean('-f,--force', false, { description: 'Never prompt' });
  ignoreExisting = Option.Boolean('--ignore-existing', false, { description: 'Skip files that already exist in the target' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  transfers = Option.String('--transfers', { description: 'Transfer N files in parallel (default: 4)' });
  override retries = Option.String('--retries', { description: 'In directories, retry files up to N times while the cluster is unavailable (default: 5)' });
  bwlimit = Option.String('--bwlimit', { description: 'Limit bandwidth to SIZE bytes per second, such as 10M' });
  progress = Option.String('--progress', { description: 'Progress format: bars, plain, json or none' });

  #view: ProgressView | undefined;
  #labels: LocalXattrs | undefined;
  /** Files that are there without their extended attributes, and why the first of them is. */
  #unlabelled: { files: number; readonly path: string; readonly reason: string } | undefined;

  /** Reads the common options, then works with progress on the screen. */
  protected async transferring(label: string, progress: 'shown' | 'hidden', work: (remote: RemoteFiles) => Promise<void>): Promise<void> {
    const bytesPerSecond = this.bwlimit === undefined ? undefined : parseSize(this.bwlimit);
    if (this.bwlimit !== undefined && (bytesPerSecond ?? 0) < 1) throw new UsageProblem('--bwlimit must be a rate in bytes per second, such as 10M');
    await this.warnOfMissingUnit(this.bwlimit);
    const mode = progressMode({ option: this.progress, quiet: this.quiet, verbose: this.verbose, isTerminal: this.run.stderr.isTerminal });
    if (mode === undefined) throw new UsageProblem('--progress must be bars, plain, json or none');
    const remote = await this.remote();
    const free = bytesPerSecond === undefined ? undefined : remote.limitBandwidth(bytesPerSecond);
    // Bars would be drawn over a question.
    const isHidden = progress === 'hidden' || (this.asks && mode === 'bars');
    this.#view = new ProgressView({ label, expected: {}, mode: isHidden ? 'none' : mode }, { sink: this.run.stderr, clock: this.session.deps.clock });
    try {
      await work(remote);
    } finally {
      free?.();
      await this.#view.close();
      await this.#tellUnlabelled();
    }
  }

  /** Extended attributes of files here, while something is being transferred. */
  protected get labels(): LocalXattrs {
    this.#labels ??= new LocalXattrs(this.session.deps, (path, reason) => this.unlabelled(path, reason));
    return this.#labels;
  }

  protected unlabelled(path: string, reason: string): void {
    this.#unlabelled ??= { files: 0, path, reason };
    this.#unlabelled.files += 1;
  }

  /** The files are there: that is no failure, as with cp -a. */
  async #tellUnlabelled(): Promise<void> {
    if (this.#unlabelled === undefined) return;
    const { files, path, reason } = this.#unlabelled;
    this.#unlabelled = undefined;
    await this.note(`could not preserve extended attributes of ${counted(files, 'file or directory', 'files or directories')} (first: ${quoteName(path)}): ${reason}`);
  }

  protected get view(): ProgressView {
    if (this.#view === undefined) throw new UsageProblem('nothing is being transferred');
    return this.#view;
  }

  protected get transfersAtOnce(): number {
    const text = this.transfers ?? String(limits.transfersDefault);
    if (!/^[1-9]\d?$/.test(text)) throw new UsageProblem('--transfers must be an integer from 1 to 99');
    return Number(text);
  }

  get #retries(): number {
    const text = this.retries ?? String(limits.retriesDefault);
    if (!/^\d{1,2}$/.test(text)) throw new UsageProblem('--retries must be an integer from 0 to 99');
    return Number(text);
  }

  protected get asks(): boolean {
    return this.interactive && !this.force && !this.dryRun;
  }

  /** Whether it matters what is at the target. */
  protected get looks(): boolean {
    return this.asks || this.ignoreExisting;
  }

  protected override async beforeMessage(): Promise<void> {
    await this.#view?.clear();
  }

  protected async mayReplace(path: string): Promise<boolean> {
    return !this.ignoreExisting && (!this.asks || this.confirm(`replace ${quoteName(path)}?`));
  }

  /** After everything arrived: what the target verifiably has goes from the source. */
  protected async removeMoved(moved: MovedTree): Promise<void> {
    if (this.dryRun) return;
    await removeMoved(moved, {
      filter: this.#filter, signal: this.signal, failed: (path, error) => this.failWith(`cannot remove ${quoteName(path)}`, path, error),
      stayed: async (path) => {
        // Somebody wanted the target to stay as it is.
        if (!this.looks) await this.fail(`${quoteName(path)} was not removed: it changed while being copied`, { path, code: 'changed' });
      },
    });
  }

  get #filter(): PathFilter {
    return new PathFilter({ include: this.include.map(toPattern), exclude: this.exclude.map(toPattern) });
  }

  /** `'a' -> 'b'` under -v, and always for what would be done. */
  protected async tellMoved(verb: Verb, from: string, to: string, record?: object): Promise<void> {
    if (this.json) await this.jsonLine(record ?? { type: verb, ...(verb === 'download' ? { path: from, to } : { from, path: to }), dryRun: true });
    else if (this.verbose > 0 || record === undefined) await this.line(`${quoteName(from)} -> ${quoteName(to)}`);
  }

  /** Where state of transfers is kept between commands. */
  protected get transfersFolder(): string | undefined {
    const { lookup } = this.session;
    return ownPath({ XDG_STATE_HOME: lookup('XDG_STATE_HOME'), HOME: lookup('HOME') }, 'state', 'transfers');
  }

  /**
   * Brings a tree to `place.at`, a name that is free, or into a directory under its own name, unless an earlier try of this
   * command was bringing it to that directory's name when it was free.
   */
  protected async placedTree(from: string, place: { readonly at: string } | { readonly directory: string; readonly into: string }, work: (to: string) => Promise<TreeTally>): Promise<void> {
    const begun = new BegunTrees({ folder: this.transfersFolder, sha256: this.session.deps.sha256 });
    const tree = { from, to: 'at' in place ? place.at : place.directory };
    if ('into' in place && !await begun.has(tree)) return void await work(place.into);
    if (!this.dryRun) await begun.begin(tree);
    const { failed } = await work(tree.to);
    if (failed === 0 && !this.dryRun) await begun.end(tree);
  }

  protected async tree(job: TreeJob): Promise<TreeTally> {
    const { signal } = this;
    const { clock, rng } = this.session.deps;
    const { verb } = job;
    // As for rm: nobody means everything.
    if (this.delete && job.maker.pathOf('') === '/') throw new UsageProblem('--delete is not allowed for /: it could remove everything. Specify a subdirectory');
    const newer = new ReplacedNewer();
    const report: TreeReport = {
      failed: (path, error) => this.failOneOfMany({ verb, what: `cannot ${verb} ${quoteName(path)}`, path }, verb === 'download' ? withPlaceHere(error) : error),
      stopsAll: (error) => this.#stopsAll(job, error),
      moved: (from, to, record) => this.tellMoved(verb, from, to, record),
      replacedNewer: (path) => newer.add(path),
      removed: async (path) => {
        if (this.json) await this.jsonLine({ type: 'remove', path, dryRun: this.dryRun });
        else if (this.verbose > 0 || this.dryRun) await this.line(`removed ${quoteName(path)}`);
      },
      unlabelled: (path, reason) => this.unlabelled(path, reason),
      mayReplace: (path) => this.mayReplace(path),
      mayRemove: async (path) => (verb === 'download' || !isS3History(path)) && (!this.asks || this.confirm(`remove ${quoteName(path)}?`)),
      expect: (more) => this.view.expect(more),
    };
    const options: TreeOptions = {
      compare: job.compare, newer: job.newer ?? 'replace', existing: job.existing ?? 'replace', surplus: this.delete ? 'remove' : 'keep', mode: this.dryRun ? 'say' : 'do', retries: this.#retries, signal,
      filter: this.#filter,
    };
    const transfer = new TreeTransfer(options, { ...job, report, clock, rng });
    this.beginMany();
    try {
      await transfer.run();
    } catch (error) {
      if (signal.aborted) await this.note(`interrupted after ${counted(transfer.tally.files, 'file', 'files')}. Run the command again to resume (for put and get, add -c)`);
      throw error;
    } finally {
      await this.tellShared();
    }
    await this.#summarise(job, transfer.tally, newer);
    return transfer.tally;
  }

  async #stopsAll({ maker }: TreeJob, error: unknown): Promise<boolean> {
    if (!isOffshoreError(error) || !isSharedFailure(error)) return false;
    // The disk here.
    if (error.details['errno'] !== undefined) return true;
    const { tree } = error.details;
    if (error.code === 'quota-exceeded') return typeof tree === 'string' && isWithin(tree, maker.pathOf(''));
    const why = error.row.exit === exitStatus.noSpace ? 'no-space' : 'unavailable';
    return this.session.trouble.blocksAllFiles(why, this.signal);
  }

  async #summarise({ source, maker }: TreeJob, tally: TreeTally, newer: ReplacedNewer): Promise<void> {
    const [from, to] = [source.pathOf(''), maker.pathOf('')];
    if (this.json) return this.jsonLine({ type: 'tree', from, path: to, ...tally, ...newer.fields, dryRun: this.dryRun });
    const parts = [
      `${counted(tally.files, 'file', 'files')} and ${counted(tally.directories, 'directory', 'directories')}`, size(tally.bytes),
      ...(tally.shared > 0 ? [`${size(tally.shared)} shared`] : []),
      ...(tally.unchanged > 0 ? [`${tally.unchanged} unchanged`] : []),
      ...(newer.count > 0 ? [`${newer.count} newer replaced`] : []),
      ...(tally.removed > 0 ? [`${tally.removed} removed`] : []),
      ...(tally.failed > 0 ? [`${tally.failed} failed${this.delete ? ', so nothing was removed' : ''}`] : []),
    ];
    await this.note(`${escapeControls(to)}: ${parts.join(', ')}${this.dryRun ? ' (dry run)' : ''}`);
    if (newer.count > 0) await this.note(`${this.dryRun ? 'Would replace' : 'Replaced'} files newer than the source (sync --update skips them): ${newer.names}`);
  }
}

/** A link that is named is followed, and then it is not clear what is to go. */
export function namedLink(): OffshoreError {
  return new OffshoreError('not-a-file', {}, { message: 'Is a symbolic link: specify its target instead' });
}

/** A download names the file in the cluster: where the trouble is on this machine, its place is told too. */
export function withPlaceHere(error: unknown): unknown {
  if (!isOffshoreError(error)) return error;
  const { errno, ...details } = error.details;
  const { path } = details;
  if (typeof errno !== 'string' || typeof path !== 'string' || path.startsWith('/proc/')) return error;
  const place = isPartialName(baseName(path)) ? parentOf(path) : path;
  return new OffshoreError(error.code, details, { message: `${error.message} (${quoteName(place)} on this machine)`, cause: error });
}

/** A pattern it is, however it was quoted. */
function toPattern(text: string): string {
  return text.startsWith(globMark) ? text.slice(globMark.length) : text;
}
