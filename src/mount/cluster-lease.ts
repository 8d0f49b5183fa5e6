// This machine's hold on one cluster lock, shared by all local programs. The lock is cached while no other mount waits
// for it, so that a program that locks a file repeatedly sends only one request. Waiting mounts queue on a second lock,
// `NAME/wanted`, and take turns in the order in which they acquired it.

import { onAbort, orAborted } from '../async/abort.ts';
import { Mutex } from '../async/mutex.ts';
import { sleep } from '../async/sleep.ts';
import type { Clock } from '../base/clock.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../base/errors.ts';
import type { LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { HeldLock, Locks } from '../client/locks.ts';
import type { LockHolder, LockMode } from '../model/lock.ts';
import { Refused } from './refused.ts';

export interface LeaseDeps {
  readonly locks: Locks;
  readonly clock: Clock;
  readonly warn: (text: string) => void;
}

/** How local programs use the lock. */
export interface LeaseUse {
  /** The strongest mode that a local program currently holds. */
  needed(): LockMode | undefined;
  /** Called on acquisition: other machines may have held the lock, so cached data may be stale. */
  begin(signal: AbortSignal): Promise<void>;
  /** Called before release: other machines must see local writes. */
  publish(): Promise<void>;
  /** Called when renewal has failed: another machine may already hold the lock. */
  lose(): void;
  /** Called when the lock has been fully released. */
  ended(): void;
}

export class ClusterLease {
  readonly #name: string;
  readonly #use: LeaseUse;
  readonly #deps: LeaseDeps;
  /** Serializes the requests for this lock. */
  readonly #turns = new Mutex({ waitersMax: limits.mountWaitersMax });
  readonly #ending = new AbortController();
  /** This mount's positions in the wait queue. */
  readonly #tickets = new Set<LogIndex>();
  #held: { readonly lock: HeldLock; readonly mode: LockMode } | undefined;
  #isWanted = false;
  #looking: Promise<void> | undefined;
  #usedMs = 0;
  #lookedMs = 0;
  #yieldedMs = Number.NEGATIVE_INFINITY;
  #refusedMs = Number.NEGATIVE_INFINITY;

  constructor(name: string, use: LeaseUse, deps: LeaseDeps) {
    this.#name = name;
    this.#use = use;
    this.#deps = deps;
  }

  /** Whether the lock is neither held, nor being acquired, nor known to be held elsewhere. */
  get isOver(): boolean {
    const isKnown = this.#deps.clock.monotonicMs() < this.#refusedMs + limits.mountLockIdleMs;
    return this.#held === undefined && !this.#turns.locked && !isKnown;
  }

  /** Whether local programs may lock the file in this mode without a request to the cluster. */
  covers(mode: LockMode): boolean {
    // While another mount waits, a program may only join a lock that a local program still holds.
    const isLeaving = this.#isWanted && this.#use.needed() === undefined;
    return !isLeaving && this.#held !== undefined && covers(this.#held.mode, mode);
  }

  /**
   * On return the lock covers `mode`, at least briefly. With `refuse`, it waits only as long as an idle mount needs to
   * release the lock; EAGAIN means that a program on another machine holds it.
   */
  async gain(mode: LockMode, conflict: 'refuse' | 'wait', signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const beganMs = clock.monotonicMs();
    const refusedAgoMs = beganMs - this.#refusedMs;
    if (conflict === 'refuse' && refusedAgoMs < limits.mountLockRefusedMs) throw new Refused('EAGAIN');
    // Programs retry in a loop. Once another machine is known to need the lock, fail sooner.
    const isKnown = refusedAgoMs < limits.mountLockIdleMs;
    const patienceMs = isKnown ? 2 * limits.mountLockRefusedMs : limits.mountLockPatienceMs;
    if (this.#isWanted) await this.#yield();
    if (beganMs >= this.#yieldedMs + limits.mountLockCourtesyMs && (await this.#take(mode, signal))) return;
    const ticket = await this.#queue(signal);
    try {
      for (let freeMs = 0; ; freeMs += limits.mountLockPollMs) {
        const { isFree, isFirst } = await this.#look(ticket, mode, signal);
        if (!isFree) freeMs = 0;
        const isTurn = isFirst || this.#use.needed() !== undefined || freeMs >= limits.mountLockCourtesyMs;
        if (isFree && isTurn && (await this.#take(mode, signal))) return;
        // Two mounts that both upgrade a shared lock would deadlock, so the later one backs off.
        const isStuck = !isFree && !isFirst && this.#use.needed() !== undefined;
        const isOver = isStuck || clock.monotonicMs() >= beganMs + patienceMs;
        if (conflict === 'refuse' && isOver) {
          this.#refusedMs = clock.monotonicMs();
          throw new Refused('EAGAIN');
        }
        // Other mounts may be waiting for the mode that this mount holds.
        if (!isFree) await this.#yield();
        await sleep(limits.mountLockPollMs, clock, signal);
      }
    } finally {
      void ticket.release().finally(() => this.#tickets.delete(ticket.taken));
    }
  }

  /** Called when a program unlocks. With `now`, the lock is not cached for the next program. */
  free(when: 'later' | 'now'): void {
    if (this.#held === undefined) return;
    this.#usedMs = this.#deps.clock.monotonicMs();
    if (when === 'now') this.#isWanted = true;
    if (this.#isWanted) void this.#yield();
    this.#looking ??= this.#lookOften().finally(() => {
      this.#looking = undefined;
    });
  }

  /** Releases the lock without publishing: the caller has already published everything. */
  async end(): Promise<void> {
    this.#ending.abort(new OffshoreError('aborted'));
    const held = this.#held;
    this.#held = undefined;
    await held?.lock.release();
  }

  async #queue(signal: AbortSignal): Promise<HeldLock> {
    const name = `${this.#name}/wanted`;
    const taking = this.#deps.locks.take(name, { mode: 'shared', waitMs: 0, signal: this.#ending.signal });
    try {
      const ticket = await orAborted(taking, signal);
      this.#tickets.add(ticket.taken);
      return ticket;
    } catch (error) {
      void taking.then((ticket) => ticket.release()).catch(() => undefined);
      throw error;
    }
  }

  /**
   * Acquires or upgrades the lock. Returns false if another machine holds it. If the program is interrupted, the
   * request continues and this machine keeps the lock, because the cluster may already have granted it.
   */
  #take(mode: LockMode, interrupted: AbortSignal): Promise<boolean> {
    const { signal } = this.#ending;
    const taking = this.#turns.run(signal, async () => {
      if (this.covers(mode)) return true;
      const held = this.#held;
      try {
        if (held === undefined) await this.#begin(mode, signal);
        else {
          await held.lock.change(mode, signal);
          if (this.#held === held) this.#held = { lock: held.lock, mode };
        }
        return this.covers(mode);
      } catch (error) {
        if (isOffshoreError(error, 'locked')) return false;
        // The cluster has reached its limit on locks.
        if (isOffshoreError(error, 'overloaded')) throw new Refused('ENOLCK');
        throw error;
      }
    });
    return orAborted(taking, interrupted);
  }

  async #begin(mode: LockMode, signal: AbortSignal): Promise<void> {
    const lock = await this.#deps.locks.take(this.#name, { mode, waitMs: 0, signal });
    try {
      await this.#use.begin(signal);
    } catch (error) {
      await lock.release();
      throw error;
    }
    if (this.#ending.signal.aborted) return lock.release();
    this.#held = { lock, mode };
    this.#isWanted = false;
    onAbort(lock.lost, () => {
      if (this.#held?.lock === lock) this.#held = undefined;
      this.#use.lose();
    });
    // Let local programs make progress before checking for waiters.
    this.#lookedMs = this.#deps.clock.monotonicMs();
    this.free('later');
  }

  /**
   * Releases or downgrades the lock as far as local programs allow. Returns false if it is kept because publishing
   * failed.
   */
  #yield(): Promise<boolean> {
    return this.#turns
      .run(this.#ending.signal, async () => {
        const held = this.#held;
        const needed = this.#use.needed();
        if (held === undefined || (needed !== undefined && covers(needed, held.mode))) return true;
        // From here on, programs that lock the file must acquire the cluster lock again.
        this.#held = needed === undefined ? undefined : { lock: held.lock, mode: needed };
        try {
          await this.#use.publish();
        } catch (error) {
          this.#deps.warn(`cannot release a lock until its file is saved: ${messageOf(error)}`);
          this.#isWanted = false;
          this.#held = held.lock.lost.aborted ? undefined : held;
          return false;
        }
        this.#isWanted = false;
        this.#yieldedMs = this.#deps.clock.monotonicMs();
        if (needed === undefined) await held.lock.release();
        else await held.lock.change(needed, this.#ending.signal);
        if (this.#held === undefined) this.#use.ended();
        return true;
      })
      .catch((error: unknown) => {
        if (isOffshoreError(error)) return false;
        throw error;
      });
  }

  /** While the lock is cached, polls for other mounts that wait for it. */
  async #lookOften(): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = this.#ending;
    for (;;) {
      const restMs = this.#lookedMs + limits.mountLockLookMs - clock.monotonicMs();
      if (restMs > 0) await sleep(restMs, clock, signal).catch(() => undefined);
      if (signal.aborted || this.#held === undefined) return;
      this.#lookedMs = clock.monotonicMs();
      const isIdle = clock.monotonicMs() >= this.#usedMs + limits.mountLockIdleMs;
      if (isIdle || (await this.#isWantedElsewhere(signal))) this.#isWanted = true;
      // A mode that is still in use is released when its holder unlocks.
      if (this.#isWanted && (await this.#yield())) return;
    }
  }

  async #isWantedElsewhere(signal: AbortSignal): Promise<boolean> {
    const waiting = await this.#deps.locks.list(`${this.#name}/wanted`, signal).catch(() => []);
    return waiting.some(({ taken }) => !this.#tickets.has(taken));
  }

  async #look(
    ticket: HeldLock,
    mode: LockMode,
    signal: AbortSignal,
  ): Promise<{ readonly isFree: boolean; readonly isFirst: boolean }> {
    const { locks } = this.#deps;
    const [waiting, holders] = await Promise.all([
      locks.list(`${this.#name}/wanted`, signal),
      locks.list(this.#name, signal),
    ]);
    const others = without(holders, this.#held?.lock);
    return {
      isFree: others.every((holder) => holder.mode === 'shared' && mode === 'shared'),
      isFirst: waiting.every(({ taken }) => taken >= ticket.taken),
    };
  }
}

function covers(held: LockMode, wish: LockMode): boolean {
  return held === 'exclusive' || wish === 'shared';
}

function without(holders: readonly LockHolder[], own: HeldLock | undefined): readonly LockHolder[] {
  const at = holders.findIndex(({ taken }) => taken === own?.taken);
  return at < 0 ? holders : holders.toSpliced(at, 1);
}
