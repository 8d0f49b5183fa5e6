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
import type { ContentStore, HeldTree } from '../../client/held-tree.ts';
import type { KnownManifests } from '../../client/remote-files.ts';
import { allShortcuts, noShortcuts, type Shortcuts } from '../../client/write/shortcuts.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { FileContent, OperationId } from '../../model/operation.ts';
import { ChangeGroup, doneBefore, type GroupedChange } from './core/change-group.ts';
import type { Change, Turn } from './core/judge.ts';
import type { KnownNode } from './core/known-tree.ts';
import { GroupJournal } from './journal/group-journal.ts';

export interface QueueDeps {
  readonly lease: HeldTree;
  readonly contents: ContentStore;
  readonly manifests: KnownManifests | undefined;
  readonly clock: Clock;
  /** The directory that determines a file's storage class. */
  readonly classDirectoryOf: (path: string) => string;
  /** Aborts when the lease is lost or `abandoned` aborts. The mount then treats uncommitted changes as lost. */
  readonly ended: AbortSignal;
  /** Aborts when the mount stops waiting for the trackers. */
  readonly abandoned: AbortSignal;
  /** Called when changes have been committed in this log entry. */
  readonly told: (changes: readonly GroupedChange[], index: LogIndex) => void;
  /** Called when everything up to the end of the group has been committed. */
  readonly reached: (group: ChangeGroup) => void;
  /** Called when the trackers reject a change that the mount had accepted. */
  readonly refused: (change: GroupedChange, error: OffshoreError) => void;
  /** Called with the changes that are discarded because the lease was lost. */
  readonly lost: (changes: readonly GroupedChange[]) => void;
}

interface ClosedGroup {
  readonly group: ChangeGroup;
  readonly journal: GroupJournal;
  left: readonly GroupedChange[];
  /** References to content that is already durable. */
  readonly stored: Map<GroupedChange, FileContent>;
  storing: Promise<void>;
  /** The maximum number of changes in one commit. */
  partSize: number;
}

interface Waiter {
  readonly isOver: () => boolean;
  readonly settle: () => void;
  readonly fail: (error: unknown) => void;
}

export class ChangeQueue {
  readonly #deps: QueueDeps;
  readonly #closed: ClosedGroup[] = [];
  readonly #waiters = new Set<Waiter>();
  #open = new ChangeGroup();
  #journal: GroupJournal;
  #cancel: CancelTimer | undefined;
  #telling = false;
  #answered: Promise<void> = Promise.resolve();
  #told = 0;
  /** The start of the current interval, and how often the command has changed in it. */
  #turnsMs = 0;
  #turns = 0;
  /** How many nodes each recent command has removed. */
  readonly #removals = new Map<string | undefined, number>();
  #standing: 'active' | 'lost' = 'active';

