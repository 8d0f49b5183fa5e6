// One tree that this mount has leased. Requests are served from memory, and cache misses go to the trackers. Once the
// release has begun, changes are rejected with `closed`, and the caller waits and retries. Unreachable trackers may grant
// another client access, so nothing is read or changed locally until they respond again.

import { anySignal, onAbort } from '../../async/abort.ts';
import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ContentStore, HeldTree } from '../../client/held-tree.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import { ChangeQueue } from './change-queue.ts';
import type { ChangeGroup, GroupedChange } from './core/change-group.ts';
import { isSpot, type Turn } from './core/judge.ts';
import { entriesOf, hasShared, isWhole } from './core/known-listing.ts';
import { isShared, type KnownNode, KnownTree, type Spot, toError, type Unknown } from './core/known-tree.ts';
import { isWithin } from './core/paths.ts';
import { perform } from './core/perform.ts';
import type { Versions } from './core/versions.ts';
import type { WholeStores } from './core/whole-stores.ts';
import type { HeldContent } from './core/write-nodes.ts';
import type { User } from '../../model/permission.ts';
import { SyncedFiles } from './journal/synced-files.ts';
import { TreeLookups } from './tree-lookups.ts';

export interface LeasedTreeDeps {
  readonly remote: Pick<RemoteFiles, 'stat' | 'list' | 'manifests'>;
  readonly contents: ContentStore;
  readonly clock: Clock;
  readonly versions: Versions;
  readonly wholeStores: WholeStores;
  readonly user?: User | undefined;
  /** Called when changes to these nodes have been committed in this log entry. */
  readonly told: (changes: readonly ToldChange[], index: LogIndex) => void;
  readonly refused: (change: GroupedChange, error: OffshoreError) => void;
  /** Called with the changes that are discarded because the lease was lost. */
  readonly lost: (changes: readonly GroupedChange[]) => void;
  /** If a direct request to the trackers overlaps the operation, resolves when that request completes. */
  readonly claimed: (operation: Operation) => Promise<void> | undefined;
}

export interface ToldChange {
  readonly ino: Ino;
  /** The node's provisional version before the commit. */
  readonly before: LogIndex;
}

/** `flushing`: new changes are rejected, and the rest are being flushed. `closed`: others may change the tree. */
type Standing = 'held' | 'flushing' | 'closed';

export class LeasedTree {
  readonly path: string;
  readonly files: SyncedFiles;
  readonly lease: HeldTree;
  readonly #deps: LeasedTreeDeps;
  readonly #known: KnownTree;
  readonly #queue: ChangeQueue;
  readonly #lookups: TreeLookups;
  readonly #abandoned = new AbortController();
  readonly #lost: AbortSignal;
  #standing: Standing = 'held';
  #patience: 'unlimited' | 'one-request' = 'unlimited';
  #ending: Promise<void> | undefined;
  #number = 0;
  #nextIno: Ino | undefined;
  #lastIno = 0;
  #usedMs: number;
  readonly #beganMs: WallMillis;

