// Makes one tree like another: looks at both, decides what is to be done, and has it done while it looks further. Directories come before what is in
// them and get their times at the end; what the source does not have is removed last, and only when everything else worked.

import { mustNotBeAborted } from '../../async/abort.ts';
import { backoffMs } from '../../async/backoff.ts';
import { readAhead } from '../../async/read-ahead.ts';
import { sleep } from '../../async/sleep.ts';
import { unreachable } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { PathFilter } from '../core/path-filter.ts';
import { isWithin, parentOf } from '../core/remote-path.ts';
import { exitStatus, quoteName } from '../failure.ts';
import type { Carried, Carrier, Labelled, Linked, Maker, Planned } from './carrier.ts';
import { CommonCause } from './common-cause.ts';
import { HardLinks, isSameInode } from './hard-links.ts';
import type { Existing } from './place-local.ts';
import { isSameFile, type Comparison } from './same-file.ts';
import { pairTrees, type Pair, type PairOptions, type Trees } from './tree-pairs.ts';

export interface TreeOptions {
  readonly compare: Comparison;
  /** A file at the target that is newer than the source's. */
  readonly newer: 'replace' | 'keep';
  /** What comes where another file has the name: it takes the place, or another name. */
  readonly existing: Existing;
  /** What only the target has, and what is there in place of something else. */
  readonly surplus: 'keep' | 'remove';
  readonly mode: 'do' | 'say';
  /** How often files are tried again that the cluster could not take or give for now. */
  readonly retries: number;
  readonly filter: PathFilter;
  readonly signal: AbortSignal;
}

/** How a command hears of it. Paths are those that people named the trees by. */
export interface TreeReport {
  failed(path: string, error: unknown): Promise<void>;
  /** Done; with `say` it would be, and there is no record of it. */
  moved(from: string, to: string, record?: object): Promise<void>;
  replacedNewer?(path: string): void;
  removed(path: string): Promise<void>;
  /** Whether every other file would fail of this too. */
  stopsAll(error: unknown): Promise<boolean>;
  /** A file that is there, without its extended attributes. */
  unlabelled(path: string, reason: string): void;
  /** Whether a file that is there may be replaced. */
  mayReplace(path: string): Promise<boolean>;
  mayRemove(path: string): Promise<boolean>;
  /** How much is known to be on its way, so far. */
  expect(more: { readonly files: number; readonly bytes: number }): void;
}

/** Every file of the source is counted once: in `files`, `unchanged` or `failed`. */
export interface TreeTally {
  files: number;
  /** Of `files`. */
  bytes: number;
  /** Of these, bytes that did not travel because they were there. */
  shared: number;
  directories: number;
  unchanged: number;
  removed: number;
  failed: number;
}

export interface TreeTransferDeps extends Trees {
  readonly maker: Maker & { pathOf(below: string): string };
  readonly carrier: Carrier;
  readonly report: TreeReport;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** Before files are tried again. */
const rest = { baseMs: 500, capMs: 15 * second };

export class TreeTransfer {
  readonly tally: TreeTally = { files: 0, bytes: 0, shared: 0, directories: 0, unchanged: 0, removed: 0, failed: 0 };
  readonly #options: TreeOptions;
  readonly #deps: TreeTransferDeps;
  /** What gets its attributes at the end. */
  readonly #undressed: Planned[] = [];
  /** Directories at the target whose time changed because something in them did. */
  readonly #stirred = new Set<string>();
  /** Directories that could not be made: nothing below them is tried. */
  readonly #unmade: string[] = [];
  readonly #hardLinks = new HardLinks();
  /** Names that files get once they are there. */
  #names: Linked[] = [];
  /** What gets extended attributes next. */
  #labelled: Labelled[] = [];
  /** Files to be tried again, and how many rounds of that there were. */
  #again: Planned[] = [];
  #rounds = 0;
  readonly #common: CommonCause;

  constructor(options: TreeOptions, deps: TreeTransferDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#common = new CommonCause((error) => deps.report.stopsAll(error));
  }

