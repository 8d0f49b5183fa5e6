// How many bytes of request bodies one server holds at once (G6): more is refused, so that many senders cannot exhaust memory.
// One user gets at most three quarters of these bytes, half while other users need some, and half of the server's connections.

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';

/** What one user has under way. */
interface Share {
  requests: number;
  bytes: number;
}

/** Shared by all requests of a server. */
export class BodyPool {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #shares = new Map<string, Share>();
  #bytes = 0;
  /** The last user whose body found no room although the user had less than half. */
  #waiting: { readonly user: string; readonly untilMs: number } | undefined;

  constructor(deps: { readonly clock: Pick<Clock, 'monotonicMs'> }) {
    this.#clock = deps.clock;
  }

  get bytesInFlight(): number {
    return this.#bytes;
  }

  /** Throws `overloaded` when the user has too many requests under way. */
  enter(user: string): void {
    const share = this.#shares.get(user) ?? { requests: 0, bytes: 0 };
    if (share.requests >= limits.connectionsMax / 2) throw new OffshoreError('overloaded', { resource: 'requests of one user' });
    share.requests += 1;
    this.#shares.set(user, share);
  }

  /** Throws `overloaded` when there is no room. A body is always let in when it is alone. */
  take(bytes: number, user?: string): void {
    const bytesMax = limits.requestBodyBytesInFlightMax;
    const share = user === undefined ? undefined : this.#shares.get(user);
    const isGreedy = share !== undefined && share.bytes > 0 && share.bytes + bytes > bytesMax / 2;
    const isFull = this.#bytes > 0 && this.#bytes + bytes > bytesMax;
    const nowMs = isGreedy || isFull ? this.#clock.monotonicMs() : 0;
    if (isFull && !isGreedy && user !== undefined) this.#waiting = { user, untilMs: nowMs + limits.userWaitingMs };
    const doOthersWait = this.#waiting !== undefined && this.#waiting.user !== user && this.#waiting.untilMs > nowMs;
    // Slow bodies hold their bytes for minutes, so some room must be there before another user asks for it.
    const isOverShare = isGreedy && (doOthersWait || share.bytes + bytes > 0.75 * bytesMax);
    if (isFull || isOverShare) throw new OffshoreError('overloaded', { resource: 'request bodies', bytesMax });
    this.#bytes += bytes;
    if (share !== undefined) share.bytes += bytes;
  }

  /** At the end of a request. */
  giveBack(bytes: number, user?: string): void {
    this.#bytes -= bytes;
    const share = user === undefined ? undefined : this.#shares.get(user);
    if (user === undefined || share === undefined) return;
    share.bytes -= bytes;
    share.requests -= 1;
    if (share.requests === 0) this.#shares.delete(user);
  }
}

/** What one request took from the pool. */
export class BodyBudget {
  readonly #pool: BodyPool;
  #user: string | undefined;
  #taken = 0;

  constructor(pool: BodyPool) {
    this.#pool = pool;
  }

  /** Once, before the body is read. Nodes, and clients without a key, are no user. */
  countFor(user: string | undefined): void {
    if (user !== undefined) this.#pool.enter(user);
    this.#user = user;
  }

  take(bytes: number): void {
    this.#pool.take(bytes, this.#user);
    this.#taken += bytes;
  }

  release(): void {
    this.#pool.giveBack(this.#taken, this.#user);
    this.#user = undefined;
    this.#taken = 0;
  }
}