  constructor(path: string, top: NodeInfo, lease: HeldTree, deps: LeasedTreeDeps) {
    this.path = path;
    this.lease = lease;
    this.#deps = deps;
    this.#known = new KnownTree(path, top, deps.user);
    this.#usedMs = deps.clock.monotonicMs();
    this.#beganMs = this.#nowMs;
    this.#lost = anySignal([lease.lost, this.#abandoned.signal]);
    this.#queue = new ChangeQueue({
      lease,
      contents: deps.contents,
      clock: deps.clock,
      manifests: deps.remote.manifests,
      classDirectoryOf: (file) => this.classDirectoryOf(file),
      ended: this.#lost,
      abandoned: this.#abandoned.signal,
      told: (changes, index) => this.#told(changes, index),
      refused: deps.refused,
      lost: deps.lost,
      reached: (group) => this.#reach(group),
    });
    this.#lookups = new TreeLookups({
      ...deps,
      known: this.#known,
      lost: this.#lost,
      committed: () => this.#queue.told,
    });
    this.files = new SyncedFiles({ lease, clock: deps.clock, lost: this.#lost, settle: () => this.settle(this.#lost) });
    onAbort(this.#lost, () => {
      this.#standing = 'closed';
    });
  }

  /** Aborts when the lease is lost, or the mount stops waiting for the trackers. Uncommitted changes are discarded. */
  get lost(): AbortSignal {
    return this.#lost;
  }

  get standing(): Standing {
    return this.#standing;
  }

  /** When a program last used the tree. */
  get usedMs(): number {
    return this.#usedMs;
  }

  /** Resolves when the outcome of the commit in flight is known. */
  get answered(): Promise<void> {
    return this.#queue.answered;
  }

  get top(): NodeInfo {
    return this.show(this.#known.top);
  }

  show(node: KnownNode): NodeInfo {
    return this.#queue.show(node);
  }

  classDirectoryOf(path: string): string {
    return this.#known.classDirectoryOf(path);
  }

  /** Looks up a path. `remote`: only the trackers can resolve it. */
  async look(path: string, signal: AbortSignal): Promise<KnownNode | 'remote' | 'closed'> {
    if (path === this.path) {
      if (this.lease.isSilent) await this.#while(() => this.#heard(signal));
      return this.#standing === 'closed' ? 'closed' : this.#known.top;
    }
    const spot = await this.#find(path, signal);
    if (typeof spot === 'string') return spot;
    if (spot.node === undefined) throw new OffshoreError('not-found', { path });
    // For a file with hard links elsewhere, the trackers are authoritative once local changes are flushed.
    return isShared(spot.node) ? 'remote' : spot.node;
  }

  /** Whether the path is known not to exist, without a request or a wait. */
  isKnownAbsent(path: string): boolean {
    const spot = this.#maybeKnownSpot(path);
    return spot !== undefined && spot.node === undefined;
  }

  /** The node that `lookup` would find without a request or a wait. */
  maybeKnown(path: string): KnownNode | undefined {
    const node = this.#maybeKnownSpot(path)?.node;
    return node === undefined || isShared(node) ? undefined : node;
  }

  /** Applies a change locally and flushes it later. `remote`: it must be sent to the trackers directly. */
  async change(
    operation: Operation,
    { signal, operationId }: { readonly signal: AbortSignal; readonly operationId?: string },
    content?: HeldContent,
  ): Promise<Outcome | 'remote' | 'closed'> {
    for (let asked = 0; ; asked += 1) {
      if (!this.#is('held')) return 'closed';
      const claimed = this.#deps.claimed(operation);
      if (claimed !== undefined || this.#queue.isFull) {
        await (claimed ?? this.#while(() => this.#queue.room(signal)));
        continue;
      }
      // The last check before the change: nothing may be awaited between the two.
      if (this.lease.isSilent) {
        await this.#while(() => this.#heard(signal));
        continue;
      }
      const performed = this.#perform(operation, operationId, content);
      if ('ok' in performed) return performed;
      const isKnown = asked < limits.mountQuestionsMax && (await this.#while(() => this.#learn(performed, signal)));
      if (!isKnown) return this.#is('closed') ? 'closed' : 'remote';
    }
  }

  /** The outcome that `change` would have without a request or a wait. Undefined means that nothing was changed. */
  maybeChangeAtOnce(operation: Operation, operationId: string | undefined, content?: HeldContent): Outcome | undefined {
    if (!this.#is('held') || this.#deps.claimed(operation) !== undefined || this.#queue.isFull) return undefined;
    const performed = this.lease.isSilent ? undefined : this.#perform(operation, operationId, content);
    return performed && 'ok' in performed ? performed : undefined;
  }

  /** A directory's entries, each evaluated as it is iterated. `remote`: only the trackers can list it. */
  async entries(path: string, signal: AbortSignal): Promise<Iterable<DirectoryEntry> | 'remote' | 'closed'> {
    const node = await this.look(path, signal);
    if (typeof node === 'string') return node;
    if (node.info.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
    this.#lookups.visit(node, path);
    const changed = Math.max(node.changed, this.#changedOn(path));
    for (let asked = 0; !isWhole(node) && !hasShared(node) && asked < limits.mountQuestionsMax; asked += 1) {
      await this.#while(() => this.#learn({ unknown: 'names', directory: node, path, name: '', changed }, signal));
    }
    if (this.#is('closed')) return 'closed';
    return isWhole(node) && !hasShared(node) ? entriesOf(node, (each) => this.show(each)) : 'remote';
  }

  /** Waits until all local changes are committed, so that the trackers can serve requests for the tree. */
  async settle(signal: AbortSignal): Promise<void> {
    await this.#queue.settle(this.#number, signal);
  }

  get isDurable(): boolean {
    return this.#queue.isDurable(this.#number);
  }

  /** Waits until all local changes are durable. */
  sync(signal: AbortSignal): Promise<void> {
    return this.#queue.sync(this.#number, signal);
  }

  /** Commits the changes of a node and its path. Undefined if this lease does not cover the node. */
  async committed(path: string, signal: AbortSignal): Promise<NodeInfo | undefined> {
    // After the deadline of a recall the lease stays silent, and its files must still be published.
    const known = this.#is('closed') ? undefined : this.#nodeAt(path);
    const node = known !== undefined && this.lease.isSilent ? known : await this.look(path, signal);
    if (typeof node === 'string') return undefined;
    await this.#queue.settle(Math.max(node.changed, this.#changedOn(path)), signal);
    return node.info;
  }

  /** Waits until the trackers resolve the path to the same node as the mount does. */
  async settlePath(path: string, signal: AbortSignal): Promise<void> {
    await this.#queue.settle(this.#changedOn(path), signal);
  }

  /** Like `settlePath`, but also waits until the node's own changes are committed. */
  async settleNode(path: string, signal: AbortSignal): Promise<void> {
    const node = this.#nodeAt(path);
    await this.#queue.settle(node === undefined ? this.#number : Math.max(node.changed, this.#changedOn(path)), signal);
  }

  /** Invalidates a path that was changed directly at the trackers. */
  doubt(path: string, what: 'node' | 'name'): void {
    if (isWithin(path, this.path)) this.#known.doubt(path, what);
  }

  /** Releases the lease once all changes are committed or lost. */
  end(): Promise<void> {
    this.#ending ??= this.#end();
    return this.#ending;
  }

  /** Like `release`, for unmounting: changes are lost if the trackers stay unreachable for one request timeout. */
  endForGood(): Promise<void> {
    this.#patience = 'one-request';
    return this.end();
  }

  async #end(): Promise<void> {
    if (this.#standing === 'held') this.#standing = 'flushing';
    while (this.#standing === 'flushing') {
      try {
        await this.files.flush();
        await this.settle(this.lost);
        if (this.files.isForfeited) await this.#heard(this.lost);
        this.#standing = 'closed';
      } catch (error) {
        // Retry until the lease is lost.
        if (!isOffshoreError(error)) throw error;
        if (this.#patience === 'one-request' && isOffshoreError(error, 'timeout')) this.#abandoned.abort(error);
        if (!this.files.isEmpty && this.lease.recalled.aborted && this.lease.isSilent) this.files.forfeit(error);
        if (!this.files.isEmpty) await sleep(limits.changePollMs, this.#deps.clock, this.lost).catch(() => undefined);
      }
    }
    // A lease that cannot be released expires.
    const released = this.lease.release().catch(ignoreOffshoreError);
    if (!this.#abandoned.signal.aborted) await released;
  }

  /** Waits until the trackers respond again, for at most one request timeout. */
  async #heard(signal: AbortSignal): Promise<void> {
    await within(signal, limits.requestTimeoutMs, this.#deps.clock, (inner) => this.lease.heard(inner));
  }

  /** Returns false if `work` does, or if it fails after the lease is over, when the error no longer matters. */
  async #while(work: () => Promise<unknown>): Promise<boolean> {
    try {
      return (await work()) !== false;
    } catch (error) {
      if (this.#is('closed') && isOffshoreError(error)) return false;
      throw error;
    }
  }

  #is(standing: Standing): boolean {
    return this.#standing === standing;
  }

  #use(): void {
    this.#usedMs = this.#deps.clock.monotonicMs();
  }

  #perform(operation: Operation, operationId: string | undefined, content?: HeldContent): Outcome | Unknown {
    this.#use();
    this.#nextIno ??= this.lease.maybeNextIno();
    const turn = this.#turn(operationId, content?.doneMs);
    const performed = perform(this.#known, this.#deps.versions.known(operation), turn, content);
    if (!('outcome' in performed)) return performed;
    if (performed.change?.what === 'creates') [this.#lastIno, this.#nextIno] = [performed.change.node.ino, undefined];
    if (performed.change !== undefined) {
      this.#number = turn.number;
      this.#queue.add(performed.change, turn);
    }
    // Committed entries can be fetched again.
    if (this.#known.names > limits.mountKnownNamesMax) this.#known.forgetTold(this.#queue.told);
    return performed.outcome;
  }

  #turn(operationId: string | undefined, doneMs = this.#nowMs): Turn {
    // The trackers allow no change to be dated before the lease was granted.
    const wallMs = Math.max(this.#beganMs, doneMs) as WallMillis;
    return { number: this.#number + 1, version: this.#deps.versions.next(), wallMs, ino: this.#nextIno, operationId };
  }

  get #nowMs(): WallMillis {
    return Math.floor(this.#deps.clock.wallMs()) as WallMillis;
  }

  #maybeKnownSpot(path: string): Spot | undefined {
    if (path === this.path || this.#is('closed') || this.lease.isSilent) return undefined;
    this.#use();
    const found = this.#known.find(path);
    return isSpot(found) ? found : undefined;
  }

  async #find(path: string, signal: AbortSignal): Promise<Spot | 'remote' | 'closed'> {
    for (let asked = 0; ; asked += 1) {
      if (this.#is('closed')) return 'closed';
      if (this.lease.isSilent) {
        await this.#while(() => this.#heard(signal));
        continue;
      }
      this.#use();
      const found = this.#known.find(path);
      if ('ok' in found) throw toError(found);
      if (!('unknown' in found)) return found;
      const isKnown = asked < limits.mountQuestionsMax && (await this.#while(() => this.#learn(found, signal)));
      if (!isKnown) return this.#is('closed') ? 'closed' : 'remote';
    }
  }

  #nodeAt(path: string): KnownNode | undefined {
    const spot = path === this.path ? undefined : this.#known.find(path);
    return spot !== undefined && isSpot(spot) ? spot.node : undefined;
  }

  #changedOn(path: string): number {
    const spot = path === this.path ? undefined : this.#known.find(path);
    return spot !== undefined && 'changed' in spot ? spot.changed : 0;
  }

  /** Fetches the missing information. Returns false if only the trackers can handle the request. */
  async #learn(unknown: Unknown, signal: AbortSignal): Promise<boolean> {
    if (unknown.unknown === 'remote') return false;
    if (!('directory' in unknown)) {
      const drawn = await this.lease.nextIno(signal);
      // Inode numbers must increase in creation order, so one that arrives after a larger one is skipped.
      if (drawn > this.#lastIno) this.#nextIno ??= drawn;
      return true;
    }
    await this.#queue.settle(unknown.changed, signal);
    return await this.#lookups.learn(unknown, signal);
  }

  #told(changes: readonly GroupedChange[], index: LogIndex): void {
    const { versions, wholeStores, told } = this.#deps;
    versions.heard(index);
    for (const { version, node, operation } of changes) {
      versions.told(version, index);
      if (operation.kind === 'publish' && operation.content.kind === 'inline')
        wholeStores.note(node.ino, operation.content.bytes.length);
    }
    // A node that has changed again keeps the provisional version of that change, which is below this index.
    const latest = changes.filter(({ node, version }) => node.info.version === version);
    for (const { node } of latest) node.info = { ...node.info, version: index };
    told(
      latest.map(({ node, version }) => ({ ino: node.ino, before: version })),
      index,
    );
  }

  #reach({ changes, spots, last }: ChangeGroup): void {
    for (const { directory, name } of spots) this.#known.settle(directory, name, last);
    for (const { node } of changes) if (node.changed <= last) node.body = undefined;
  }
}