  async run(): Promise<void> {
    const { signal, surplus, mode } = this.#options;
    await this.#carry(readAhead(this.#plan(), limits.transferBacklogMax, signal));
    while (this.#again.length > 0) await this.#nextRound();
    mustNotBeAborted(signal);
    await this.#giveNames();
    if (surplus === 'remove' && this.tally.failed === 0) await this.#removeSurplus();
    if (mode === 'say') return;
    // Children before parents: a directory's own mode may forbid to change what is in it.
    const late = this.#undressed.filter((each) => this.#stirred.has(each.below) || !this.#deps.maker.isDressed(each)).reverse();
    for (const each of this.#undressed) await this.#label(each, this.#deps.maker.lacking(each));
    await this.#flushLabels();
    await this.#deps.maker.dress(late, this.#onFailure);
  }

  /** Other names of files that are there by now. What cannot be a name of one, on a disk without hard links, is a file of its own. */
  async #giveNames(): Promise<void> {
    const { maker, source, report } = this.#deps;
    const alone: Planned[] = [];
    for (let names = this.#names.splice(0, limits.entryCommandsMax); names.length > 0; names = this.#names.splice(0, limits.entryCommandsMax)) {
      const refused = new Set<string>();
      const wanted = names.filter(({ below }) => !this.#isUnmade(below));
      await this.#clearWay(wanted);
      const usable = wanted.filter(({ twin }) => this.#hardLinks.wasTransferred(twin));
      await maker.link(usable, async ({ below }) => void refused.add(below));
      for (const each of wanted) {
        if (refused.has(each.below) || !this.#hardLinks.wasTransferred(each.twin)) {
          alone.push(each);
          continue;
        }
        const { below, node, twin } = each;
        this.#stir(below);
        const to = maker.pathOf(below);
        if (node.kind === 'file') this.#count({ bytes: node.bytes, bytesShared: node.bytes });
        await report.moved(source.pathOf(below), to, { type: 'link', path: to, target: maker.pathOf(twin) });
      }
    }
    await maker.make(alone.filter(({ node }) => node.kind === 'symlink'), this.#onFailure);
    const files = alone.filter(({ node }) => node.kind === 'file');
    if (files.length === 0) return;
    await this.#carry(files);
    while (this.#again.length > 0) await this.#nextRound();
  }

  #carry(files: AsyncIterable<Planned> | readonly Planned[]): Promise<void> {
    const { retries, signal } = this.#options;
    const promising = this.#common.filterViable(files, {
      failed: (file, error) => this.#hear({ kind: 'failed', file, error }),
      waitsMax: () => (this.#again.length < limits.transferBacklogMax ? 0 : retries), clock: this.#deps.clock, signal,
    });
    return this.#deps.carrier.carry(promising, (carried) => this.#hear(carried));
  }

  async #label(planned: Planned, labels: Labelled['labels']): Promise<void> {
    if (labels.length === 0) return;
    this.#labelled.push({ ...planned, labels });
    if (this.#labelled.length >= limits.entryCommandsMax) await this.#flushLabels();
  }

  async #flushLabels(): Promise<void> {
    const { maker, report } = this.#deps;
    await maker.label(this.#labelled.splice(0), async ({ below }, reason) => report.unlabelled(maker.pathOf(below), reason));
  }

  #count({ bytes, bytesShared }: Pick<Carried & { kind: 'done' }, 'bytes' | 'bytesShared'>): void {
    this.tally.files += 1;
    this.tally.bytes += bytes;
    this.tally.shared += bytesShared;
  }

  #noteIfNewer({ below, node, target }: Planned): void {
    const isNewer = target?.kind === 'file' && target.mtimeMs > node.mtimeMs && this.#options.existing === 'replace';
    if (isNewer) this.#deps.report.replacedNewer?.(this.#deps.maker.pathOf(below));
  }

  /** Rounds go on while each gets something through; after one that did not there is a last one, a long rest later. */
  async #nextRound(): Promise<void> {
    const { clock, rng } = this.#deps;
    const files = this.#again;
    this.#again = [];
    await sleep(backoffMs(rest, this.#rounds, rng), clock, this.#options.signal);
    const before = this.tally.files;
    this.#rounds += 1;
    this.#common.reset();
    await this.#carry(files);
    if (this.tally.files > before) return;
    this.#rounds = this.#options.retries;
  }

  /** The files to be carried, each after its directory was made. */
  async *#plan(): AsyncGenerator<Planned, void, undefined> {
    let made: Planned[] = [];
    let files: Planned[] = [];
    for await (const { below, source, target } of this.#pairs((path, error) => this.#fail(path, error))) {
      if (source === undefined || this.#isUnmade(below)) continue;
      const planned: Planned = { below, node: source, ...(target === undefined ? {} : { target }) };
      switch (source.kind) {
        case 'file': if (await this.#isWanted(planned)) files.push(planned); break;
        case 'directory': made.push(planned); break;
        case 'symlink': if (await this.#isWanted(planned)) made.push(planned); break;
        case 'other': await this.#onFailure(planned, new OffshoreError('not-a-file', {})); break;
        default: unreachable(source.kind);
      }
      // The top is made alone: without it there is one failure, not one for each file.
      if (below !== '' && made.length < limits.entryCommandsMax && files.length < limits.treeGroupFilesMax) continue;
      yield* await this.#release(made, files);
      made = [];
      files = [];
    }
    yield* await this.#release(made, files);
  }

  #pairs(onError: PairOptions['onError']): AsyncGenerator<Pair, void, undefined> {
    const { filter, signal } = this.#options;
    return pairTrees(this.#deps, { filter, signal, onError });
  }

  async #isWanted(planned: Planned): Promise<boolean> {
    const { node, target } = planned;
    const { maker, report } = this.#deps;
    const first = this.#hardLinks.firstOf(node);
    const verdict = await this.#compare(planned);
    const isNamed = first === undefined || (first.how === 'same' && isSameInode(first.planned.target, target));
    if (verdict === 'same' && isNamed) {
      if (first === undefined) this.#hardLinks.recordFirst(planned, 'same');
      if (first === undefined && (!maker.isDressed(planned) || maker.lacking(planned).length > 0)) this.#undressed.push(planned);
    } else if (verdict !== 'newer' && (target === undefined || target.kind === 'directory' || await report.mayReplace(maker.pathOf(planned.below)))) {
      const isKept = this.#options.existing === 'number' && target !== undefined;
      if (isKept && node.kind === 'symlink') return false;
      if (first === undefined) this.#hardLinks.recordFirst(planned, 'transferred');
      if (first === undefined || isKept || this.#options.mode === 'say') return true;
      this.#names.push({ ...planned, twin: first.planned.below });
      return false;
    }
    if (node.kind === 'file') this.tally.unchanged += 1;
    return false;
  }

  async #compare({ below, node, target }: Planned): Promise<'same' | 'newer' | 'other'> {
    if (target === undefined || target.kind !== node.kind) return 'other';
    if (node.kind === 'symlink') return node.target === target.target ? 'same' : 'other';
    if (this.#options.newer === 'keep' && target.mtimeMs > node.mtimeMs) return 'newer';
    return await isSameFile({ below, source: node, target }, this.#deps, this.#options) ? 'same' : 'other';
  }

  #isUnmade(below: string): boolean {
    return this.#unmade.some((top) => top === '' || isWithin(top, below));
  }

  /** Makes directories and links; answers the files that have a place now. */
  async #release(made: readonly Planned[], files: readonly Planned[]): Promise<readonly Planned[]> {
    const { maker, report } = this.#deps;
    if (this.#options.mode === 'say') {
      for (const each of made) if (each.node.kind === 'directory') this.tally.directories += 1;
      for (const each of [...made, ...files]) if (each.node.kind !== 'directory' || each.target?.kind !== 'directory') await this.#say(each);
      return [];
    }
    const cleared = await this.#clearWay([...made, ...files]);
    const lost = new Set<string>();
    const refuse = async (planned: Pick<Planned, 'below' | 'node'>, error: unknown): Promise<void> => {
      // Below a directory that could not be made everything fails, which is said once.
      if (this.#isUnmade(planned.below)) return;
      lost.add(planned.below);
      this.#hardLinks.recordFailure(planned);
      if (planned.node.kind === 'directory') this.#unmade.push(planned.below);
      await this.#onFailure(planned, error);
    };
    const open: Planned[] = [];
    for (const each of made) {
      const { below, node, target } = each;
      if (node.kind !== 'directory' || target === undefined || target.kind === 'directory' || cleared.has(below)) {
        if (!this.#isUnmade(below)) open.push(each);
        continue;
      }
      const message = `${quoteName(maker.pathOf(below))} is a symbolic link at the target, which is not followed`;
      await refuse(each, new OffshoreError('not-a-directory', {}, target.kind === 'symlink' ? { message } : {}));
    }
    await maker.make(open.filter(({ node, target }) => node.kind !== 'directory' || target?.kind !== 'directory'), refuse);
    for (const each of open) {
      if (lost.has(each.below) || this.#isUnmade(each.below)) continue;
      if (each.node.kind === 'directory') {
        this.tally.directories += 1;
        this.#undressed.push(each);
      } else await this.#label(each, maker.lacking({ below: each.below, node: each.node }));
      if (each.target?.kind !== 'directory') this.#stir(each.below);
    }
    const placed = files.filter(({ below }) => !this.#isUnmade(below));
    report.expect({ files: placed.length, bytes: placed.reduce((sum, { node }) => sum + node.bytes, 0) });
    return placed;
  }

  async #say(planned: Planned): Promise<void> {
    const { source, maker, report } = this.#deps;
    const { below, node } = planned;
    this.#noteIfNewer(planned);
    if (node.kind === 'file') this.#count({ bytes: node.bytes, bytesShared: 0 });
    await report.moved(source.pathOf(below), maker.pathOf(below));
  }

  /** A directory in place of something else, or the other way round, goes only where surplus things go. */
  async #clearWay(planned: readonly Planned[]): Promise<ReadonlySet<string>> {
    if (this.#options.surplus === 'keep') return new Set();
    const { maker, report } = this.#deps;
    const inTheWay: Pick<Planned, 'below' | 'node'>[] = [];
    for (const { below, node, target } of planned) {
      if (target === undefined || (target.kind === 'directory') === (node.kind === 'directory')) continue;
      if (await report.mayRemove(maker.pathOf(below))) inTheWay.push({ below, node: target });
    }
    const cleared = new Set(inTheWay.map(({ below }) => below));
    await maker.remove(inTheWay, this.#surplusDirectories, async (each, error) => {
      cleared.delete(each.below);
      await this.#onFailure(each, error);
    });
    return cleared;
  }

  /** With a filter a directory may hold things that stay. */
  get #surplusDirectories(): 'whole' | 'if-empty' {
    return this.#options.filter.leavesOut === 'nothing' ? 'whole' : 'if-empty';
  }

  async #hear(carried: Carried): Promise<void> {
    const { source, report } = this.#deps;
    const { below } = carried.file;
    if (carried.kind === 'failed') {
      await this.#common.recordFailure(carried.error, carried.file.node.bytes);
      if (!mayPass(carried.error) || this.#rounds >= this.#options.retries || this.#again.length >= limits.transferBacklogMax) {
        this.#hardLinks.recordFailure(carried.file);
        return this.#onFailure(carried.file, carried.error);
      }
      this.#again.push(carried.file);
      return;
    }
    this.#count(carried);
    this.#noteIfNewer(carried.file);
    this.#stir(below);
    // The file is new there: what the old one had does not count.
    if (this.#deps.carrier.labels === 'left' || carried.labels === 'left') await this.#label(carried.file, this.#deps.maker.lacking({ below, node: carried.file.node }));
    await report.moved(source.pathOf(below), carried.to, carried.record);
  }

  async #removeSurplus(): Promise<void> {
    const { mode } = this.#options;
    const { maker, report } = this.#deps;
    const directories = this.#surplusDirectories;
    const remove = async (found: readonly Pick<Planned, 'below' | 'node'>[]): Promise<void> => {
      const surplus: Pick<Planned, 'below' | 'node'>[] = [];
      for (const each of found) if (await report.mayRemove(maker.pathOf(each.below))) surplus.push(each);
      const failed = new Set<string>();
      if (mode === 'do') {
        await maker.remove(surplus, directories, async (planned, error) => {
          failed.add(planned.below);
          await this.#onFailure(planned, error);
        });
      }
      for (const { below } of surplus) {
        if (failed.has(below)) continue;
        this.tally.removed += 1;
        this.#stir(below);
        await report.removed(maker.pathOf(below));
      }
    };
    let batch: Pick<Planned, 'below' | 'node'>[] = [];
    const later: Pick<Planned, 'below' | 'node'>[] = [];
    // A source that cannot be read whole does not tell what is surplus.
    const giveUp = async (_: string, error: unknown): Promise<never> => { throw error; };
    for await (const { below, source, target } of this.#pairs(giveUp)) {
      if (source !== undefined || target === undefined) continue;
      // It goes after what is in it, if that was all.
      if (target.kind === 'directory' && directories === 'if-empty') later.push({ below, node: target });
      else batch.push({ below, node: target });
      if (batch.length < limits.entryCommandsMax) continue;
      await remove(batch);
      batch = [];
    }
    await remove(batch);
    await remove(later.reverse());
  }

  #stir(below: string): void {
    if (below !== '') this.#stirred.add(below.includes('/') ? parentOf(below) : '');
  }

  readonly #onFailure = (planned: Pick<Planned, 'below'>, error: unknown): Promise<void> => this.#fail(this.#deps.source.pathOf(planned.below), error);

  async #fail(path: string, error: unknown): Promise<void> {
    this.tally.failed += 1;
    await this.#deps.report.failed(path, error);
  }
}

/** Files are published whole and may be sent twice: whatever was unavailable is worth another try, and so is a file that changed meanwhile. */
function mayPass(error: unknown): boolean {
  return isOffshoreError(error) && (error.row.exit === exitStatus.unavailable || error.code === 'changed');
}
