// One tree that this mount has leased. Requests are served from memory, and cache misses go to the trackers. Once the
// release has begun, changes are rejected with `closed`, and the caller waits and retries. Unreachable trackers may grant
// another client access, so nothing is read or changed locally until they respond again.

import { anySignal, onAbort } from '../../async/abort.ts';
import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { TreeLeaseHandle } from '../../client/tree-leases.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import { applyCommit, releaseGroup } from './after-commit.ts';
import { ChangeQueue } from './change-queue.ts';
import { isDentry, type ChangeContext } from './core/validation.ts';
import { entriesOf, hasExternallyLinkedFile, isFullyCached } from './core/cached-listing.ts';
import {
  hasExternalLinks,
  type CachedNode,
  TreeCache,
  type Dentry,
  toError,
  type CacheMiss,
} from './core/tree-cache.ts';
import { isWithin } from './core/paths.ts';
import { applyLocally } from './core/apply-locally.ts';
import type { PendingContent } from './core/write-nodes.ts';
import { SyncedFiles } from './journal/synced-files.ts';
import type { LeasedTreeDeps } from './leased-tree-deps.ts';
import { TreeLookups } from './tree-lookups.ts';

/** `flushing`: new changes are rejected, and the rest are being flushed. `closed`: others may change the tree. */
type LeasedTreeState = 'held' | 'flushing' | 'closed';

export class LeasedTree {
  readonly path: string;
  readonly files: SyncedFiles;
  readonly lease: TreeLeaseHandle;
  readonly #deps: LeasedTreeDeps;
  readonly #cache: TreeCache;
  readonly #queue: ChangeQueue;
  readonly #lookups: TreeLookups;
  readonly #abandoned = new AbortController();
  readonly #lost: AbortSignal;
  #state: LeasedTreeState = 'held';
  #releaseTimeout: 'unlimited' | 'one-request' = 'unlimited';
  #releasing: Promise<void> | undefined;
  #lastChange = 0;
  #nextIno: Ino | undefined;
  #lastIno = 0;
  #usedMs: number;
  readonly #grantedMs: WallMillis;

