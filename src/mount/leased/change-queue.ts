// The write-back queue of a leased tree. It commits groups of changes to the trackers in order. While one group is
// being committed, the content of the next is stored and new changes accumulate. A failed commit is reported to
// waiters, and retried as long as the lease is held. If the trackers are unreachable, waiters time out like any
// request.

import { onAbort, toAbortError } from '../../async/abort.ts';
import { sleep } from '../../async/sleep.ts';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ContentStore, TreeLeaseHandle } from '../../client/tree-leases.ts';
import type { KnownManifests } from '../../client/remote-files.ts';
import { allShortcuts, noShortcuts, type Shortcuts } from '../../client/write/shortcuts.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { FileContent, OperationId } from '../../model/operation.ts';
import { CommitWaiters } from './commit-waiters.ts';
import { ChangeGroup, writeBackInfoOf, type GroupedChange } from './core/change-group.ts';
import type { LocalChange, ChangeContext } from './core/validation.ts';
import type { CachedNode } from './core/tree-cache.ts';
import { GroupJournal } from './journal/group-journal.ts';

export interface ChangeQueueDeps {
  readonly lease: TreeLeaseHandle;
  readonly contents: ContentStore;
  readonly manifests: KnownManifests | undefined;
  readonly clock: Clock;
  /** The directory that determines a file's storage class. */
  readonly classDirectoryOf: (path: string) => string;
  /** Aborts when the lease is lost or `abandoned` aborts. The mount then treats uncommitted changes as lost. */
  readonly leaseSignal: AbortSignal;
  /** Aborts when the mount stops waiting for the trackers. */
  readonly abandoned: AbortSignal;
  /** Called when changes have been committed in this log entry. */
  readonly onCommitted: (changes: readonly GroupedChange[], index: LogIndex) => void;
  /** Called when everything up to the end of the group has been committed. */
  readonly onGroupCommitted: (group: ChangeGroup) => void;
  /** Called when the trackers reject a change that the mount had accepted. */
  readonly onRejected: (change: GroupedChange, error: OffshoreError) => void;
  /** Called with the changes that are discarded because the lease was lost. */
  readonly onLost: (changes: readonly GroupedChange[]) => void;
}

interface ClosedGroup {
  readonly group: ChangeGroup;
  readonly journal: GroupJournal;
  remaining: readonly GroupedChange[];
  /** References to content that is already durable. */
  readonly stored: Map<GroupedChange, FileContent>;
  storing: Promise<void>;
  /** The maximum number of changes in one commit. */
  partSize: number;
}

export class ChangeQueue {
  readonly #deps: ChangeQueueDeps;
  readonly #closed: ClosedGroup[] = [];
  readonly #waiters: CommitWaiters;
  #open = new ChangeGroup();
  #journal: GroupJournal;
  #cancel: CancelTimer | undefined;
  #isFlushing = false;
  #pendingCommit: Promise<void> = Promise.resolve();
  #lastCommitted = 0;
  /** The start of the current interval, and how often the command has changed in it. */
  #intervalStartMs = 0;
  #commandSwitches = 0;
  /** How many nodes each recent command has removed. */
  readonly #removals = new Map<string | undefined, number>();
  #state: 'active' | 'lost' = 'active';

