// The files of the cluster for a mount, most of them from its own memory: where the mount works alone, names, attributes and small files are answered and
// changed here, and the trackers are told soon afterwards. Everything else passes on as it is.

import type { Clock } from '../../base/clock.ts';
import { concatBytes, emptyBytes } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import type { ContentId, Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ContentStore, TreeLeases } from '../../client/held-tree.ts';
import type { DraftPublishOptions, DraftStart, Receipt, RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import type { WatchOptions } from '../../client/watch.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import type { WatchAnswer } from '../../protocol/watch-api.ts';
import type { KnownNode } from './core/known-tree.ts';
import { isWithin, parentOf, pathsOf } from './core/paths.ts';
import { Versions } from './core/versions.ts';
import { WholeStores } from './core/whole-stores.ts';
import type { HeldContent } from './core/write-nodes.ts';
import { type DraftHome, HeldDraft } from './held-draft.ts';
import { JournaledDraft } from './journal/journaled-draft.ts';
import { type LeasedTree, type ToldChange, toError } from './leased-tree.ts';
import { memoryFile, withInfo } from './memory-file.ts';
import type { MountDraft } from './mount-draft.ts';
import { OwnTrees } from './own-trees.ts';
import { RecentFiles } from './recent-files.ts';
import { SiblingReads } from './sibling-reads.ts';
import type { User } from '../../model/permission.ts';

/** What a mount needs of the cluster. */
export interface MountFiles extends Pick<RemoteFiles, 'run' | 'open' | 'watch' | 'status' | 'locks' | 'history'> {
  draft(path: string, start: DraftStart, signal: AbortSignal): Promise<MountDraft>;
  stat(path: string, follow: 'never', signal: AbortSignal): Promise<NodeInfo>;
  list(path: string, signal: AbortSignal): AsyncIterable<DirectoryEntry>;
}

export interface HeldFilesDeps {
  readonly remote: MountFiles & Pick<RemoteFiles, 'readMany'>;
  readonly leases: TreeLeases;
  readonly contents: ContentStore;
  readonly clock: Clock;
  readonly warn: (text: string) => void;
  /** Of the mount's key; absent for root, and in an open cluster. */
  readonly user?: User | undefined;
  /** Where a file is now, as programs see it. */
  readonly pathOf: (ino: Ino) => string | undefined;
  /** These nodes are now as this entry of the log made them. */
  readonly told: (changes: readonly ToldChange[], index: LogIndex) => void;
  /** The kernel has to ask for these again: changes did not happen. */
  readonly lost: (paths: readonly string[], inos: ReadonlySet<Ino>) => void;
}

/** Copies and losses are for commands that tell them. */
const noReach = { copies: 0, lossesSurvived: 0, bytesShared: 0 } as const;

export class HeldFiles implements MountFiles {
  readonly #deps: HeldFilesDeps;
  readonly #trees: OwnTrees;
  readonly #versions = new Versions();
  /** Entries of the log that are changes of this mount. */
  readonly #own = new Set<LogIndex>();
  /** Nodes of which changes were lost, until a program that relies on them was told. */
  readonly #lost = new Map<Ino, number>();
  readonly #wholeStores = new WholeStores();
  readonly #recent: RecentFiles;
  readonly #siblings: SiblingReads;
  readonly #home: DraftHome;
  readonly #forever = new AbortController().signal;
  #emptyContent: ContentId | undefined;

  constructor(deps: HeldFilesDeps) {
    this.#deps = deps;
    this.#recent = new RecentFiles(deps.clock);
    this.#siblings = new SiblingReads({ remote: deps.remote, recent: this.#recent });
    this.#trees = new OwnTrees({
      ...deps,
      versions: this.#versions,
      wholeStores: this.#wholeStores,
      told: (changes, index) => this.#told(changes, index),
      lost: (paths, inos) => this.#lose(paths, inos),
    });
    this.#home = {
      memory: { bytes: 0 },
      contentOf: (bytes) => deps.contents.idOf(bytes),
      publish: (path, content, options) => this.#publish(path, content, options),
      begin: (ino, over, lastPath) => this.#begin(ino, over, lastPath),
    };
  }

  get status(): MountFiles['status'] {
    return (signal) => this.#deps.remote.status(signal);
  }

  get locks(): MountFiles['locks'] {
    return this.#deps.remote.locks;
  }

  get history(): MountFiles['history'] {
    return this.#deps.remote.history;
  }

  async stat(path: string, follow: 'never', signal: AbortSignal): Promise<NodeInfo> {
    for (;;) {
      const tree = this.#trees.over(path);
      const node = tree === undefined ? 'elsewhere' : await tree.look(path, signal);
      if (node === 'over') continue;
      if (tree !== undefined && node !== 'elsewhere') return tree.show(node);
      await tree?.settle(signal);
      const info = await this.#deps.remote.stat(path, follow, signal).catch(async (error: unknown) => {
        if (isOffshoreError(error, 'not-found')) await this.#trees.noteMissing(path);
        throw error;
      });
      this.#versions.heard(info.version);
      return info;
    }
  }

  /** A shortcut of `stat`: false says nothing. */
  isKnownAbsent(path: string): boolean {
    return this.#trees.over(path)?.isKnownAbsent(path) === true;
  }

  /** A shortcut of `stat`: undefined says nothing. */
  maybeStatAtOnce(path: string): NodeInfo | undefined {
    const tree = this.#trees.over(path);
    const node = tree?.maybeKnown(path);
    return node === undefined ? undefined : tree?.show(node);
  }

  /** A shortcut of `open`. */
  maybeOpenAtOnce(path: string): RemoteFile | undefined {
    const node = this.#trees.over(path)?.maybeKnown(path);
    return node === undefined ? undefined : this.#maybeOpenHere(path, node);
  }

  /** A shortcut of `draft`, for a change of the bytes that the file has. */
  maybeDraftAtOnce(path: string, ino: Ino): MountDraft | undefined {
    const tree = this.#trees.over(path);
    const node = tree?.standing === 'held' ? tree.maybeKnown(path) : undefined;
    if (node?.ino !== ino) return undefined;
    const bytes = this.#maybeBytes(node);
    return bytes === undefined ? undefined : this.#maybeDraftHere(path, node, bytes);
  }

  async *list(path: string, signal: AbortSignal): AsyncGenerator<DirectoryEntry, void, undefined> {
    for (;;) {
      const tree = this.#trees.over(path);
      const entries = tree === undefined ? 'elsewhere' : await tree.entries(path, signal);
      if (entries === 'over') continue;
      if (entries !== 'elsewhere') return yield* entries;
      await tree?.settle(signal);
      for await (const { name, node } of this.#deps.remote.list(path, signal)) {
        this.#versions.heard(node.version);
        yield { name, node: this.#topOf(node.ino) ?? node };
      }
      return;
    }
  }

  async run(
    operations: readonly Operation[],
    options: { readonly signal: AbortSignal; readonly operationId?: string },
  ): Promise<readonly Outcome[]> {
    const paths = operations.flatMap(pathsOf);
    const tree = paths.length < operations.length ? undefined : await this.#trees.toChange(paths);
    if (tree === undefined) return this.#pass(operations, options);
    const outcomes: Outcome[] = [];
    for (const operation of operations) {
      const outcome = await tree.change(operation, options, await this.#contentIn(operation));
      if (outcome === 'over') return [...outcomes, ...(await this.run(operations.slice(outcomes.length), options))];
      if (outcome === 'elsewhere') outcomes.push(...(await this.#pass([operation], options)));
      else outcomes.push(outcome);
    }
    return outcomes;
  }

  async open(path: string, signal: AbortSignal): Promise<RemoteFile> {
    for (let hasReadAhead = false; ; ) {
      const tree = this.#trees.over(path);
      if (tree === undefined) return this.#deps.remote.open(path, signal);
      const node = await tree.look(path, signal);
      if (node === 'over') continue;
      const here = node === 'elsewhere' ? undefined : this.#maybeOpenHere(path, node);
      if (here !== undefined) return here;
      if (node !== 'elsewhere' && !hasReadAhead && path !== tree.path) {
        hasReadAhead = true;
        await this.#readSiblings(tree, path, signal);
        continue;
      }
      await (node === 'elsewhere' ? tree.settle(signal) : tree.settlePath(path, signal));
      const file = await this.#deps.remote.open(path, signal);
      if (node === 'elsewhere') return file;
      // It was changed while the trackers were asked.
      if (node.bytes !== undefined) continue;
      if (file.node.ino === node.ino && file.node.contentId === node.info.contentId) {
        this.#recent.keepOpened(path, file);
        return withInfo(file, node.info);
      }
      tree.doubt(path, 'node');
      return file;
    }
  }

  async draft(path: string, start: DraftStart, signal: AbortSignal): Promise<MountDraft> {
    for (;;) {
      const tree = await this.#trees.toChange([path]);
      const draft = tree === undefined ? 'elsewhere' : await this.#heldDraft(tree, path, start, signal);
      if (draft === 'over') continue;
      return draft === 'elsewhere' ? this.#clusterDraft(path, start, signal) : draft;
    }
  }

  /** What others changed. */
  async *watch(path: string, options: WatchOptions): AsyncGenerator<WatchAnswer, void, undefined> {
    for await (const { index, changes } of this.#deps.remote.watch(path, { ...options, whose: 'others' })) {
      // A change of this mount may be heard of before the trackers answered it.
      for (const tree of this.#trees.all) {
        if (changes.some(({ paths }) => paths.some((each) => isWithin(each, tree.path)))) await tree.answered;
      }
      this.#versions.heard(index);
      yield { index, changes: changes.filter((change) => !this.#own.has(change.index)) };
      for (const own of this.#own) if (own <= index) this.#own.delete(own);
    }
  }

  /** Until the trackers know everything that was done here. */
  settle(): Promise<void> {
    return this.#trees.settle();
  }

  /** Until everything that was done here is durable. Throws if changes of the node were lost. */
  async sync(ino: Ino): Promise<void> {
    await this.#trees.sync();
    this.mustBeKept(ino);
  }

  /** Tells one program that changes of the node were lost. */
  mustBeKept(ino: Ino): void {
    const lostMs = this.#lost.get(ino);
    this.#lost.delete(ino);
    if (lostMs !== undefined && this.#deps.clock.monotonicMs() < lostMs + limits.mountLossToldMsMax)
      throw new OffshoreError('local-io', { ino });
  }

  /** Tells the trackers everything, and gives all leases back. */
  async end(): Promise<void> {
    await this.#trees.end();
  }

  #maybeOpenHere(path: string, node: KnownNode): RemoteFile | undefined {
    const bytes = this.#maybeBytes(node);
    return bytes === undefined ? this.#recent.maybeOpened(path, node.info) : memoryFile(node.info, bytes);
  }

  #maybeDraftHere(path: string, { ino, info }: KnownNode, bytes: Uint8Array): MountDraft | undefined {
    if (bytes.length > 0 && !this.#wholeStores.allowsAnother(info)) return undefined;
    return new HeldDraft({ ino, path, bytes, over: info.contentId }, this.#home);
  }

  #maybeBytes({ info, bytes }: KnownNode): Uint8Array | undefined {
    if (info.kind !== 'file') return undefined;
    return info.bytes === 0 ? emptyBytes : (bytes ?? this.#recent.maybeBytes(info));
  }

  async #readSiblings(tree: LeasedTree, file: string, signal: AbortSignal): Promise<void> {
    const path = parentOf(file);
    const directory = await tree.look(path, signal);
    if (typeof directory === 'string') return;
    await this.#siblings.opening(directory, { path, name: baseName(file), lost: tree.lost }, signal);
  }

  /** Other clients see the directory above, and the trackers tell its size and time as they were. */
  #topOf(ino: Ino): NodeInfo | undefined {
    for (const { top, standing } of this.#trees.all) if (top.ino === ino && standing !== 'over') return top;
    return undefined;
  }

  async #pass(
    operations: readonly Operation[],
    options: { readonly signal: AbortSignal; readonly operationId?: string },
  ): Promise<readonly Outcome[]> {
    const part = operations.every(({ kind }) => kind === 'set-attributes' || kind === 'set-extended') ? 'node' : 'name';
    return this.#trees.claiming(operations.flatMap(pathsOf), part, async () => {
      const outcomes = await this.#deps.remote.run(
        operations.map((each) => this.#versions.real(each)),
        options,
      );
      for (const outcome of outcomes) if (outcome.ok) this.#versions.heard(outcome.index);
      return outcomes;
    });
  }

  async #contentIn(operation: Operation): Promise<HeldContent | undefined> {
    if (operation.kind !== 'publish' || operation.content.kind !== 'inline') return undefined;
    const { bytes } = operation.content;
    if (bytes.length > 0) return { bytes, contentId: await this.#deps.contents.idOf(bytes) };
    // Every file begins so.
    this.#emptyContent ??= await this.#deps.contents.idOf(bytes);
    return { bytes, contentId: this.#emptyContent };
  }

  async #heldDraft(
    tree: LeasedTree,
    path: string,
    { ino, from }: DraftStart,
    signal: AbortSignal,
  ): Promise<MountDraft | 'elsewhere' | 'over'> {
    const node = await tree.look(path, signal);
    if (typeof node === 'string') return node;
    if (node.ino !== ino || node.info.kind !== 'file') throw new OffshoreError('changed', { path });
    if (from.kind === 'nothing') return new HeldDraft({ ino, path, bytes: emptyBytes }, this.#home);
    const bytes = this.#maybeBytes(node);
    if (bytes !== undefined) return this.#maybeDraftHere(path, node, bytes) ?? 'elsewhere';
    if (node.info.bytes > limits.mountHeldEditBytesMax) return 'elsewhere';
    const file = await this.open(path, signal);
    const parts: Uint8Array[] = [];
    for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal })) parts.push(part);
    return new HeldDraft({ ino, path, bytes: concatBytes(parts), over: file.node.contentId }, this.#home);
  }

  async #publish(
    path: string,
    content: HeldContent,
    { attributes = {}, extended }: DraftPublishOptions,
  ): Promise<Receipt | 'elsewhere'> {
    const { bytes, contentId, ino, over } = content;
    const isEdit = ino !== undefined && over !== undefined && over !== this.#emptyContent;
    if (isEdit && !this.#wholeStores.allowsAnother({ ino, bytes: bytes.length })) return 'elsewhere';
    const operation = {
      kind: 'publish',
      path,
      content: { kind: 'inline', bytes },
      attributes,
      parents: 'must-exist',
    } as const;
    const labels = await extended;
    for (;;) {
      const tree = await this.#trees.toChange([path]);
      if (tree === undefined || (ino !== undefined && tree.files.has(ino))) return 'elsewhere';
      let outcome = await tree.change(
        labels === undefined ? operation : { ...operation, extended: labels },
        { signal: this.#forever },
        content,
      );
      // They do not decide about the file.
      if (typeof outcome !== 'string' && !outcome.ok && outcome.code === 'attributes-full')
        outcome = await tree.change(operation, { signal: this.#forever }, content);
      if (outcome === 'over') continue;
      if (outcome === 'elsewhere') return outcome;
      if (!outcome.ok) throw toError(outcome);
      this.#recent.keepBytes(contentId, bytes);
      return { path, bytes: bytes.length, contentId, index: outcome.index, ...noReach };
    }
  }

  async #begin(ino: Ino, over: ContentId | undefined, lastPath: string): ReturnType<DraftHome['begin']> {
    const path = this.#deps.pathOf(ino);
    const info = path === undefined ? undefined : await this.stat(path, 'never', this.#forever);
    if (path === undefined || info === undefined || over === undefined) {
      const version = info?.version ?? (0 as LogIndex);
      return {
        draft: await this.#clusterDraft(path ?? lastPath, { ino, from: { kind: 'nothing', version } }, this.#forever),
        has: 'nothing',
      };
    }
    const draft = await this.#clusterDraft(path, { ino, from: { kind: 'present' } }, this.#forever);
    return { draft, has: info.contentId === over ? 'same' : 'other' };
  }

  async #clusterDraft(path: string, { ino, from }: DraftStart, signal: AbortSignal): Promise<MountDraft> {
    const draft = await this.#trees.claiming([path], 'nothing', () => {
      const start = from.kind === 'present' ? from : { ...from, version: this.#versions.realOf(from.version) };
      return this.#deps.remote.draft(path, { ino, from: start }, signal);
    });
    return new JournaledDraft(
      draft,
      { ino, from },
      {
        trees: this.#trees,
        versions: this.#versions,
        signal: this.#forever,
        lost: () => this.#lose([], new Set([ino])),
      },
    );
  }

  #told(changes: readonly ToldChange[], index: LogIndex): void {
    if (this.#own.size >= limits.mountOwnChangesMax) this.#own.clear();
    this.#own.add(index);
    this.#deps.told(changes, index);
  }

  #lose(paths: readonly string[], inos: ReadonlySet<Ino>): void {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [ino, lostMs] of this.#lost) if (nowMs >= lostMs + limits.mountLossToldMsMax) this.#lost.delete(ino);
    for (const ino of inos) this.#lost.set(ino, nowMs);
    this.#deps.lost(paths, inos);
  }
}
