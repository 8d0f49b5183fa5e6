// A bounded resource that callers share. A caller may take more only while it holds less than what is still free, so it
// can never take everything (the dynamic threshold of Choudhury and Hahne). The rule applies to a user, to each of the
// user's keys or links, and to each address that uses one.

import { mustNotBeAborted, onAbort, toAbortError } from './abort.ts';
import type { Release } from './semaphore.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';

/**
 * The accounts that a request is charged to, outermost first (see `accountsOf`). If empty, only the pool's size limits
 * it.
 */
export type Accounts = readonly string[];

/** The multiple of the free amount that an account may hold, by its position in `Accounts`. */
const sharesOfFree = [limits.userShareOfFree, limits.keyShareOfFree, 1] as const;

/** `credential`: a key, a link, or for anonymous S3 requests the bucket. */
export function accountsOf(user: string, credential: string, address?: string): Accounts {
  const key = `${user}\n${credential}`;
  return address === undefined ? [user, key] : [user, key, `${key}\n${address}`];
}

interface Waiter {
  readonly accounts: Accounts;
  readonly amount: number;
  readonly admit: (release: Release) => void;
}

export class FairPool {
  readonly #resource: string;
  readonly #usage = new Map<string, number>();
  /** Bounded by the number of admitted requests. */
  readonly #waiters = new Set<Waiter>();
  #free: number;

  constructor({ resource, size }: { readonly resource: string; readonly size: number }) {
    this.#resource = resource;
    this.#free = size;
  }

  /** Undefined when the caller has used up its share. Alone, an address gets 1/2 of the pool, a credential 2/3, a user 3/4. */
  tryTake(accounts: Accounts, amount = 1): Release | undefined {
    const free = this.#free;
    const isOverShare = (name: string, depth: number): boolean =>
      (this.#usage.get(name) ?? 0) >= (sharesOfFree[depth] ?? 1) * free;
    if (amount > free || accounts.some(isOverShare)) return undefined;
    this.#add(accounts, amount);
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.#add(accounts, -amount);
      this.#admitWaiters();
    };
  }

  /** Throws `overloaded` when the caller has used up its share. */
  mustTake(accounts: Accounts, amount = 1): Release {
    const release = this.tryTake(accounts, amount);
    if (release !== undefined) return release;
    throw new OffshoreError(
      'overloaded',
      { resource: this.#resource, hint: 'Wait for other requests to finish, then try again.' },
      { message: 'Too many concurrent requests' },
    );
  }

  /** Waits for the caller's share. A waiting caller never delays another one. */
  async take(accounts: Accounts, amount: number, signal: AbortSignal): Promise<Release> {
    mustNotBeAborted(signal);
    return (
      this.tryTake(accounts, amount) ??
      new Promise((resolve, reject) => {
        const admit = (release: Release): void => {
          stopListening();
          resolve(release);
        };
        const waiter = { accounts, amount, admit };
        this.#waiters.add(waiter);
        const stopListening = onAbort(signal, () => {
          this.#waiters.delete(waiter);
          reject(toAbortError(signal));
        });
      })
    );
  }

  #add(accounts: Accounts, amount: number): void {
    this.#free -= amount;
    for (const name of accounts) {
      const used = (this.#usage.get(name) ?? 0) + amount;
      if (used === 0) this.#usage.delete(name);
      else this.#usage.set(name, used);
    }
  }

  #admitWaiters(): void {
    for (const waiter of this.#waiters) {
      const release = this.tryTake(waiter.accounts, waiter.amount);
      if (release === undefined) continue;
      this.#waiters.delete(waiter);
      waiter.admit(release);
    }
  }
}