  constructor(deps: ChangeQueueDeps) {
    this.#deps = deps;
    this.#waiters = new CommitWaiters(deps);
    this.#journal = new GroupJournal(this.#open, deps);
    onAbort(deps.leaseSignal, () => void this.#onLeaseLost());
  }

  /** The number of the last committed change. */
  get lastCommitted(): number {
    return this.#lastCommitted;
  }

  /** Resolves when the outcome of the commit in flight is known. */
  get pendingCommit(): Promise<void> {
    return this.#pendingCommit;
  }

  add(change: LocalChange, context: ChangeContext): void {
    if (this.#startsNewGroup(change, context)) this.#close();
    this.#open.add(change, context);
    if (change.operation.kind === 'remove') this.#recordRemoval(change, context);
    const { changes, contentBytes, entryBytes } = this.#open;
    const isFull =
      changes.size >= limits.togetherOperationsMax ||
      contentBytes >= limits.mountGroupBytesMax ||
      entryBytes >= limits.mountGroupEntryBytesMax;
    if (isFull || this.#isDue) this.#close();
    else this.#cancel ??= this.#deps.clock.schedule(limits.mountTellMsMax, () => this.#close());
  }

  /** Returns a node's attributes for a program, and ensures that the commit will not change them. */
  attributesOf(node: CachedNode): NodeInfo {
    this.#open.pinTime(node);
    return node.info;
  }

  /** Waits until the queue is not full. Throws if a commit fails meanwhile. */
  async waitForCapacity(signal: AbortSignal): Promise<void> {
    await this.#wait(() => !this.isFull, signal);
  }

  get isFull(): boolean {
    let changes = this.#open.changes.size;
    let bytes = this.#open.contentBytes;
    let large = this.#open.largeFiles;
    for (const { group } of this.#closed) {
      changes += group.changes.size;
      bytes += group.contentBytes;
      large += group.largeFiles;
    }
    return (
      changes >= limits.mountUntoldMax || bytes >= limits.mountUntoldBytesMax || large >= limits.mountUntoldLargeMax
    );
  }

  /**
   * Waits until all changes up to `upTo` are committed. Throws if a commit fails, though the commit is still retried.
   */
  async flush(upTo: number, signal: AbortSignal): Promise<void> {
    if (this.#lastCommitted >= upTo) return;
    if (this.#closed.every(({ group }) => group.last < upTo)) this.#close();
    await this.#wait(() => this.#lastCommitted >= upTo, signal);
  }

  isDurable(upTo: number): boolean {
    return this.#lastCommitted >= upTo || this.#journal.synced >= upTo;
  }

  /** Waits until all changes up to `upTo` are durable: in the journal if possible, or else committed. */
  async sync(upTo: number, signal: AbortSignal): Promise<void> {
    while (!this.isDurable(upTo)) {
      // The journal has one stream for groups, which belongs to the next group to be committed.
      const last = this.#closed.at(-1)?.group.last;
      if (last !== undefined) {
        await this.flush(Math.min(upTo, last), signal);
        continue;
      }
      const journal = this.#journal;
      // `undo` and `trash` must know a command's removals after a sync. The next change would close that group anyway.
      if (!journal.isUsable || this.#open.operationId !== undefined) return this.flush(upTo, signal);
      let isDone = false;
      void journal.append().then(() => {
        isDone = true;
        this.#waiters.wake();
      });
      await this.#wait(() => isDone, signal);
      if (journal.synced >= upTo) return;
    }
  }

  /**
   * A group with a large file is closed once earlier groups are committed, so the journal, which cannot represent such
   * a file, never sees it.
   */
  get #isDue(): boolean {
    return this.#open.largeFiles > 0 && this.#closed.length === 0;
  }

  /**
   * Each command gets its own group so that it can be undone, unless commands interleave so often that each change
   * would become a log entry.
   */
  #startsNewGroup({ operation, node }: LocalChange, { operationId }: ChangeContext): boolean {
    const { changes } = this.#open;
    if (changes.size === 0 || this.#open.operationId === operationId) return false;
    // A synced file goes to the trash, unless its remover was active before it was created: a database removes its
    // rollback file at every commit, and each new group would delay an `fsync`.
    if (operation.kind === 'remove' && this.#journal.hasRecords && this.#open.hasCreated(node))
      return !this.#removals.has(operationId);
    if (this.#open.cancelsCreation(operation, node)) return false;
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs >= this.#intervalStartMs + limits.mountTellMsMax)
      [this.#intervalStartMs, this.#commandSwitches] = [nowMs, 0];
    this.#commandSwitches += 1;
    return this.#commandSwitches <= limits.mountCommandTurnsMax;
  }

  #recordRemoval({ node }: LocalChange, { operationId }: ChangeContext): void {
    const count = (this.#removals.get(operationId) ?? 0) + 1;
    if (this.#removals.size >= limits.mountRemoversMax) this.#removals.clear();
    this.#removals.set(operationId, count);
    if (node.info.kind === 'directory' && count > limits.mountSingleRemovalsMax) this.#open.mergeRemovals();
  }

  #close(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    const group = this.#open;
    if (group.last === 0) return;
    const journal = this.#journal;
    this.#open = new ChangeGroup();
    this.#journal = new GroupJournal(this.#open, this.#deps);
    for (const [directory, mtimeMs] of group.times()) {
      if (directory.mtimeChanged <= group.last && directory.info.mtimeMs !== mtimeMs)
        directory.info = { ...directory.info, mtimeMs };
    }
    const closed: ClosedGroup = {
      group,
      journal,
      remaining: [...group.changes],
      stored: new Map(),
      storing: Promise.resolve(),
      partSize: limits.togetherOperationsMax,
    };
    // `#flushGroup` stores the content again and reports a failure.
    closed.storing = this.#store(closed, allShortcuts).catch(() => undefined);
    this.#closed.push(closed);
    if (!this.#isFlushing) void this.#flushAll();
  }

  async #flushAll(): Promise<void> {
    const { lease, clock, leaseSignal, onGroupCommitted } = this.#deps;
    this.#isFlushing = true;
    for (let next = this.#closed[0]; next !== undefined && !leaseSignal.aborted; next = this.#closed[0]) {
      try {
        await this.#flushGroup(next);
        this.#closed.shift();
        this.#lastCommitted = next.group.last;
        onGroupCommitted(next.group);
        if (this.#isDue) this.#close();
        this.#waiters.wake();
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        if (leaseSignal.aborted) break;
        // Unreachable trackers have not rejected the changes. Waiters have their own timeout for this case.
        if (!lease.isSilent) this.#waiters.fail(error);
        await sleep(limits.mountTellRestMs, clock, leaseSignal).catch(() => undefined);
      }
    }
    this.#isFlushing = false;
  }

  async #flushGroup(closed: ClosedGroup): Promise<void> {
    const { lease, abandoned, leaseSignal, onCommitted } = this.#deps;
    await closed.storing;
    await closed.journal.idle;
    for (let uploads = 0; closed.remaining.length > 0; ) {
      const part = closed.remaining.slice(0, closed.partSize);
      await this.#store(closed, noShortcuts);
      try {
        const operations = part.map((change) => {
          const content = closed.stored.get(change);
          return content === undefined || change.operation.kind !== 'publish'
            ? change.operation
            : { ...change.operation, content };
        });
        const operationId = closed.group.operationId as OperationId | undefined;
        const committing = lease.tell(operations, part.map(writeBackInfoOf), abandoned, operationId).then((index) => {
          closed.remaining = closed.remaining.slice(part.length);
          closed.journal.supersede();
          onCommitted(part, index);
        });
        this.#pendingCommit = committing.catch(() => undefined);
        await committing;
      } catch (error) {
        if (
          !isOffshoreError(error) ||
          leaseSignal.aborted ||
          error.row.retry !== 'never' ||
          error.code === 'lease-lost'
        )
          throw error;
        if (error.code === 'reupload' && uploads < limits.mountReuploadsMax) {
          uploads += 1;
          closed.stored.clear();
          await this.#renew(closed);
        } else {
          await this.#dropRejected(closed, part, error);
        }
      }
    }
    await closed.journal.clear();
  }

  /**
   * The bytes of large files are not in memory. A file whose chunks cannot be read keeps its stamp, and is eventually
   * rejected.
   */
  async #renew({ remaining, stored }: ClosedGroup): Promise<void> {
    const { manifests, leaseSignal } = this.#deps;
    for (const change of remaining) {
      const { operation } = change;
      if (manifests === undefined || operation.kind !== 'publish' || operation.content.kind !== 'chunked') continue;
      try {
        stored.set(change, await manifests.renew(operation.path, operation.content, leaseSignal));
      } catch (error) {
        if (!isOffshoreError(error, 'chunk-unreachable') && !isOffshoreError(error, 'chunk-corrupt')) throw error;
      }
    }
  }

  /** One rejected change must not block the others. Unless the error identifies it, bisection finds it. */
  async #dropRejected(closed: ClosedGroup, part: readonly GroupedChange[], error: OffshoreError): Promise<void> {
    const { refused: at } = error.details;
    const change = part.length === 1 ? part[0] : typeof at === 'number' ? part[at] : undefined;
    // Committing a part would remove the records of the rest, so the leader must replay them.
    if (change === undefined ? closed.journal.hasRecords : closed.journal.has(change)) {
      await this.#deps.lease.forfeit(error);
      throw error;
    }
    if (change === undefined) {
      closed.partSize = Math.ceil(part.length / 2);
      return;
    }
    closed.remaining = closed.remaining.filter((each) => each !== change);
    this.#deps.onRejected(change, error);
  }

  async #store(closed: ClosedGroup, shortcuts: Shortcuts): Promise<void> {
    const { contents, classDirectoryOf, leaseSignal } = this.#deps;
    const missing = closed.remaining.flatMap((change) => {
      const { operation } = change;
      if (
        operation.kind !== 'publish' ||
        operation.content.kind !== 'inline' ||
        operation.content.bytes.length === 0 ||
        closed.stored.has(change)
      )
        return [];
      const { path, content } = operation;
      return [{ change, file: { path, bytes: content.bytes, classDirectory: classDirectoryOf(path) } }];
    });
    if (missing.length === 0) return;
    const stored = await contents.storeSmall(
      missing.map(({ file }) => file),
      leaseSignal,
      shortcuts,
    );
    for (const [i, { change }] of missing.entries()) {
      const content = stored[i];
      if (content === undefined) throw new OffshoreError('bad-answer', { reason: 'not every file was stored' });
      closed.stored.set(change, content);
    }
  }

  async #wait(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    if (isDone()) return;
    if (this.#state === 'lost') throw toAbortError(this.#deps.leaseSignal);
    await this.#waiters.wait(isDone, signal);
  }

  /** Waits for the commit in flight: only the response shows whether it succeeded. */
  async #onLeaseLost(): Promise<void> {
    const { leaseSignal, onLost } = this.#deps;
    this.#cancel?.();
    await this.#pendingCommit;
    this.#state = 'lost';
    onLost([
      ...this.#closed.flatMap(({ journal, remaining }) => journal.unsynced(new Set(remaining))),
      ...this.#journal.unsynced(this.#open.changes),
    ]);
    this.#waiters.fail(toAbortError(leaseSignal));
  }
}
