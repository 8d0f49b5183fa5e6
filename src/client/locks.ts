// Port: advisory locks; and the cluster's implementation. A lock that was taken is renewed until it is given back. When renewing fails for as long as
// the lease, measured from before the last request that worked, the holder is told: by then somebody else may have it.

import { within } from '../async/deadline.ts';
import { Mutex } from '../async/mutex.ts';
import { sleep } from '../async/sleep.ts';
import type { Clock } from '../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { Rng } from '../base/rng.ts';
import type { LockHolder, LockMode } from '../model/lock.ts';
import type { OperationId, Outcome } from '../model/operation.ts';
import { locksAnswer } from '../protocol/namespace-api.ts';
import { randomId } from '../base/random-id.ts';
import type { ClientSession } from './wire/session.ts';
import type { TrackerClient } from '../rpc/tracker-client.ts';
import type { EditLock } from '../model/edit-lock.ts';
import { editLocksAnswer } from '../protocol/console-api.ts';

export interface LockWish {
  readonly mode: LockMode;
  /** How long to wait for others; then `locked`. */
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

export interface HeldLock {
  /** Larger than that of every earlier holder: whoever stores it beside data can refuse those who come late. */
  readonly taken: LogIndex;
  /** Aborts when the lock may be somebody else's by now. */
  readonly lost: AbortSignal;
  /** Keeps it all the while; throws `locked`, and leaves it as it was, when others are in the way. */
  change(mode: LockMode, signal: AbortSignal): Promise<void>;
  release(): Promise<void>;
}

export interface Locks {
  take(path: string, wish: LockWish): Promise<HeldLock>;
  list(path: string | undefined, signal: AbortSignal): Promise<readonly LockHolder[]>;
  /** The locks of WebDAV on a path, above it and below it. */
  editLocks(path: string, signal: AbortSignal): Promise<readonly EditLock[]>;
}

export interface ClusterLocksDeps {
  readonly trackers: TrackerClient;
  readonly session: ClientSession;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** A lock that was taken. Requests about it go one by one: a renewal names the mode too. */
interface Holding {
  readonly owner: string;
  readonly sentMs: number;
  readonly taken: LogIndex;
  readonly requests: Mutex;
  mode: LockMode;
}

export class ClusterLocks implements Locks {
  readonly #deps: ClusterLocksDeps;

  constructor(deps: ClusterLocksDeps) {
    this.#deps = deps;
  }

  async take(path: string, wish: LockWish): Promise<HeldLock> {
    const { clock, rng } = this.#deps;
    const owner = randomId(rng);
    const endMs = clock.monotonicMs() + wish.waitMs;
    for (;;) {
      const sentMs = clock.monotonicMs();
      const outcome = await this.#ask(path, { owner, mode: wish.mode }, wish.signal);
      // An answer as late as the end of the lease says nothing about now. Asking again renews it, if nobody was faster.
      if (outcome.ok && clock.monotonicMs() >= sentMs + limits.lockLeaseMs) continue;
      if (outcome.ok) return this.#hold(path, { owner, mode: wish.mode, sentMs, taken: outcome.version ?? outcome.index, requests: new Mutex({ waitersMax: 100 }) });
      if (outcome.code !== 'locked' || clock.monotonicMs() >= endMs) throw new OffshoreError(outcome.code, { path, ...outcome.details });
      await this.#whileHeld(path, wish, endMs);
    }
  }

  async list(path: string | undefined, signal: AbortSignal): Promise<readonly LockHolder[]> {
    return (await this.#deps.trackers.read('locks', { path }, locksAnswer, signal)).locks;
  }

  async editLocks(path: string, signal: AbortSignal): Promise<readonly EditLock[]> {
    return (await this.#deps.trackers.read('editLocks', { path }, editLocksAnswer, signal)).locks;
  }

  /** Reads cost the log nothing, so that many may wait. A lease that runs out while nobody writes ends by the next try. */
  async #whileHeld(path: string, wish: LockWish, endMs: number): Promise<void> {
    const { clock } = this.#deps;
    const triesAgainMs = clock.monotonicMs() + limits.lockRenewMs;
    while (clock.monotonicMs() < Math.min(endMs, triesAgainMs)) {
      await sleep(limits.lockPollMs, clock, wish.signal);
      const holders = await this.list(path, wish.signal);
      if (holders.every(({ mode }) => mode === 'shared' && wish.mode === 'shared')) return;
    }
  }

  #hold(path: string, held: Holding): HeldLock {
    const lost = new AbortController();
    const ending = new AbortController();
    const renewing = this.#renew(path, held, ending.signal).catch((error: unknown) => {
      if (!ending.signal.aborted) lost.abort(error);
    });
    return {
      taken: held.taken, lost: lost.signal,
      change: (mode, signal) => held.requests.run(signal, async () => {
        // A shared lock may be one before the answer comes, an exclusive one only afterwards.
        if (mode === 'shared') held.mode = mode;
        const outcome = await this.#ask(path, { owner: held.owner, mode }, signal);
        if (!outcome.ok) throw new OffshoreError(outcome.code, { path, ...outcome.details });
        if (isAnother(outcome, held)) throw new OffshoreError('locked', { path }, { message: 'The lock was lost' });
        held.mode = mode;
      }),
      release: async () => {
        ending.abort(new OffshoreError('aborted'));
        await renewing;
        const operationId = randomId(this.#deps.rng) as OperationId;
        // A lock that cannot be given back now ends with its lease.
        await this.#deps.session.run([{ kind: 'drop-lock', path, owner: held.owner }], { operationId, signal: new AbortController().signal }).catch((error: unknown) => {
          if (!isOffshoreError(error)) throw error;
        });
      },
    };
  }

  /** Ends by throwing: when it is told to, or when the lock is lost. */
  async #renew(path: string, held: Holding, signal: AbortSignal): Promise<never> {
    const { clock } = this.#deps;
    for (let validMs = held.sentMs + limits.lockLeaseMs; ;) {
      await sleep(Math.min(limits.lockRenewMs, validMs - clock.monotonicMs()), clock, signal);
      const sentMs = clock.monotonicMs();
      const outcome = await within(signal, Math.max(1, validMs - sentMs), clock, (inner) => held.requests.run(inner, () => this.#ask(path, held, inner))).catch((error: unknown) => {
        if (isOffshoreError(error) && !signal.aborted) return undefined;
        throw error;
      });
      if (outcome?.ok === true && !isAnother(outcome, held)) validMs = sentMs + limits.lockLeaseMs;
      else if (outcome?.ok === true || outcome?.code === 'locked' || clock.monotonicMs() >= validMs) throw new OffshoreError('locked', { path }, { message: 'The lock was lost' });
    }
  }

  async #ask(path: string, { owner, mode }: { readonly owner: string; readonly mode: LockMode }, signal: AbortSignal): Promise<Outcome> {
    const operationId = randomId(this.#deps.rng) as OperationId;
    const [outcome] = await this.#deps.session.run([{ kind: 'take-lock', path, owner, mode }], { operationId, signal });
    if (outcome === undefined) throw new OffshoreError('bad-answer', { path });
    return outcome;
  }
}

/** The lock was taken anew: it had ended, while this machine slept for example, and others may have had it meanwhile. */
function isAnother(outcome: Extract<Outcome, { ok: true }>, { taken }: Holding): boolean {
  return outcome.version !== undefined && outcome.version !== taken;
}
