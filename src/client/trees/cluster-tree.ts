// A tree that this client holds: renews and watches the lease, prefetches inode numbers, and commits changes. The
// client stops changing the tree (`isSilent`) before the trackers can admit another client, because it measures time
// from when each request was sent. Only the trackers know whether they did admit one.

import { mustNotBeAborted, notNeeded, orAborted } from '../../async/abort.ts';
import { sleep } from '../../async/sleep.ts';
import { mustExist } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { orderedId } from '../../base/random-id.ts';
import type { Rng } from '../../base/rng.ts';
import type { GroupedOperation, Operation, OperationId, Outcome } from '../../model/operation.ts';
import type { WriteBackInfo } from '../../model/tree-lease.ts';
import { leaseAnswer } from '../../protocol/lease-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { TreeLeaseHandle, JournalWriter } from '../tree-leases.ts';
import type { ClientSession } from '../wire/session.ts';
import { ClusterStream } from './cluster-stream.ts';
import { ReservedInodes } from './reserved-inodes.ts';
import { type ClockReading, readClocks, msBetween } from './clock-reading.ts';
import type { Witnesses } from './witnesses.ts';

export interface ClusterTreeDeps {
  readonly trackers: TrackerClient;
  /** Used only for leases and flushes, so that a change that is waiting for another client cannot block them. */
  readonly session: ClientSession;
  readonly witnesses: Witnesses;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** A lease as it was granted. */
export interface TreeGrant {
  readonly path: string;
  readonly top: Ino;
  /** The index at which the lease was granted. A lease that is taken again has another version. */
  readonly version: LogIndex;
  readonly firstIno: Ino;
  readonly hasJournal: boolean;
  readonly datesMoves: boolean;
  /** The time just before the request was sent. */
  readonly sent: ClockReading;
}

export class ClusterTree implements TreeLeaseHandle {
  readonly #grant: TreeGrant;
  readonly #deps: ClusterTreeDeps;
  readonly #inodes: ReservedInodes;
  readonly #recalled = new AbortController();
  readonly #lost = new AbortController();
  /** Aborts when the lease is lost or released. */
  readonly #lifetime = new AbortController();
  /** The send times of the last request that renewed the lease, and of the last that showed it was not recalled. */
  #renewed: ClockReading;
  #unrecalled: ClockReading;
  #isForfeited = false;
  #pinnedUntilMs = Number.NEGATIVE_INFINITY;
  #committing: Promise<unknown> | undefined;
  #closed: Promise<void> = Promise.resolve();

  private constructor(grant: TreeGrant, deps: ClusterTreeDeps) {
    this.#grant = grant;
    this.#deps = deps;
    this.#renewed = grant.sent;
    this.#unrecalled = grant.sent;
    this.#inodes = new ReservedInodes(grant.firstIno);
  }

  /** Starts to renew and watch the lease. */
  static hold(grant: TreeGrant, deps: ClusterTreeDeps): ClusterTree {
    const tree = new ClusterTree(grant, deps);
    tree.#closed = tree.#run();
    return tree;
  }

  get top(): Ino {
    return this.#grant.top;
  }

  get recalled(): AbortSignal {
    return this.#recalled.signal;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  get isClosing(): boolean {
    return this.#lifetime.signal.aborted;
  }

  /** Settles when no more requests will be sent for this lease. */
  get closed(): Promise<void> {
    return this.#closed;
  }

  get datesMoves(): boolean {
    return this.#grant.datesMoves;
  }

  get hasJournal(): boolean {
    return this.#grant.hasJournal;
  }

  get timeoutMs(): number {
    return this.#deps.trackers.timeoutMs;
  }

