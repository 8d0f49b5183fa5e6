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
import { ErrnoError } from './errno-error.ts';

export interface CachedLockDeps {
  readonly locks: Locks;
  readonly clock: Clock;
  readonly warn: (text: string) => void;
}

/** How local programs use the lock. */
export interface LockCallbacks {
  /** The strongest mode that a local program currently holds. */
  neededMode(): LockMode | undefined;
  /** Called on acquisition: other machines may have held the lock, so cached data may be stale. */
  onAcquired(signal: AbortSignal): Promise<void>;
  /** Called before release: other machines must see local writes. */
  publish(): Promise<void>;
  /** Called when renewal has failed: another machine may already hold the lock. */
  onLost(): void;
  /** Called when the lock has been fully released. */
  onReleased(): void;
}

export class CachedLock {
  readonly #name: string;
  readonly #callbacks: LockCallbacks;
  readonly #deps: CachedLockDeps;
  /** Serializes the requests for this lock. */
  readonly #mutex = new Mutex({ waitersMax: limits.mountWaitersMax });
  readonly #lifetime = new AbortController();
  /** This mount's positions in the wait queue. */
  readonly #tickets = new Set<LogIndex>();
  #held: { readonly lock: HeldLock; readonly mode: LockMode } | undefined;
  #shouldYield = false;
  #polling: Promise<void> | undefined;
  #usedMs = 0;
  #polledMs = 0;
  #yieldedMs = Number.NEGATIVE_INFINITY;
  #refusedMs = Number.NEGATIVE_INFINITY;

  constructor(name: string, callbacks: LockCallbacks, deps: CachedLockDeps) {
    this.#name = name;
    this.#callbacks = callbacks;
    this.#deps = deps;
  }

  /** Whether the lock is neither held, nor being acquired, nor known to be held elsewhere. */
  get isUnused(): boolean {
    const wasRecentlyRefused = this.#deps.clock.monotonicMs() < this.#refusedMs + limits.mountLockIdleMs;
    return this.#held === undefined && !this.#mutex.locked && !wasRecentlyRefused;
  }

  /** Whether local programs may lock the file in this mode without a request to the cluster. */
  covers(mode: LockMode): boolean {
    // While another mount waits, a program may only join a lock that a local program still holds.
    const isYielding = this.#shouldYield && this.#callbacks.neededMode() === undefined;
    return !isYielding && this.#held !== undefined && covers(this.#held.mode, mode);
  }

