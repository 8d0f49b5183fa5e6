// Handles requests that touch a tree leased to another client: the leader recalls the lease, waits until it is released
// or expires, and then continues. A waiting request pins no state. Other trackers redirect to the leader.

import { Coalesce } from '../../async/coalesce.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ProposalUrgency } from '../../raft/driver/raft-status.ts';
import type { BatchCommand, CommandResult } from '../../storage/meta/core/command.ts';
import {
  leaseExpiryOf,
  isSealed,
  type TreeLease,
  treeLeasesFact,
} from '../../storage/meta/core/records/records-leases.ts';
import { type PathLookup, type Footprint, treesReached } from '../../storage/meta/core/leases/tree-footprint.ts';
import type { PinnedView } from '../../storage/meta/pinned-view.ts';
import type { MetaQueries } from '../../storage/meta/queries.ts';
import type { WakeUps } from './duties/wake-ups.ts';
import { mustLead } from './must-lead.ts';
import type { Committed, Proposer } from './proposer.ts';
import { metaMachine, readLocal, type TrackerRaft } from './tracker-raft.ts';

export interface TreeRecallsDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one' | 'clusterAge'>;
  readonly wakeUps: Pick<WakeUps, 'countOf' | 'sleep'>;
  readonly clock: Clock;
}

/** The reading client and the paths that it reads. Its own leases do not block it. */
export interface LeaseReadScope {
  readonly holder: string | undefined;
  readonly reach: Footprint;
}

type BatchedQuery<T> = (
  view: PinnedView,
  isUnleased: (lookup: () => PathLookup) => boolean,
  queries: MetaQueries,
) => Promise<T>;

/** The query's result, or the leased trees that block it. */
type ReadAttempt<T> = { readonly value: T } | { readonly trees: readonly Ino[] };

const recalledMessage = 'Another client holds a lease on this directory and has not released it yet';
const replayingMessage =
  'Pending changes from a mount in this directory cannot be committed yet (see `offshore repair --help`)';

export class TreeRecalls {
  readonly #deps: TreeRecallsDeps;
  /** However many requests wait for a lease, it is recalled once. */
  readonly #proposing = new Coalesce<string, void>();
  #waiting = 0;
  /** The state was already up to date at the last barrier. */
  #wasCurrent = false;

  constructor(deps: TreeRecallsDeps) {
    this.#deps = deps;
  }

  /** A linearizable read that sees all changes that other clients made in their leased trees. */
  async read<T>(
    { holder, reach }: LeaseReadScope,
    signal: AbortSignal,
    query: (queries: MetaQueries) => Promise<T>,
  ): Promise<{ readonly index: LogIndex; readonly value: T }> {
    const { raft, clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + limits.leaseReadWaitMs;
    for (;;) {
      const index = await raft.readBarrier(signal);
      const attempt = await readLocal(raft, async (queries): Promise<ReadAttempt<T>> => {
        const roots = this.#leases().flatMap((lease) => (lease.holder === holder ? [] : [lease.top]));
        const trees = roots.length === 0 ? [] : await queries.treesReached(reach, new Set(roots));
        return trees.length === 0 ? { value: await query(queries) } : { trees };
      });
      if ('value' in attempt) return { index, value: attempt.value };
      await this.#waitForRelease(attempt.trees, deadlineMs, signal);
    }
  }

  /**
   * Begins one barrier for many linearizable reads, so that it overlaps the parsing of their request. A read that reaches
   * another client's tree gets no result, so that the others need not wait.
   */
  beginReads(holder: string | undefined, signal: AbortSignal): <T>(query: BatchedQuery<T>) => Promise<T> {
    const { raft } = this.#deps;
    const barrier = raft.readBarrier(signal, 'now');
    barrier.catch(() => undefined);
    return async (query) => {
      const applied = metaMachine(raft).progress().index;
      // The query runs while the barrier's messages are in flight. Its result is used only if the barrier confirms its
      // state.
      const speculative = this.#wasCurrent ? this.#readUnleased(holder, query) : undefined;
      speculative?.catch(() => undefined);
      const isCurrent = applied >= (await barrier);
      this.#wasCurrent = isCurrent;
      return (isCurrent ? speculative : undefined) ?? this.#readUnleased(holder, query);
    };
  }

  /** Proposes the batch again, with the same sequence numbers, until no lease blocks it. */
  async change(batch: BatchCommand, signal: AbortSignal, urgency: ProposalUrgency): Promise<Committed<CommandResult>> {
    const deadlineMs = this.#deps.clock.monotonicMs() + limits.leaseChangeWaitMs;
    for (;;) {
      try {
        return await this.#deps.proposer.one(batch, signal, urgency);
      } catch (error) {
        if (!isOffshoreError(error, 'leased')) throw error;
        const { trees } = error.details;
        await this.#waitForRelease(
          Array.isArray(trees) ? trees.map((ino) => Number(ino) as Ino) : [],
          deadlineMs,
          signal,
        );
      }
    }
  }