  get isSilent(): boolean {
    if (this.#isForfeited) return true;
    const now = readClocks(this.#deps.clock);
    const remainingMs = Math.min(
      limits.treeLeaseMs - msBetween(this.#renewed, now),
      limits.treeRecallMs - msBetween(this.#unrecalled, now),
    );
    return remainingMs <= limits.treeLeaseMarginMs;
  }

  async heard(signal: AbortSignal): Promise<void> {
    mustNotBeAborted(this.#lifetime.signal);
    while (this.isSilent) await this.#pause(signal);
  }

  async nextIno(signal: AbortSignal): Promise<Ino> {
    for (;;) {
      await this.heard(signal);
      const ino = this.#inodes.next();
      if (ino !== undefined) return ino;
      await this.#pause(signal);
    }
  }

  maybeNextIno(): Ino | undefined {
    return this.#inodes.next();
  }

  async tell(
    operations: readonly GroupedOperation[],
    done: readonly WriteBackInfo[],
    signal: AbortSignal,
    operationId?: OperationId,
  ): Promise<LogIndex> {
    mustNotBeAborted(this.#lifetime.signal);
    const group = { kind: 'together', operations, done } as const;
    const committing = runOne(group, this.#deps, signal, {
      until: 'answered',
      ...(operationId === undefined ? {} : { operationId }),
    });
    this.#committing = committing.catch(() => undefined);
    return this.#mustSucceed(await committing).index;
  }

  journalStream(): JournalWriter {
    const { top, version: granted } = this.#grant;
    const leaseSignal = this.#lifetime.signal;
    return new ClusterStream({
      top,
      leaseSignal,
      witnesses: this.#deps.witnesses,
      log: async (append, signal) => {
        const operation = { kind: 'journal', top, granted, ...append } as const;
        return this.#mustSucceed(await runOne(operation, this.#deps, signal, { until: 'answered' })).version;
      },
    });
  }

  pinFor(ms: number): void {
    this.#pinnedUntilMs = Math.max(this.#pinnedUntilMs, this.#deps.clock.monotonicMs() + ms);
  }

  async kept(): Promise<void> {
    const { clock } = this.#deps;
    const remainingMs = this.#pinnedUntilMs - clock.monotonicMs();
    if (remainingMs > 0) await sleep(remainingMs, clock, new AbortController().signal);
  }

  async forfeit(reason: OffshoreError, before?: Promise<unknown>): Promise<void> {
    this.#isForfeited = true;
    await before?.catch(() => undefined);
    await this.kept();
    // Retry until the trackers confirm: until then they would show this client the tree without its journal.
    while (!this.isClosing) {
      try {
        this.#mustSucceed(await runOne({ kind: 'drop-lease', top: this.top }, this.#deps, this.#lifetime.signal));
        this.#markLost(reason);
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        if (error.code === 'key-refused') this.#markLost(reason);
        await this.#pause(this.#lifetime.signal).catch(() => undefined);
      }
    }
  }

  async release(): Promise<void> {
    this.#lifetime.abort(notNeeded);
    await this.#closed;
  }

  #mustSucceed(outcome: Outcome): Extract<Outcome, { ok: true }> {
    if (outcome.ok) return outcome;
    const error = new OffshoreError(outcome.code, outcome.details);
    if (outcome.code === 'lease-lost') this.#markLost(error);
    throw error;
  }

  async #run(): Promise<void> {
    await Promise.all([
      this.#runUntilClosed(() => this.#keepRenewed()),
      this.#runUntilClosed(() => this.#watchForRecall()),
    ]);
    // A group that is in flight may still commit under the lease.
    await this.#committing;
    await this.kept();
    try {
      await runOne({ kind: 'drop-lease', top: this.top }, this.#deps, new AbortController().signal);
    } catch (error) {
      // A lease that cannot be released expires when another client wants the tree.
      if (!isOffshoreError(error)) throw error;
    }
  }

  async #runUntilClosed(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.#markLost(error);
    }
  }

  /** Polls often, so that a machine that wakes from sleep renews immediately. */
  async #keepRenewed(): Promise<never> {
    const { clock } = this.#deps;
    for (;;) {
      await this.#pause(this.#lifetime.signal);
      if (msBetween(this.#renewed, readClocks(clock)) >= limits.treeRenewMs || this.#needsInodes) await this.#renew();
    }
  }

  async #renew(): Promise<void> {
    const { top, version: granted } = this.#grant;
    const sent = readClocks(this.#deps.clock);
    const reservation = this.#needsInodes ? { after: this.#inodes.largest } : {};
    try {
      const outcome = await runOne(
        { kind: 'renew-lease', top, granted, ...reservation },
        this.#deps,
        this.#lifetime.signal,
      );
      if (outcome.ok) {
        this.#renewed = sent;
        if (outcome.ino !== undefined) this.#inodes.add(outcome.ino);
      } else if (outcome.code === 'lease-lost') {
        this.#markLost(this.#leaseLostError());
      }
    } catch (error) {
      // Unresponsive trackers may respond to the next attempt.
      if (!isOffshoreError(error)) throw error;
    }
  }

  async #watchForRecall(): Promise<void> {
    const { trackers, clock } = this.#deps;
    const { signal } = this.#lifetime;
    while (!this.#recalled.signal.aborted) {
      const sent = readClocks(clock);
      const response = await trackers.read('lease', { top: this.top }, leaseAnswer, signal).catch((error: unknown) => {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        return undefined;
      });
      if (response === undefined) await this.#pause(signal);
      else if (response.state === 'held') this.#unrecalled = sent;
      else if (response.state === 'recalled')
        this.#recalled.abort(new OffshoreError('leased', { path: this.#grant.path }));
      else throw this.#leaseLostError();
    }
  }

  get #needsInodes(): boolean {
    return this.#inodes.remaining < limits.leasedInosMin;
  }

  /** Throws if the lease is lost or released meanwhile. */
  #pause(signal: AbortSignal): Promise<void> {
    return orAborted(sleep(limits.changePollMs, this.#deps.clock, this.#lifetime.signal), signal);
  }

  #leaseLostError(): OffshoreError {
    return new OffshoreError('lease-lost', { path: this.#grant.path });
  }

  /** Does nothing if the lease is already released or lost. */
  #markLost(error: OffshoreError): void {
    if (this.isClosing) return;
    this.#lost.abort(error);
    this.#lifetime.abort(error);
  }
}

/** Runs one operation in this client's session, exactly once. */
export async function runOne(
  operation: Operation,
  { session, rng, clock }: Pick<ClusterTreeDeps, 'session' | 'rng' | 'clock'>,
  signal: AbortSignal,
  options: { readonly until?: 'answered'; readonly operationId?: OperationId } = {},
): Promise<Outcome> {
  const [outcome] = await session.run([operation], {
    operationId: orderedId(rng, clock) as OperationId,
    signal,
    ...options,
  });
  return mustExist(outcome, 'every operation has an outcome');
}
