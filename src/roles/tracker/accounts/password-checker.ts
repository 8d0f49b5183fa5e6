// Verifies the passwords of users and links at the leader, so that one limit on guessing holds across all gateways.
// The counts are in memory: a new leader starts afresh.

import { createHmac, randomBytes } from 'node:crypto';
import { Lanes } from '../../../async/lanes.ts';
import { Mutex } from '../../../async/mutex.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { countText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { minute } from '../../../base/limits/measures.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { FairCache } from '../../../base/fair-cache.ts';
import { hashPassword, verifyPassword } from '../../../security/password.ts';

export interface PasswordAttempt {
  /** Names the user or link, whether or not it exists. */
  readonly account: string;
  /** The user whose share the attempt uses: for a link, its creator. */
  readonly user: string;
  readonly address: string;
  readonly password: string;
  readonly hash: string | undefined;
}

interface Bucket {
  readonly name: string;
  readonly size: number;
  readonly intervalMs: number;
}

const perAccount = { size: limits.guessesPerAccountMax, intervalMs: limits.guessIntervalPerAccountMs };

export class PasswordChecker {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #hashing = new Mutex({ waitersMax: limits.passwordWaitersMax });
  /** A leaky bucket for each account and address: the time at which its failures are forgotten. */
  readonly #clearAtMs = new LruCache<string, number>(limits.throttledNamesMax);
  readonly #users = new Lanes({ permits: 1, waitersMax: limits.passwordWaitersPerCallerMax });
  readonly #addresses = new Lanes({ permits: 1, waitersMax: limits.passwordWaitersPerCallerMax });
  /** By stored hash and address: an HMAC of the correct password. Programs send it with every request. */
  readonly #known = new FairCache<string>({ entriesMax: limits.knownPasswordsMax });
  readonly #hmacKey = randomBytes(32);

  constructor({ clock }: { readonly clock: Pick<Clock, 'monotonicMs'> }) {
    this.#clock = clock;
  }

  /** Hashes a new password. Each user has one place in the queue, so that none can block the logins of others. */
  hash({ user, password }: { readonly user: string; readonly password: string }, signal: AbortSignal): Promise<string> {
    return this.#users.run(user, signal, () => this.#hashing.run(signal, () => hashPassword(password)));
  }

  /** Throws `login-refused` or `throttled`. */
  async verify(attempt: PasswordAttempt, signal: AbortSignal): Promise<void> {
    const { user, address, password, hash } = attempt;
    const digest = createHmac('sha256', this.#hmacKey).update(`${hash} ${password}`).digest('hex');
    // The limits come first, or guesses could be tested against the cache without limit.
    const isKnown = (): boolean => {
      this.#mustHaveAttemptsLeft(this.#bucketsOf(attempt));
      return this.#known.get(knownName(attempt)) === digest;
    };
    const check = async (): Promise<void> => {
      if (isKnown()) return;
      if (await verifyPassword(password, hash)) return this.#known.set(knownName(attempt), digest, user);
      this.#countFailure(this.#bucketsOf(attempt));
      throw new OffshoreError('login-refused');
    };
    if (isKnown()) return;
    await this.#users.run(user, signal, async () => {
      if (isKnown()) return;
      await this.#addresses.run(address, signal, async () => isKnown() || this.#hashing.run(signal, check));
    });
  }

  /** Limits the failures of `check` under one name, from all addresses together. Throws `throttled`. */
  guess<Result>(name: string, check: () => Result): Result {
    const buckets = [{ name, ...perAccount }];
    this.#mustHaveAttemptsLeft(buckets);
    try {
      return check();
    } catch (error) {
      this.#countFailure(buckets);
      throw error;
    }
  }

  #countFailure(buckets: readonly Bucket[]): void {
    for (const { name, intervalMs } of buckets)
      this.#clearAtMs.set(name, this.#clock.monotonicMs() + this.#backlogMs(name) + intervalMs);
  }

  /** An address that has sent the correct password is limited on its own, so that strangers cannot lock it out. */
  #bucketsOf(attempt: PasswordAttempt): readonly Bucket[] {
    const { account, address } = attempt;
    if (this.#known.get(knownName(attempt)) !== undefined)
      return [{ name: `known ${address} ${account}`, ...perAccount }];
    return [
      { name: account, ...perAccount },
      { name: `address ${address}`, size: limits.guessesPerAddressMax, intervalMs: limits.guessIntervalPerAddressMs },
    ];
  }

  #mustHaveAttemptsLeft(buckets: readonly Bucket[]): void {
    const waitMs = Math.max(
      ...buckets.map(({ name, size, intervalMs }) => this.#backlogMs(name) - (size - 1) * intervalMs),
    );
    if (waitMs > 0)
      throw new OffshoreError('throttled', {
        hint: `Try again in ${countText(Math.ceil(waitMs / minute), 'minute')}.`,
      });
  }

  #backlogMs(name: string): number {
    return Math.max(0, (this.#clearAtMs.get(name) ?? 0) - this.#clock.monotonicMs());
  }
}

function knownName({ account, hash, address }: PasswordAttempt): string {
  return `${account} ${hash} ${address}`;
}
