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
import { randomId } from '../../base/random-id.ts';
import type { Rng } from '../../base/rng.ts';
import type { GroupedOperation, Operation, OperationId, Outcome } from '../../model/operation.ts';
import type { DoneBefore } from '../../model/tree-lease.ts';
import { leaseAnswer } from '../../protocol/lease-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { HeldTree, JournalStream } from '../held-tree.ts';
import type { ClientSession } from '../wire/session.ts';
import { ClusterStream } from './cluster-stream.ts';
import { LeasedNumbers } from './leased-numbers.ts';
import { type Moment, momentOf, msBetween } from './moment.ts';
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
  /** The time just before the request was sent. */
  readonly sent: Moment;
}

export class ClusterTree implements HeldTree {
  readonly #grant: TreeGrant;
  readonly #deps: ClusterTreeDeps;
  readonly #numbers: LeasedNumbers;
  readonly #recalled = new AbortController();
  readonly #lost = new AbortController();
  /** Aborts when the lease is lost or released. */
  readonly #ending = new AbortController();
  /** The send times of the last request that renewed the lease, and of the last that showed it was not recalled. */
  #renewed: Moment;
  #unrecalled: Moment;
  #isForfeited = false;
  #keptUntilMs = Number.NEGATIVE_INFINITY;
  #telling: Promise<unknown> | undefined;
  #over: Promise<void> = Promise.resolve();

  private constructor(grant: TreeGrant, deps: ClusterTreeDeps) {
    this.#grant = grant;
    this.#deps = deps;
    this.#renewed = grant.sent;
    this.#unrecalled = grant.sent;
    this.#numbers = new LeasedNumbers(grant.firstIno);
  }