  #readUnleased<T>(holder: string | undefined, query: BatchedQuery<T>): Promise<T> {
    const read = (queries: MetaQueries): Promise<T> =>
      queries.pinned((view) => {
        const leases = view.get(treeLeasesFact, 'only') ?? [];
        const roots = new Set(leases.flatMap((lease) => (lease.holder === holder ? [] : [lease.top])));
        const isUnleased = (lookup: () => PathLookup): boolean =>
          roots.size === 0 || treesReached(view, { looks: [lookup()] }, roots).size === 0;
        return query(view, isUnleased, queries);
      });
    return readLocal(this.#deps.raft, (queries) => queries.pointReads(read));
  }

  /** Waits until the current leases on these trees are gone. New leases may have been granted by then. */
  async #waitForRelease(trees: readonly Ino[], deadlineMs: number, signal: AbortSignal): Promise<void> {
    if (this.#waiting >= limits.leaseWaitersMax) throw new OffshoreError('overloaded', { waiting: this.#waiting });
    this.#waiting += 1;
    try {
      mustLead(this.#deps.raft);
      const blocking = this.#leases().filter(({ top }) => trees.includes(top));
      const isBlocking = (lease: TreeLease): boolean =>
        blocking.some(({ top, granted }) => top === lease.top && granted === lease.granted);
      let remaining: 'some' | 'none' = 'some';
      while (remaining === 'some') remaining = await this.#wait(isBlocking, deadlineMs, signal);
    } finally {
      this.#waiting -= 1;
    }
  }

  /** Takes one step: expires the leases, recalls them, or waits for a change. */
  async #wait(
    isBlocking: (lease: TreeLease) => boolean,
    deadlineMs: number,
    signal: AbortSignal,
  ): Promise<'some' | 'none'> {
    const { raft, proposer, wakeUps, clock } = this.#deps;
    const changes = wakeUps.countOf([treeLeasesFact]);
    const remaining = this.#leases().filter(isBlocking);
    if (remaining.length === 0) return 'none';
    const remainingMs = deadlineMs - clock.monotonicMs();
    if (remainingMs <= 0) throw retryHereError(raft, remaining.some(isSealed) ? replayingMessage : recalledMessage);
    const age = proposer.clusterAge();
    // Sealed leases are released by their replay.
    const active = remaining.filter((lease) => !isSealed(lease));
    const expired = active.filter((lease) => leaseExpiryOf(lease) <= age);
    const notRecalled = active.filter((lease) => lease.recalled === undefined);
    // The expiry is logged, so that a holder that returns learns that other clients had access.
    if (expired.length > 0) await this.#propose('expire-leases', expired, signal);
    else if (notRecalled.length > 0) await this.#propose('recall-leases', notRecalled, signal);
    else {
      const term = raft.leadership()?.term;
      const shouldWake = (): boolean =>
        wakeUps.countOf([treeLeasesFact]) !== changes || raft.leadership()?.term !== term;
      await wakeUps.sleep(
        Math.min(remainingMs, limits.leaseRecheckMs, ...active.map((lease) => leaseExpiryOf(lease) - age)),
        shouldWake,
        signal,
      );
    }
    return 'some';
  }

  async #propose(
    kind: 'recall-leases' | 'expire-leases',
    leases: readonly TreeLease[],
    signal: AbortSignal,
  ): Promise<void> {
    const roots = leases.map(({ top }) => top);
    try {
      await this.#proposing.run(`${kind} ${roots.join()}`, signal, async (inner) => {
        await this.#deps.proposer.one({ kind, tops: roots }, inner, 'frees');
      });
    } catch (error) {
      // The next check shows whether the entry was committed.
      if (!isOffshoreError(error, 'outcome-unknown')) throw error;
    }
  }

  #leases(): readonly TreeLease[] {
    return metaMachine(this.#deps.raft).treeLeases();
  }
}

/**
 * Responds before the client considers this tracker dead. On `not-leader`, clients of every release retry at the
 * tracker named in the error without penalizing either tracker, and show the message when they time out.
 */
export function retryHereError(raft: Pick<TrackerRaft, 'status'>, message: string): OffshoreError {
  const { id, members } = raft.status();
  const url = members.find((member) => member.id === id)?.url;
  return new OffshoreError(
    'not-leader',
    { ...(url === undefined ? {} : { leader: url }), reason: 'leased' },
    { message },
  );
}
