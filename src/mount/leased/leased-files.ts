// The mount's view of the cluster's files, with a write-back cache. In a leased tree, names, attributes and small files
// are read and changed in memory, and flushed to the trackers soon afterwards. All other requests pass through.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ContentStore, TreeLeases } from '../../client/tree-leases.ts';
import type { DraftStart, RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import type { WatchOptions } from '../../client/watch.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import type { QuotaUse } from '../../model/tree-quota.ts';
import type { WatchAnswer } from '../../protocol/watch-api.ts';
import type { OperationOfKind } from './core/validation.ts';
import type { CachedNode } from './core/tree-cache.ts';
import { isWithin, mayGrow, parentOf, pathsOf } from './core/paths.ts';
import { ProvisionalVersions } from './core/provisional-versions.ts';
import { RewriteBudget } from './core/rewrite-budget.ts';
import { LeasedDrafts, type LeasedDraftsDeps } from './leased-drafts.ts';
import type { CommittedChange } from './leased-tree-deps.ts';
import type { LeasedTree } from './leased-tree.ts';
import { memoryFile, withInfo } from './memory-file.ts';
import type { MountDraft } from './mount-draft.ts';
import { LeaseManager } from './lease-manager.ts';
import { RecentFiles } from './recent-files.ts';
import { SiblingReads } from './sibling-reads.ts';
import type { User } from '../../model/permission.ts';

/** What a mount needs of the cluster. */
export interface MountFiles
  extends Pick<RemoteFiles, 'run' | 'open' | 'watch' | 'status' | 'quotas' | 'locks' | 'history'> {
  draft(path: string, start: DraftStart, signal: AbortSignal): Promise<MountDraft>;
  stat(path: string, follow: 'never', signal: AbortSignal, directory?: Ino): Promise<NodeInfo>;
  list(path: string, signal: AbortSignal): AsyncIterable<DirectoryEntry>;
  listPages?(path: string, signal: AbortSignal): AsyncIterable<Iterable<DirectoryEntry>>;
}

export interface LeasedFilesDeps {
  readonly remote: MountFiles & Pick<RemoteFiles, 'readMany' | 'manifests'>;
  readonly leases: TreeLeases;
  readonly contents: ContentStore;
  readonly clock: Clock;
  readonly warn: (text: string) => void;
  /** The user of the mount's key; absent for root, and in an open cluster. */
  readonly user?: User | undefined;
  readonly at: LeasedDraftsDeps['at'];
  /** Called when changes to these nodes have been committed in this log entry. */
  readonly onCommitted: (changes: readonly CommittedChange[], index: LogIndex) => void;
  /** Called when changes were lost: the kernel's cache of these paths and nodes must be invalidated. */
  readonly onLost: (paths: readonly string[], inos: ReadonlySet<Ino>) => void;
}

export class LeasedFiles implements MountFiles {
  readonly #deps: LeasedFilesDeps;
  readonly #trees: LeaseManager;
  readonly #versions = new ProvisionalVersions();
  /** The log entries that hold this mount's own changes. */
  readonly #ownIndexes = new Set<LogIndex>();
  /** Nodes with lost changes, kept until the loss has been reported to a program. */
  readonly #lost = new Map<Ino, number>();
  readonly #recent: RecentFiles;
  readonly #siblings: SiblingReads;
  readonly #drafts: LeasedDrafts;

  constructor(deps: LeasedFilesDeps) {
    this.#deps = deps;
    this.#recent = new RecentFiles(deps.clock);
    this.#siblings = new SiblingReads({ remote: deps.remote, recent: this.#recent });
    const rewriteBudget = new RewriteBudget();
    this.#trees = new LeaseManager({
      ...deps,
      versions: this.#versions,
      rewriteBudget,
      onCommitted: (changes, index) => this.#onCommitted(changes, index),
      onLost: (paths, inos) => this.#onLost(paths, inos),
    });
    this.#drafts = new LeasedDrafts({
      ...deps,
      trees: this.#trees,
      versions: this.#versions,
      rewriteBudget,
      recent: this.#recent,
      files: this,
      onLost: (ino) => this.#onLost([], new Set([ino])),
    });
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

  /** The usage includes this mount's own changes. */
  async quotas(path: string | undefined, signal: AbortSignal): Promise<readonly QuotaUse[]> {
    const tree = path === undefined ? undefined : this.#trees.covering(path);
    if (tree !== undefined && tree.budget === undefined) return [];
    await tree?.flush(signal);
    return this.#deps.remote.quotas(path, signal);
  }

  async stat(path: string, follow: 'never', signal: AbortSignal, directory?: Ino): Promise<NodeInfo> {
    for (;;) {
      const tree = this.#trees.covering(path);
      if (tree !== undefined && directory !== undefined) await this.#mustBeIn(directory, tree, path, signal);
      const node = tree === undefined ? 'remote' : await tree.lookup(path, signal);
      if (node === 'closed') continue;
      if (tree !== undefined && node !== 'remote') return tree.attributesOf(node);
      await tree?.flush(signal);
      const info = await this.#deps.remote.stat(path, follow, signal, directory).catch(async (error: unknown) => {
        if (isOffshoreError(error, 'not-found')) await this.#trees.recordMiss(path);
        throw error;
      });
      this.#versions.observe(info.version);
      return info;
    }
  }

  /** A fast path of `stat`; false is inconclusive. If true, no other client creates the name for `pinMs`. */
  isKnownAbsent(path: string, pinMs = 0, directory?: Ino): boolean {
    const tree = this.#trees.covering(path);
    if (tree?.isKnownAbsent(path, directory) !== true) return false;
    tree.lease.pinFor(pinMs);
    return true;
  }

  /** A fast path of `stat`; undefined is inconclusive. */
  maybeStatAtOnce(path: string): NodeInfo | undefined {
    const tree = this.#trees.covering(path);
    const node = tree?.maybeCached(path);
    return node === undefined ? undefined : tree?.attributesOf(node);
  }

  /** The fast path of `open`. */
  maybeOpenAtOnce(path: string): RemoteFile | undefined {
    const node = this.#trees.covering(path)?.maybeCached(path);
    return node === undefined ? undefined : this.#maybeOpenCached(path, node);
  }

  /** The fast path of `draft`, for an edit of the file's current content. */
  maybeDraftAtOnce(path: string, ino: Ino): MountDraft | undefined {
    return this.#drafts.maybeStartAtOnce(path, ino);
  }

  /** A fast path of `run`. Undefined means that nothing was changed. */
  maybeRemoveAtOnce(removal: OperationOfKind<'remove'>, operationId: string | undefined): Outcome | undefined {
    return this.#trees.strictlyCovering(removal.path)?.maybeChangeAtOnce(removal, operationId);
  }

  /** A fast path of `run`, for the publish of an empty file. Undefined means that nothing was changed. */
  maybeCreateAtOnce(publish: OperationOfKind<'publish'>): Outcome | undefined {
    const { empty } = this.#drafts;
    return empty && this.#trees.strictlyCovering(publish.path)?.maybeChangeAtOnce(publish, undefined, empty);
  }

  async *list(path: string, signal: AbortSignal): AsyncGenerator<DirectoryEntry, void, undefined> {
    for await (const page of this.listPages(path, signal)) yield* page;
  }

  async *listPages(path: string, signal: AbortSignal): AsyncGenerator<Iterable<DirectoryEntry>, void, undefined> {
    for (;;) {
      const tree = this.#trees.covering(path);
      const entries = tree === undefined ? 'remote' : await tree.entries(path, signal);
      if (entries === 'closed') continue;
      if (entries !== 'remote') return yield entries;
      await tree?.flush(signal);
      for await (const page of pagesOf(this.#deps.remote, path, signal)) yield this.#withLeasedRoots(page);
      return;
    }
  }

  async run(
    operations: readonly Operation[],
    options: { readonly signal: AbortSignal; readonly operationId?: string },
  ): Promise<readonly Outcome[]> {
    const paths = operations.flatMap(pathsOf);
    const tree = paths.length < operations.length ? undefined : await this.#trees.acquireFor(paths);
    if (tree === undefined) return this.#passThrough(operations, options);
    const outcomes: Outcome[] = [];
    for (const operation of operations) {
      const outcome = await tree.change(operation, options, await this.#drafts.contentIn(operation));
      if (outcome === 'closed') return [...outcomes, ...(await this.run(operations.slice(outcomes.length), options))];
      if (outcome === 'remote') outcomes.push(...(await this.#passThrough([operation], options)));
      else outcomes.push(outcome);
    }
    return outcomes;
  }

  async open(path: string, signal: AbortSignal): Promise<RemoteFile> {
    for (let hasReadAhead = false; ; ) {
      const tree = this.#trees.covering(path);
      if (tree === undefined) return this.#deps.remote.open(path, signal);
      const node = await tree.lookup(path, signal);
      if (node === 'closed') continue;
      const cached = node === 'remote' ? undefined : this.#maybeOpenCached(path, node);
      if (cached !== undefined) return cached;
      if (node !== 'remote' && !hasReadAhead && path !== tree.path) {
        hasReadAhead = true;
        await this.#readSiblings(tree, path, signal);
        continue;
      }
      await (node === 'remote' ? tree.flush(signal) : tree.flushPath(path, signal));
      const file = await this.#deps.remote.open(path, signal);
      if (node === 'remote') return file;
      // The file was changed locally while the request was in flight.
      if (node.body !== undefined) continue;
      if (file.node.ino === node.ino && file.node.contentId === node.info.contentId) {
        this.#recent.putOpened(path, file);
        return withInfo(file, node.info);
      }
      tree.invalidate(path, 'node');
      return file;
    }
  }

  draft(path: string, start: DraftStart, signal: AbortSignal): Promise<MountDraft> {
    return this.#drafts.start(path, start, signal);
  }

  /** Yields the changes of other clients. */
  async *watch(path: string, options: WatchOptions): AsyncGenerator<WatchAnswer, void, undefined> {
    for await (const { index, changes } of this.#deps.remote.watch(path, { ...options, whose: 'others' })) {
      // The watch may deliver this mount's own change before the response to its commit arrives.
      for (const tree of this.#trees.all) {
        if (changes.some(({ paths }) => paths.some((each) => isWithin(each, tree.path)))) await tree.pendingCommit;
      }
      this.#versions.observe(index);
      yield { index, changes: changes.filter((change) => !this.#ownIndexes.has(change.index)) };
      for (const ownIndex of this.#ownIndexes) if (ownIndex <= index) this.#ownIndexes.delete(ownIndex);
    }
  }

  /** Waits until all local changes are committed. */
  flush(): Promise<void> {
    return this.#trees.flush();
  }

  /** Like `flush`, without the journaled writes of large files. */
  flushGroups(): Promise<void> {
    return this.#trees.flushGroups();
  }

  /** True if `sync` would not wait. */
  get isDurable(): boolean {
    for (const tree of this.#trees.all) if (!tree.isDurable) return false;
    return true;
  }

  /** Waits until all local changes are durable. Throws if changes to the node were lost. */
  async sync(ino: Ino): Promise<void> {
    await this.#trees.sync();
    this.throwIfLost(ino);
  }

  /** Whether `throwIfLost` may throw. */
  hasLost(ino: Ino): boolean {
    return this.#lost.has(ino);
  }

  /** Throws if changes to the node were lost. The loss is reported only once. */
  throwIfLost(ino: Ino): void {
    const lostMs = this.#lost.get(ino);
    this.#lost.delete(ino);
    if (lostMs !== undefined && this.#deps.clock.monotonicMs() < lostMs + limits.mountLossToldMsMax)
      throw new OffshoreError('local-io', { ino });
  }

  /** Flushes all changes and releases all leases. */
  async close(): Promise<void> {
    await this.#trees.close();
  }

  *#withLeasedRoots(page: Iterable<DirectoryEntry>): Iterable<DirectoryEntry> {
    for (const { name, node } of page) {
      this.#versions.observe(node.version);
      yield { name, node: this.#rootInfoOf(node.ino) ?? node };
    }
  }

  /** Before the lease was granted, another directory may have taken the path of the one that the caller means. */
  async #mustBeIn(directory: Ino, tree: LeasedTree, path: string, signal: AbortSignal): Promise<void> {
    // The lease does not cover the parent of its root.
    if (path === tree.path) return void (await this.#deps.remote.stat(path, 'never', signal, directory));
    const parent = await tree.lookup(parentOf(path), signal).catch((error: unknown) => {
      if (!isOffshoreError(error, 'not-found')) throw error;
    });
    if (typeof parent !== 'string' && parent?.ino !== directory) throw new OffshoreError('changed', { path });
  }

  #maybeOpenCached(path: string, node: CachedNode): RemoteFile | undefined {
    const bytes = this.#recent.maybeBytesOf(node);
    if (bytes !== undefined) return memoryFile(node.info, bytes);
    const manifest = this.#recent.maybeManifestOf(node);
    if (manifest === undefined) return this.#recent.maybeOpened(path, node.info);
    return this.#deps.remote.manifests?.open(path, node.info, manifest);
  }

  async #readSiblings(tree: LeasedTree, file: string, signal: AbortSignal): Promise<void> {
    const path = parentOf(file);
    const directory = await tree.lookup(path, signal);
    if (typeof directory === 'string') return;
    await this.#siblings.onOpen(directory, { path, name: baseName(file), lost: tree.lost }, signal);
  }

  /**
   * A lease does not cover the parent of its root, and the trackers' listing of that parent has a stale size and time
   * for the root.
   */
  #rootInfoOf(ino: Ino): NodeInfo | undefined {
    for (const { root, state } of this.#trees.all) if (root.ino === ino && state !== 'closed') return root;
    return undefined;
  }

  async #passThrough(
    operations: readonly Operation[],
    options: { readonly signal: AbortSignal; readonly operationId?: string },
  ): Promise<readonly Outcome[]> {
    const part = operations.every(({ kind }) => kind === 'set-attributes' || kind === 'set-extended') ? 'node' : 'name';
    return this.#trees.withClaim(operations.flatMap(pathsOf), part, async () => {
      await this.#trees.releaseBudgets(({ path }) => operations.some((operation) => mayGrow(operation, path)));
      const outcomes = await this.#deps.remote.run(
        operations.map((each) => this.#versions.forTrackers(each)),
        options,
      );
      for (const outcome of outcomes) if (outcome.ok) this.#versions.observe(outcome.index);
      return outcomes;
    });
  }

  #onCommitted(changes: readonly CommittedChange[], index: LogIndex): void {
    if (this.#ownIndexes.size >= limits.mountOwnChangesMax) this.#ownIndexes.clear();
    this.#ownIndexes.add(index);
    this.#deps.onCommitted(changes, index);
  }

  #onLost(paths: readonly string[], inos: ReadonlySet<Ino>): void {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [ino, lostMs] of this.#lost) if (nowMs >= lostMs + limits.mountLossToldMsMax) this.#lost.delete(ino);
    for (const ino of inos) this.#lost.set(ino, nowMs);
    this.#deps.onLost(paths, inos);
  }
}

export async function* pagesOf(
  files: MountFiles,
  path: string,
  signal: AbortSignal,
): AsyncIterable<Iterable<DirectoryEntry>> {
  if (files.listPages !== undefined) yield* files.listPages(path, signal);
  else for await (const entry of files.list(path, signal)) yield [entry];
}
