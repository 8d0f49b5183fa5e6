// Tree leases for a MemoryRemoteFiles. There is no second client, so the test itself recalls or revokes a lease.

import { orAborted, toAbortError } from '../../src/async/abort.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { Ino, LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { TreeLeaseHandle, TreeLeases } from '../../src/client/tree-leases.ts';
import type { GroupedOperation, Operation, OperationId, Outcome } from '../../src/model/operation.ts';
import type { WriteBackInfo } from '../../src/model/tree-lease.ts';

export interface MemoryTreesDeps {
  readonly apply: (operation: Operation) => Outcome;
  readonly inoOf: (path: string) => Ino;
  readonly level: () => number;
}

export class MemoryTrees implements TreeLeases {
  readonly #deps: MemoryTreesDeps;
  /** The currently leased trees, by path. */
  readonly leased = new Map<string, MemoryTree>();

  constructor(deps: MemoryTreesDeps) {
    this.#deps = deps;
  }

  async take(path: string, signal: AbortSignal): Promise<TreeLeaseHandle | undefined> {
    if (signal.aborted) throw new OffshoreError('aborted');
    if (this.#deps.level() < 3) return undefined;
    if (this.leased.has(path)) throw new OffshoreError('busy', { path });
    const outcome = this.#deps.apply({ kind: 'take-lease', path });
    if (!outcome.ok && outcome.code === 'locked') return undefined;
    if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
    const { ino = 0 as Ino } = outcome;
    const tree = new MemoryTree({ top: this.#deps.inoOf(path), firstIno: ino }, this.#deps, () => {
      this.leased.delete(path);
    });
    this.leased.set(path, tree);
    return tree;
  }

  async discardJournals(): Promise<number> {
    return 0;
  }
}

export class MemoryTree implements TreeLeaseHandle {
  readonly top: Ino;
  /** Journals are tested against real trackers, in test/journal. */
  readonly hasJournal = false;
  readonly datesMoves = false;
  keptMs = 0;
  readonly #deps: MemoryTreesDeps;
  readonly #onDropped: () => void;
  readonly #recalled = new AbortController();
  readonly #lost = new AbortController();
  #nextIno: number;
  #outage: { readonly ended: Promise<void>; readonly reconnect: () => void } | undefined;
  /** Every flushed transaction, in order. `operationIds` holds the operation id of each. */
  readonly flushed: (readonly GroupedOperation[])[] = [];
  readonly operationIds: (OperationId | undefined)[] = [];
  /** Errors to inject into the next flushes, one per flush. */
  readonly failures: OffshoreError[] = [];

  constructor(lease: { readonly top: Ino; readonly firstIno: Ino }, deps: MemoryTreesDeps, onDropped: () => void) {
    this.top = lease.top;
    this.#nextIno = lease.firstIno;
    this.#deps = deps;
    this.#onDropped = onDropped;
  }

  get recalled(): AbortSignal {
    return this.#recalled.signal;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  timeoutMs: number = limits.requestTimeoutMs;

  get isSilent(): boolean {
    return this.#outage !== undefined;
  }

  async heard(signal: AbortSignal): Promise<void> {
    if (this.#lost.signal.aborted) throw toAbortError(this.#lost.signal);
    if (this.#outage !== undefined) await orAborted(this.#outage.ended, signal);
  }

  /** Simulates unreachable trackers until the returned function is called. */
  disconnect(): () => void {
    let reconnect = (): void => undefined;
    const ended = new Promise<void>((resolve, reject) => {
      reconnect = () => {
        this.#outage = undefined;
        if (this.#lost.signal.aborted) reject(toAbortError(this.#lost.signal));
        else resolve();
      };
    });
    ended.catch(() => undefined);
    this.#outage = { ended, reconnect };
    return reconnect;
  }

  /** Simulates another client accessing the tree. */
  recall(): void {
    this.#recalled.abort(new OffshoreError('leased'));
  }

  /** Simulates losing the lease to another client. */
  lose(): void {
    this.#drop();
    this.#lost.abort(new OffshoreError('lease-lost'));
    this.#outage?.reconnect();
  }

  async nextIno(signal: AbortSignal): Promise<Ino> {
    if (signal.aborted) throw new OffshoreError('aborted');
    await this.heard(signal);
    return this.maybeNextIno();
  }

  maybeNextIno(): Ino {
    this.#nextIno += 1;
    return (this.#nextIno - 1) as Ino;
  }

  async tell(
    operations: readonly GroupedOperation[],
    done: readonly WriteBackInfo[],
    signal: AbortSignal,
    operationId?: OperationId,
  ): Promise<LogIndex> {
    if (signal.aborted) throw new OffshoreError('aborted');
    await this.heard(signal);
    const failure = this.failures.shift();
    if (failure !== undefined) throw failure;
    const outcome = this.#deps.apply({ kind: 'together', operations, done });
    if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
    this.flushed.push(operations);
    this.operationIds.push(operationId);
    return outcome.index;
  }

  journalStream(): never {
    throw new OffshoreError('version-unsupported');
  }

  pinFor(ms: number): void {
    this.keptMs = ms;
  }

  async kept(): Promise<void> {}

  async forfeit(): Promise<void> {
    this.lose();
  }

  async release(): Promise<void> {
    this.#drop();
  }

  #drop(): void {
    this.#deps.apply({ kind: 'drop-lease', top: this.top });
    this.#onDropped();
  }
}