  /**
   * On return the lock covers `mode`, at least briefly. With `refuse`, it waits only as long as an idle mount needs to
   * release the lock; EAGAIN means that a program on another machine holds it.
   */
  async acquire(mode: LockMode, conflict: 'refuse' | 'wait', signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const startedMs = clock.monotonicMs();
    const refusedAgoMs = startedMs - this.#refusedMs;
    if (conflict === 'refuse' && refusedAgoMs < limits.mountLockRefusedMs) throw new ErrnoError('EAGAIN');
    // Programs retry in a loop. Once another machine is known to need the lock, fail sooner.
    const wasRecentlyRefused = refusedAgoMs < limits.mountLockIdleMs;
    const timeoutMs = wasRecentlyRefused ? 2 * limits.mountLockRefusedMs : limits.mountLockPatienceMs;
    if (this.#shouldYield) await this.#yield();
    if (startedMs >= this.#yieldedMs + limits.mountLockCourtesyMs && (await this.#tryAcquire(mode, signal))) return;
    const ticket = await this.#enqueue(signal);
    try {
      for (let freeMs = 0; ; freeMs += limits.mountLockPollMs) {
        const { isFree, isFirst } = await this.#readLockState(ticket, mode, signal);
        if (!isFree) freeMs = 0;
        const mayAcquire =
          isFirst || this.#callbacks.neededMode() !== undefined || freeMs >= limits.mountLockCourtesyMs;
        if (isFree && mayAcquire && (await this.#tryAcquire(mode, signal))) return;
        // Two mounts that both upgrade a shared lock would deadlock, so the later one backs off.
        const wouldDeadlock = !isFree && !isFirst && this.#callbacks.neededMode() !== undefined;
        const shouldFail = wouldDeadlock || clock.monotonicMs() >= startedMs + timeoutMs;
        if (conflict === 'refuse' && shouldFail) {
          this.#refusedMs = clock.monotonicMs();
          throw new ErrnoError('EAGAIN');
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
  onUnlock(when: 'later' | 'now'): void {
    if (this.#held === undefined) return;
    this.#usedMs = this.#deps.clock.monotonicMs();
    if (when === 'now') this.#shouldYield = true;
    if (this.#shouldYield) void this.#yield();
    this.#polling ??= this.#pollForWaiters().finally(() => {
      this.#polling = undefined;
    });
  }

  /** Releases the lock without publishing: the caller has already published everything. */
  async close(): Promise<void> {
    this.#lifetime.abort(new OffshoreError('aborted'));
    const held = this.#held;
    this.#held = undefined;
    await held?.lock.release();
  }

  async #enqueue(signal: AbortSignal): Promise<HeldLock> {
    const name = `${this.#name}/wanted`;
    const acquiring = this.#deps.locks.take(name, { mode: 'shared', waitMs: 0, signal: this.#lifetime.signal });
    try {
      const ticket = await orAborted(acquiring, signal);
      this.#tickets.add(ticket.taken);
      return ticket;
    } catch (error) {
      void acquiring.then((ticket) => ticket.release()).catch(() => undefined);
      throw error;
    }
  }

  /**
   * Acquires or upgrades the lock. Returns false if another machine holds it. If the program is interrupted, the
   * request continues and this machine keeps the lock, because the cluster may already have granted it.
   */
  #tryAcquire(mode: LockMode, interrupted: AbortSignal): Promise<boolean> {
    const { signal } = this.#lifetime;
    const acquiring = this.#mutex.run(signal, async () => {
      if (this.covers(mode)) return true;
      const held = this.#held;
      try {
        if (held === undefined) await this.#acquireNew(mode, signal);
        else {
          await held.lock.change(mode, signal);
          if (this.#held === held) this.#held = { lock: held.lock, mode };
        }
        return this.covers(mode);
      } catch (error) {
        if (isOffshoreError(error, 'locked')) return false;
        // The cluster has reached its limit on locks.
        if (isOffshoreError(error, 'overloaded')) throw new ErrnoError('ENOLCK');
        throw error;
      }
    });
    return orAborted(acquiring, interrupted);
  }

  async #acquireNew(mode: LockMode, signal: AbortSignal): Promise<void> {
    const lock = await this.#deps.locks.take(this.#name, { mode, waitMs: 0, signal });
    try {
      await this.#callbacks.onAcquired(signal);
    } catch (error) {
      await lock.release();
      throw error;
    }
    if (this.#lifetime.signal.aborted) return lock.release();
    this.#held = { lock, mode };
    this.#shouldYield = false;
    onAbort(lock.lost, () => {
      if (this.#held?.lock === lock) this.#held = undefined;
      this.#callbacks.onLost();
    });
    // Let local programs make progress before checking for waiters.
    this.#polledMs = this.#deps.clock.monotonicMs();
    this.onUnlock('later');
  }

  /**
   * Releases or downgrades the lock as far as local programs allow. Returns false if it is kept because publishing
   * failed.
   */
  #yield(): Promise<boolean> {
    return this.#mutex
      .run(this.#lifetime.signal, async () => {
        const held = this.#held;
        const needed = this.#callbacks.neededMode();
        if (held === undefined || (needed !== undefined && covers(needed, held.mode))) return true;
        // From here on, programs that lock the file must acquire the cluster lock again.
        this.#held = needed === undefined ? undefined : { lock: held.lock, mode: needed };
        try {
          await this.#callbacks.publish();
        } catch (error) {
          this.#deps.warn(`cannot release a lock until its file is saved: ${messageOf(error)}`);
          this.#shouldYield = false;
          this.#held = held.lock.lost.aborted ? undefined : held;
          return false;
        }
        this.#shouldYield = false;
        this.#yieldedMs = this.#deps.clock.monotonicMs();
        if (needed === undefined) await held.lock.release();
        else await held.lock.change(needed, this.#lifetime.signal);
        if (this.#held === undefined) this.#callbacks.onReleased();
        return true;
      })
      .catch((error: unknown) => {
        if (isOffshoreError(error)) return false;
        throw error;
      });
  }

  /** While the lock is cached, polls for other mounts that wait for it. */
  async #pollForWaiters(): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = this.#lifetime;
    for (;;) {
      const delayMs = this.#polledMs + limits.mountLockLookMs - clock.monotonicMs();
      if (delayMs > 0) await sleep(delayMs, clock, signal).catch(() => undefined);
      if (signal.aborted || this.#held === undefined) return;
      this.#polledMs = clock.monotonicMs();
      const isIdle = clock.monotonicMs() >= this.#usedMs + limits.mountLockIdleMs;
      if (isIdle || (await this.#hasRemoteWaiters(signal))) this.#shouldYield = true;
      // A mode that is still in use is released when its holder unlocks.
      if (this.#shouldYield && (await this.#yield())) return;
    }
  }

  async #hasRemoteWaiters(signal: AbortSignal): Promise<boolean> {
    const waiting = await this.#deps.locks.list(`${this.#name}/wanted`, signal).catch(() => []);
    return waiting.some(({ taken }) => !this.#tickets.has(taken));
  }

  async #readLockState(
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

function covers(held: LockMode, requested: LockMode): boolean {
  return held === 'exclusive' || requested === 'shared';
}

function without(holders: readonly LockHolder[], own: HeldLock | undefined): readonly LockHolder[] {
  const at = holders.findIndex(({ taken }) => taken === own?.taken);
  return at < 0 ? holders : holders.toSpliced(at, 1);
}