  /** Starts to renew and watch the lease. */
  static hold(grant: TreeGrant, deps: ClusterTreeDeps): ClusterTree {
    const tree = new ClusterTree(grant, deps);
    tree.#over = tree.#live();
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

  get isEnding(): boolean {
    return this.#ending.signal.aborted;
  }

  /** Settles when no more requests will be sent for this lease. */
  get over(): Promise<void> {
    return this.#over;
  }

  get hasJournal(): boolean {
    return this.#grant.hasJournal;
  }

  get isSilent(): boolean {
    if (this.#isForfeited) return true;
    const now = momentOf(this.#deps.clock);
    const leftMs = Math.min(
      limits.treeLeaseMs - msBetween(this.#renewed, now),
      limits.treeRecallMs - msBetween(this.#unrecalled, now),
    );
    return leftMs <= limits.treeLeaseMarginMs;
  }

  async heard(signal: AbortSignal): Promise<void> {
    mustNotBeAborted(this.#ending.signal);
    while (this.isSilent) await this.#rest(signal);
  }

  async nextIno(signal: AbortSignal): Promise<Ino> {
    for (;;) {
      await this.heard(signal);
      const ino = this.#numbers.next();
      if (ino !== undefined) return ino;
      await this.#rest(signal);
    }
  }

  maybeNextIno(): Ino | undefined {
    return this.#numbers.next();
  }

  async tell(
    operations: readonly GroupedOperation[],
    done: readonly DoneBefore[],
    signal: AbortSignal,
    operationId?: OperationId,
  ): Promise<LogIndex> {
    mustNotBeAborted(this.#ending.signal);
    const group = { kind: 'together', operations, done } as const;
    const telling = runOne(group, this.#deps, signal, {
      until: 'answered',
      ...(operationId === undefined ? {} : { operationId }),
    });
    this.#telling = telling.catch(() => undefined);
    return this.#mustBeDone(await telling).index;
  }

  journalStream(): JournalStream {
    const { top, version: granted } = this.#grant;
    const ending = this.#ending.signal;
    return new ClusterStream({
      top,
      ending,
      witnesses: this.#deps.witnesses,
      log: async (append, signal) => {
        const operation = { kind: 'journal', top, granted, ...append } as const;
        return this.#mustBeDone(await runOne(operation, this.#deps, signal, { until: 'answered' })).version;
      },
    });
  }

  keepFor(ms: number): void {
    this.#keptUntilMs = Math.max(this.#keptUntilMs, this.#deps.clock.monotonicMs() + ms);
  }

  async kept(): Promise<void> {
    const { clock } = this.#deps;
    const leftMs = this.#keptUntilMs - clock.monotonicMs();
    if (leftMs > 0) await sleep(leftMs, clock, new AbortController().signal);
  }

  async forfeit(reason: OffshoreError, before?: Promise<unknown>): Promise<void> {
    this.#isForfeited = true;
    await before?.catch(() => undefined);
    await this.kept();
    // Retry until the trackers confirm: until then they would show this client the tree without its journal.
    while (!this.isEnding) {
      try {
        this.#mustBeDone(await runOne({ kind: 'drop-lease', top: this.top }, this.#deps, this.#ending.signal));
        this.#lose(reason);
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        if (error.code === 'key-refused') this.#lose(reason);
        await this.#rest(this.#ending.signal).catch(() => undefined);
      }
    }
  }

  async release(): Promise<void> {
    this.#ending.abort(notNeeded);
    await this.#over;
  }

  #mustBeDone(outcome: Outcome): Extract<Outcome, { ok: true }> {
    if (outcome.ok) return outcome;
    const error = new OffshoreError(outcome.code, outcome.details);
    if (outcome.code === 'lease-lost') this.#lose(error);
    throw error;
  }

  async #live(): Promise<void> {
    await Promise.all([this.#untilEnd(() => this.#keepRenewed()), this.#untilEnd(() => this.#listen())]);
    // A group that is in flight may still commit under the lease.
    await this.#telling;
    await this.kept();
    try {
      await runOne({ kind: 'drop-lease', top: this.top }, this.#deps, new AbortController().signal);
    } catch (error) {
      // A lease that cannot be released expires when another client wants the tree.
      if (!isOffshoreError(error)) throw error;
    }
  }

  async #untilEnd(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.#lose(error);
    }
  }

  /** Polls often, so that a machine that wakes from sleep renews immediately. */
  async #keepRenewed(): Promise<never> {
    const { clock } = this.#deps;
    for (;;) {
      await this.#rest(this.#ending.signal);
      if (msBetween(this.#renewed, momentOf(clock)) >= limits.treeRenewMs || this.#needsNumbers) await this.#renew();
    }
  }

  async #renew(): Promise<void> {
    const { top, version: granted } = this.#grant;
    const sent = momentOf(this.#deps.clock);
    const more = this.#needsNumbers ? { after: this.#numbers.largest } : {};
    try {
      const outcome = await runOne({ kind: 'renew-lease', top, granted, ...more }, this.#deps, this.#ending.signal);
      if (outcome.ok) {
        this.#renewed = sent;
        if (outcome.ino !== undefined) this.#numbers.add(outcome.ino);
      } else if (outcome.code === 'lease-lost') {
        this.#lose(this.#leaseLost());
      }
    } catch (error) {
      // Unresponsive trackers may respond to the next attempt.
      if (!isOffshoreError(error)) throw error;
    }
  }

  async #listen(): Promise<void> {
    const { trackers, clock } = this.#deps;
    const { signal } = this.#ending;
    while (!this.#recalled.signal.aborted) {
      const sent = momentOf(clock);
      const answer = await trackers.read('lease', { top: this.top }, leaseAnswer, signal).catch((error: unknown) => {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        return undefined;
      });
      if (answer === undefined) await this.#rest(signal);
      else if (answer.state === 'held') this.#unrecalled = sent;
      else if (answer.state === 'recalled')
        this.#recalled.abort(new OffshoreError('leased', { path: this.#grant.path }));
      else throw this.#leaseLost();
    }
  }

  get #needsNumbers(): boolean {
    return this.#numbers.left < limits.leasedInosMin;
  }

  /** Throws if the lease is lost or released meanwhile. */
  #rest(signal: AbortSignal): Promise<void> {
    return orAborted(sleep(limits.changePollMs, this.#deps.clock, this.#ending.signal), signal);
  }

  #leaseLost(): OffshoreError {
    return new OffshoreError('lease-lost', { path: this.#grant.path });
  }

  /** Does nothing if the lease is already released or lost. */
  #lose(error: OffshoreError): void {
    if (this.isEnding) return;
    this.#lost.abort(error);
    this.#ending.abort(error);
  }
}

/** Runs one operation in this client's session, exactly once. */
export async function runOne(
  operation: Operation,
  { session, rng }: Pick<ClusterTreeDeps, 'session' | 'rng'>,
  signal: AbortSignal,
  options: { readonly until?: 'answered'; readonly operationId?: OperationId } = {},
): Promise<Outcome> {
  const [outcome] = await session.run([operation], { operationId: randomId(rng) as OperationId, signal, ...options });
  return mustExist(outcome, 'every operation has an outcome');
}
