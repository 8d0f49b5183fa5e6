// Verifies the passwords of users and links at the leader, so that one limit on guessing holds across all gateways.
// The counts are in memory: a new leader starts afresh.

import { Mutex } from '../../../async/mutex.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { countText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { minute } from '../../../base/limits/measures.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { hashPassword, verifyPassword } from '../../../security/password.ts';

export interface PasswordAttempt {
  /** Names the user or link, whether or not it exists. */
  readonly account: string;
  readonly address: string;
  readonly password: string;
  readonly hash: string | undefined;
}

export class PasswordChecker {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #hashing = new Mutex({ waitersMax: limits.passwordWaitersMax });
  /** A leaky bucket for each account and address: the time at which its failures are forgotten. */
  readonly #clearAtMs = new LruCache<string, number>(limits.throttledNamesMax);
  readonly #busyUsers = new Set<string>();

  constructor({ clock }: { readonly clock: Pick<Clock, 'monotonicMs'> }) {
    this.#clock = clock;
  }

  /** Hashes a new password. Each user has one place in the queue, so that none can block the logins of others. */
  async hash(
    { user, password }: { readonly user: string; readonly password: string },
    signal: AbortSignal,
  ): Promise<string> {
    if (this.#busyUsers.has(user)) throw new OffshoreError('overloaded');
    this.#busyUsers.add(user);
    return this.#hashing.run(signal, () => hashPassword(password)).finally(() => this.#busyUsers.delete(user));
  }

  /** Throws `login-refused` or `throttled`. */
  async verify({ account, address, password, hash }: PasswordAttempt, signal: AbortSignal): Promise<void> {
    const buckets = [
      { name: account, size: limits.guessesPerAccountMax, intervalMs: limits.guessIntervalPerAccountMs },
      { name: `address ${address}`, size: limits.guessesPerAddressMax, intervalMs: limits.guessIntervalPerAddressMs },
    ];
    const backlogMs = (name: string): number =>
      Math.max(0, (this.#clearAtMs.get(name) ?? 0) - this.#clock.monotonicMs());
    const mustHaveAttemptsLeft = (): void => {
      const waitMs = Math.max(
        ...buckets.map(({ name, size, intervalMs }) => backlogMs(name) - (size - 1) * intervalMs),
      );
      if (waitMs > 0)
        throw new OffshoreError('throttled', {
          hint: `Try again in ${countText(Math.ceil(waitMs / minute), 'minute')}.`,
        });
    };
    mustHaveAttemptsLeft();
    await this.#hashing.run(signal, async () => {
      mustHaveAttemptsLeft();
      if (await verifyPassword(password, hash)) return;
      for (const { name, intervalMs } of buckets)
        this.#clearAtMs.set(name, this.#clock.monotonicMs() + backlogMs(name) + intervalMs);
      throw new OffshoreError('login-refused');
    });
  }
}