  constructor(path: string, root: NodeInfo, lease: TreeLeaseHandle, deps: LeasedTreeDeps) {
    this.path = path;
    this.lease = lease;
    this.#deps = deps;
    this.#cache = new TreeCache(path, root, deps.user);
    this.#usedMs = deps.clock.monotonicMs();
    this.#grantedMs = this.#nowMs;
    this.#lost = anySignal([lease.lost, this.#abandoned.signal]);
    this.#queue = new ChangeQueue({
      lease,
      contents: deps.contents,
      clock: deps.clock,
      manifests: deps.remote.manifests,
      classDirectoryOf: (file) => this.classDirectoryOf(file),
      leaseSignal: this.#lost,
      abandoned: this.#abandoned.signal,
      onCommitted: (changes, index) => applyCommit(changes, index, deps),
      onRejected: deps.onRejected,
      onLost: deps.onLost,
      onGroupCommitted: (group) => releaseGroup(group, this.#cache),
    });
    this.#lookups = new TreeLookups({
      ...deps,
      cache: this.#cache,
      leaseSignal: this.#lost,
      lastCommitted: () => this.#queue.lastCommitted,
    });
    this.files = new SyncedFiles({
      lease,
      clock: deps.clock,
      leaseSignal: this.#lost,
      flushTree: () => this.flush(this.#lost),
    });
    onAbort(this.#lost, () => {
      this.#state = 'closed';
    });
  }

  /** Aborts when the lease is lost, or the mount stops waiting for the trackers. Uncommitted changes are discarded. */
  get lost(): AbortSignal {
    return this.#lost;
  }

  get budget(): TreeCache['budget'] {
    return this.#cache.budget;
  }

  get state(): LeasedTreeState {
    return this.#state;
  }

  /** When a program last used the tree. */
  get usedMs(): number {
    return this.#usedMs;
  }

  /** Resolves when the outcome of the commit in flight is known. */
  get pendingCommit(): Promise<void> {
    return this.#queue.pendingCommit;
  }

  get root(): NodeInfo {
    return this.attributesOf(this.#cache.root);
  }

  attributesOf(node: CachedNode): NodeInfo {
    return this.#queue.attributesOf(node);
  }

  classDirectoryOf(path: string): string {
    return this.#cache.classDirectoryOf(path);
  }

  /** Whether a path is below the root of the tree. */
  contains(path: string): boolean {
    return path !== this.path && isWithin(path, this.path);
  }

  /** Looks up a path. `remote`: only the trackers can resolve it. */
  async lookup(path: string, signal: AbortSignal): Promise<CachedNode | 'remote' | 'closed'> {
    if (path === this.path) {
      if (this.lease.isSilent) await this.#tryWhileLeased(() => this.#waitForContact(signal));
      return this.#state === 'closed' ? 'closed' : this.#cache.root;
    }
    const dentry = await this.#find(path, signal);
    if (typeof dentry === 'string') return dentry;
    if (dentry.node === undefined) throw new OffshoreError('not-found', { path });
    // For a file with hard links elsewhere, the trackers are authoritative once local changes are flushed.
    return hasExternalLinks(dentry.node) ? 'remote' : dentry.node;
  }

  /** Whether the path is known not to exist, without a request or a wait. If given, `directory` must be its parent. */
  isKnownAbsent(path: string, directory?: Ino): boolean {
    const dentry = this.#maybeCachedDentry(path);
    if (directory !== undefined && dentry?.directory.ino !== directory) return false;
    return dentry !== undefined && dentry.node === undefined;
  }

  /** The node that `lookup` would find without a request or a wait. */
  maybeCached(path: string): CachedNode | undefined {
    const node = this.#maybeCachedDentry(path)?.node;
    return node === undefined || hasExternalLinks(node) ? undefined : node;
  }

  /** Applies a change locally and flushes it later. `remote`: it must be sent to the trackers directly. */
  async change(
    operation: Operation,
    { signal, operationId }: { readonly signal: AbortSignal; readonly operationId?: string },
    content?: PendingContent,
  ): Promise<Outcome | 'remote' | 'closed'> {
    for (let fetches = 0; ; fetches += 1) {
      if (!this.#is('held')) return 'closed';
      const claimed = this.#deps.claimed(operation);
      if (claimed !== undefined || this.#queue.isFull) {
        await (claimed ?? this.#tryWhileLeased(() => this.#queue.waitForCapacity(signal)));
        continue;
      }
      // The last check before the change: nothing may be awaited between the two.
      if (this.lease.isSilent) {
        await this.#tryWhileLeased(() => this.#waitForContact(signal));
        continue;
      }
      const result = this.#apply(operation, operationId, content);
      if ('ok' in result) return result;
      const isCached =
        fetches < limits.mountQuestionsMax && (await this.#tryWhileLeased(() => this.#fetchMissing(result, signal)));
      if (!isCached) return this.#is('closed') ? 'closed' : 'remote';
    }
  }

  /** The outcome that `change` would have without a request or a wait. Undefined means that nothing was changed. */
  maybeChangeAtOnce(
    operation: Operation,
    operationId: string | undefined,
    content?: PendingContent,
  ): Outcome | undefined {
    if (!this.#is('held') || this.#deps.claimed(operation) !== undefined || this.#queue.isFull) return undefined;
    const result = this.lease.isSilent ? undefined : this.#apply(operation, operationId, content);
    return result && 'ok' in result ? result : undefined;
  }

  /** A directory's entries, each evaluated as it is iterated. `remote`: only the trackers can list it. */
  async entries(path: string, signal: AbortSignal): Promise<Iterable<DirectoryEntry> | 'remote' | 'closed'> {
    const node = await this.lookup(path, signal);
    if (typeof node === 'string') return node;
    if (node.info.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
    this.#lookups.visit(node, path);
    const changed = Math.max(node.changed, this.#lastChangeOnPath(path));
    for (
      let fetches = 0;
      !isFullyCached(node) && !hasExternallyLinkedFile(node) && fetches < limits.mountQuestionsMax;
      fetches += 1
    ) {
      const isCached = await this.#tryWhileLeased(() =>
        this.#fetchMissing({ unknown: 'names', directory: node, path, name: '', changed }, signal),
      );
      if (!isCached) break;
    }
    if (this.#is('closed')) return 'closed';
    return isFullyCached(node) && !hasExternallyLinkedFile(node)
      ? entriesOf(node, (each) => this.attributesOf(each))
      : 'remote';
  }

  /** Waits until all local changes are committed, so that the trackers can serve requests for the tree. */
  async flush(signal: AbortSignal): Promise<void> {
    await this.#queue.flush(this.#lastChange, signal);
  }

  get isDurable(): boolean {
    return this.#queue.isDurable(this.#lastChange);
  }

  /** Waits until all local changes are durable. */
  sync(signal: AbortSignal): Promise<void> {
    return this.#queue.sync(this.#lastChange, signal);
  }

  /** Commits the changes of a node and its path. Undefined if this lease does not cover the node. */
  async flushAndStat(path: string, signal: AbortSignal): Promise<NodeInfo | undefined> {
    if (!this.contains(path)) return undefined;
    // After the deadline of a recall the lease stays silent, and its files must still be published.
    const cached = this.#is('closed') ? undefined : this.#nodeAt(path);
    const node = cached !== undefined && this.lease.isSilent ? cached : await this.lookup(path, signal);
    if (typeof node === 'string') return undefined;
    await this.#queue.flush(Math.max(node.changed, this.#lastChangeOnPath(path)), signal);
    return node.info;
  }

  /** Waits until the trackers resolve the path to the same node as the mount does. */
  async flushPath(path: string, signal: AbortSignal): Promise<void> {
    await this.#queue.flush(this.#lastChangeOnPath(path), signal);
  }

  /** Like `flushPath`, but also waits until the node's own changes are committed. */
  async flushNode(path: string, signal: AbortSignal): Promise<void> {
    const node = this.#nodeAt(path);
    await this.#queue.flush(
      node === undefined ? this.#lastChange : Math.max(node.changed, this.#lastChangeOnPath(path)),
      signal,
    );
  }

  /** Invalidates a path that was changed directly at the trackers. */
  invalidate(path: string, what: 'node' | 'name'): void {
    if (isWithin(path, this.path)) this.#cache.invalidate(path, what);
  }

  /** Releases the lease once all changes are committed or lost. */
  release(): Promise<void> {
    this.#releasing ??= this.#release();
    return this.#releasing;
  }

  /** Like `release`, for unmounting: changes are lost if the trackers stay unreachable for one request timeout. */
  releaseForUnmount(): Promise<void> {
    this.#releaseTimeout = 'one-request';
    return this.release();
  }

  async #release(): Promise<void> {
    if (this.#state === 'held') this.#state = 'flushing';
    while (this.#state === 'flushing') {
      try {
        await this.files.flush();
        await this.flush(this.lost);
        if (this.files.isForfeited) await this.#waitForContact(this.lost);
        this.#state = 'closed';
      } catch (error) {
        // Retry until the lease is lost.
        if (!isOffshoreError(error)) throw error;
        if (this.#releaseTimeout === 'one-request' && isOffshoreError(error, 'timeout')) this.#abandoned.abort(error);
        if (!this.files.isEmpty && this.lease.recalled.aborted && this.lease.isSilent) this.files.forfeit(error);
        if (!this.files.isEmpty) await sleep(limits.changePollMs, this.#deps.clock, this.lost).catch(() => undefined);
      }
    }
    // A lease that cannot be released expires.
    const released = this.lease.release().catch(ignoreOffshoreError);
    if (!this.#abandoned.signal.aborted) await released;
  }

  /** Waits until the trackers respond again, for at most one request timeout. */
  async #waitForContact(signal: AbortSignal): Promise<void> {
    await within(signal, this.lease.timeoutMs, this.#deps.clock, (inner) => this.lease.heard(inner));
  }

  /** Returns false if `work` does, or if it fails after the tree is closed, when the error no longer matters. */
  async #tryWhileLeased(work: () => Promise<unknown>): Promise<boolean> {
    try {
      return (await work()) !== false;
    } catch (error) {
      if (this.#is('closed') && isOffshoreError(error)) return false;
      throw error;
    }
  }

  #is(state: LeasedTreeState): boolean {
    return this.#state === state;
  }

  #markUsed(): void {
    this.#usedMs = this.#deps.clock.monotonicMs();
  }

  #apply(operation: Operation, operationId: string | undefined, content?: PendingContent): Outcome | CacheMiss {
    this.#markUsed();
    this.#nextIno ??= this.lease.maybeNextIno();
    const context = this.#nextContext(operationId, content?.doneMs);
    const result = applyLocally(this.#cache, this.#deps.versions.forCache(operation), context, content);
    if (!('outcome' in result)) return result;
    if (result.change?.what === 'creates') [this.#lastIno, this.#nextIno] = [result.change.node.ino, undefined];
    if (result.change !== undefined) {
      this.#lastChange = context.number;
      this.#queue.add(result.change, context);
    }
    // Committed entries can be fetched again.
    if (this.#cache.names > limits.mountKnownNamesMax) this.#cache.evictCommitted(this.#queue.lastCommitted);
    return result.outcome;
  }

  #nextContext(operationId: string | undefined, doneMs = this.#nowMs): ChangeContext {
    // The trackers allow no change to be dated before the lease was granted.
    const wallMs = Math.max(this.#grantedMs, doneMs) as WallMillis;
    return {
      number: this.#lastChange + 1,
      version: this.#deps.versions.next(),
      wallMs,
      datesMoves: this.lease.datesMoves,
      ino: this.#nextIno,
      operationId,
    };
  }

  get #nowMs(): WallMillis {
    return Math.floor(this.#deps.clock.wallMs()) as WallMillis;
  }

  #maybeCachedDentry(path: string): Dentry | undefined {
    if (path === this.path || this.#is('closed') || this.lease.isSilent) return undefined;
    this.#markUsed();
    const found = this.#cache.find(path);
    return isDentry(found) ? found : undefined;
  }

  async #find(path: string, signal: AbortSignal): Promise<Dentry | 'remote' | 'closed'> {
    for (let fetches = 0; ; fetches += 1) {
      if (this.#is('closed')) return 'closed';
      if (this.lease.isSilent) {
        await this.#tryWhileLeased(() => this.#waitForContact(signal));
        continue;
      }
      this.#markUsed();
      const found = this.#cache.find(path);
      if ('ok' in found) throw toError(found);
      if (!('unknown' in found)) return found;
      const isCached =
        fetches < limits.mountQuestionsMax && (await this.#tryWhileLeased(() => this.#fetchMissing(found, signal)));
      if (!isCached) return this.#is('closed') ? 'closed' : 'remote';
    }
  }

  #nodeAt(path: string): CachedNode | undefined {
    const dentry = path === this.path ? undefined : this.#cache.find(path);
    return dentry !== undefined && isDentry(dentry) ? dentry.node : undefined;
  }

  #lastChangeOnPath(path: string): number {
    const dentry = path === this.path ? undefined : this.#cache.find(path);
    return dentry !== undefined && 'changed' in dentry ? dentry.changed : 0;
  }

  /** Fetches the missing information. Returns false if only the trackers can handle the request. */
  async #fetchMissing(miss: CacheMiss, signal: AbortSignal): Promise<boolean> {
    if (miss.unknown === 'remote') return false;
    if (!('directory' in miss)) {
      const allocated = await this.lease.nextIno(signal);
      // Inode numbers must increase in creation order, so one that arrives after a larger one is skipped.
      if (allocated > this.#lastIno) this.#nextIno ??= allocated;
      return true;
    }
    await this.#queue.flush(miss.changed, signal);
    return await this.#lookups.fetchMissing(miss, signal);
  }
}