  constructor(deps: QueueDeps) {
    this.#deps = deps;
    this.#journal = new GroupJournal(this.#open, deps);
    onAbort(deps.ended, () => void this.#lose());
  }

  /** The number of the last committed change. */
  get told(): number {
    return this.#told;
  }

  /** Resolves when the outcome of the commit in flight is known. */
  get answered(): Promise<void> {
    return this.#answered;
  }

  add(change: Change, turn: Turn): void {
    if (this.#beginsAnother(change, turn)) this.#close();
    this.#open.add(change, turn);
    if (change.operation.kind === 'remove') this.#noteRemoval(change, turn);
    const { changes, contentBytes, entryBytes } = this.#open;
    const isFull =
      changes.size >= limits.togetherOperationsMax ||
      contentBytes >= limits.mountGroupBytesMax ||
      entryBytes >= limits.mountGroupEntryBytesMax;
    if (isFull || this.#isDue) this.#close();
    else this.#cancel ??= this.#deps.clock.schedule(limits.mountTellMsMax, () => this.#close());
  }

  /** Returns a node's attributes for a program, and ensures that the commit will not change them. */
  show(node: KnownNode): NodeInfo {
    this.#open.pinTime(node);
    return node.info;
  }

  /** Waits until the queue is not full. Throws if a commit fails meanwhile. */
  async room(signal: AbortSignal): Promise<void> {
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
  async settle(upTo: number, signal: AbortSignal): Promise<void> {
    if (this.#told >= upTo) return;
    if (this.#closed.every(({ group }) => group.last < upTo)) this.#close();
    await this.#wait(() => this.#told >= upTo, signal);
  }

  isDurable(upTo: number): boolean {
    return this.#told >= upTo || this.#journal.synced >= upTo;
  }

  /** Waits until all changes up to `upTo` are durable: in the journal if possible, or else committed. */
  async sync(upTo: number, signal: AbortSignal): Promise<void> {
    while (!this.isDurable(upTo)) {
      // The journal has one stream for groups, which belongs to the next group to be committed.
      const last = this.#closed.at(-1)?.group.last;
      if (last !== undefined) {
        await this.settle(Math.min(upTo, last), signal);
        continue;
      }
      const journal = this.#journal;
      // `undo` and `trash` must know a command's removals after a sync. The next change would close that group anyway.
      if (!journal.isUsable || this.#open.operationId !== undefined) return this.settle(upTo, signal);
      let isOver = false;
      void journal.append().then(() => {
        isOver = true;
        this.#wake();
      });
      await this.#wait(() => isOver, signal);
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
  #beginsAnother({ operation, node }: Change, { operationId }: Turn): boolean {
    const { changes } = this.#open;
    if (changes.size === 0 || this.#open.operationId === operationId) return false;
    // A synced file goes to the trash, unless its remover was active before it was created: a database removes its
    // rollback file at every commit, and each new group would delay an `fsync`.
    if (operation.kind === 'remove' && this.#journal.hasRecords && this.#open.hasMade(node))
      return !this.#removals.has(operationId);
    if (this.#open.isUnmade(operation, node)) return false;
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs >= this.#turnsMs + limits.mountTellMsMax) [this.#turnsMs, this.#turns] = [nowMs, 0];
    this.#turns += 1;
    return this.#turns <= limits.mountCommandTurnsMax;
  }

  #noteRemoval({ node }: Change, { operationId }: Turn): void {
    const count = (this.#removals.get(operationId) ?? 0) + 1;
    if (this.#removals.size >= limits.mountRemoversMax) this.#removals.clear();
    this.#removals.set(operationId, count);
    if (node.info.kind === 'directory' && count > limits.mountSingleRemovalsMax) this.#open.joinRemovals();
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
      if (directory.timed <= group.last && directory.info.mtimeMs !== mtimeMs)
        directory.info = { ...directory.info, mtimeMs };
    }
    const closed: ClosedGroup = {
      group,
      journal,
      left: [...group.changes],
      stored: new Map(),
      storing: Promise.resolve(),
      partSize: limits.togetherOperationsMax,
    };
    // `#flushGroup` stores the content again and reports a failure.
    closed.storing = this.#store(closed, allShortcuts).catch(() => undefined);
    this.#closed.push(closed);
    if (!this.#telling) void this.#tellAll();
  }

  async #tellAll(): Promise<void> {
    const { lease, clock, ended, reached } = this.#deps;
    this.#telling = true;
    for (let next = this.#closed[0]; next !== undefined && !ended.aborted; next = this.#closed[0]) {
      try {
        await this.#tell(next);
        this.#closed.shift();
        this.#told = next.group.last;
        reached(next.group);
        if (this.#isDue) this.#close();
        this.#wake();
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        if (ended.aborted) break;
        // Unreachable trackers have not rejected the changes. Waiters have their own timeout for this case.
        if (!lease.isSilent) this.#fail(error);
        await sleep(limits.mountTellRestMs, clock, ended).catch(() => undefined);
      }
    }
    this.#telling = false;
  }

  async #tell(closed: ClosedGroup): Promise<void> {
    const { lease, abandoned, ended, told } = this.#deps;
    await closed.storing;
    await closed.journal.idle;
    for (let uploads = 0; closed.left.length > 0; ) {
      const part = closed.left.slice(0, closed.partSize);
      await this.#store(closed, noShortcuts);
      try {
        const operations = part.map((change) => {
          const content = closed.stored.get(change);
          return content === undefined || change.operation.kind !== 'publish'
            ? change.operation
            : { ...change.operation, content };
        });
        const operationId = closed.group.operationId as OperationId | undefined;
        const telling = lease.tell(operations, part.map(doneBefore), abandoned, operationId).then((index) => {
          closed.left = closed.left.slice(part.length);
          closed.journal.supersede();
          told(part, index);
        });
        this.#answered = telling.catch(() => undefined);
        await telling;
      } catch (error) {
        if (!isOffshoreError(error) || ended.aborted || error.row.retry !== 'never' || error.code === 'lease-lost')
          throw error;
        if (error.code === 'reupload' && uploads < limits.mountReuploadsMax) {
          uploads += 1;
          closed.stored.clear();
          await this.#renew(closed);
        } else {
          await this.#leaveOut(closed, part, error);
        }
      }
    }
    await closed.journal.clear();
  }

  /**
   * The bytes of large files are not in memory. A file whose chunks cannot be read keeps its stamp, and is eventually
   * rejected.
   */
  async #renew({ left, stored }: ClosedGroup): Promise<void> {
    const { manifests, ended } = this.#deps;
    for (const change of left) {
      const { operation } = change;
      if (manifests === undefined || operation.kind !== 'publish' || operation.content.kind !== 'chunked') continue;
      try {
        stored.set(change, await manifests.renew(operation.path, operation.content, ended));
      } catch (error) {
        if (!isOffshoreError(error, 'chunk-unreachable') && !isOffshoreError(error, 'chunk-corrupt')) throw error;
      }
    }
  }

  /** One rejected change must not block the others. Unless the error identifies it, bisection finds it. */
  async #leaveOut(closed: ClosedGroup, part: readonly GroupedChange[], error: OffshoreError): Promise<void> {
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
    closed.left = closed.left.filter((each) => each !== change);
    this.#deps.refused(change, error);
  }

  async #store(closed: ClosedGroup, shortcuts: Shortcuts): Promise<void> {
    const { contents, classDirectoryOf, ended } = this.#deps;
    const missing = closed.left.flatMap((change) => {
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
      ended,
      shortcuts,
    );
    for (const [i, { change }] of missing.entries()) {
      const content = stored[i];
      if (content === undefined) throw new OffshoreError('bad-answer', { reason: 'not every file was stored' });
      closed.stored.set(change, content);
    }
  }

  async #wait(isOver: () => boolean, signal: AbortSignal): Promise<void> {
    if (isOver()) return;
    if (this.#standing === 'lost') throw toAbortError(this.#deps.ended);
    await new Promise<void>((resolve, reject) => {
      let off = (): void => undefined;
      let stopLooking = (): void => undefined;
      const end = (finish: () => void): void => {
        off();
        stopLooking();
        this.#waiters.delete(waiter);
        finish();
      };
      const waiter: Waiter = { isOver, settle: () => end(resolve), fail: (error) => end(() => reject(error)) };
      this.#waiters.add(waiter);
      stopLooking = this.#whenSilentTooLong((error) => waiter.fail(error));
      off = onAbort(signal, () => waiter.fail(toAbortError(signal)));
    });
  }

  /** Only the waiter fails: the changes are still committed once the trackers respond again. */
  #whenSilentTooLong(fail: (error: OffshoreError) => void): CancelTimer {
    const { clock, lease } = this.#deps;
    const timeoutMs = limits.requestTimeoutMs;
    let cancel: CancelTimer = () => undefined;
    const lookAgain = (silentMs: number): void => {
      cancel = clock.schedule(limits.mountTellRestMs, () => {
        if (silentMs >= timeoutMs) fail(new OffshoreError('timeout', { timeoutMs }));
        else lookAgain(lease.isSilent ? silentMs + limits.mountTellRestMs : 0);
      });
    };
    lookAgain(0);
    return () => cancel();
  }

  /** Waits for the commit in flight: only the response shows whether it succeeded. */
  async #lose(): Promise<void> {
    const { ended, lost } = this.#deps;
    this.#cancel?.();
    await this.#answered;
    this.#standing = 'lost';
    lost([
      ...this.#closed.flatMap(({ journal, left }) => journal.unsynced(new Set(left))),
      ...this.#journal.unsynced(this.#open.changes),
    ]);
    this.#fail(toAbortError(ended));
  }

  #wake(): void {
    for (const waiter of [...this.#waiters]) if (waiter.isOver()) waiter.settle();
  }

  #fail(error: unknown): void {
    for (const waiter of [...this.#waiters]) waiter.fail(error);
  }
}
