// Every call of the library passes through here. It validates the options, ties the call to its signal and to `close`,
// limits concurrency, and converts errors.

import { anySignal, mustNotBeAborted } from '../async/abort.ts';
import { Canceller } from '../async/canceller.ts';
import { joinSignals } from '../async/join-signals.ts';
import { Semaphore } from '../async/semaphore.ts';
import { OffshoreError } from '../base/errors.ts';
import { libraryLimits as limits } from '../base/limits/library.ts';
import type { Abortable } from './api.ts';
import { type OptionName, validateOptions } from './arguments.ts';
import { type CallName, toPublicError } from './errors.ts';

export interface Call extends CallName {
  readonly options: Abortable;
  /** Besides `signal`. */
  readonly supported?: readonly OptionName[];
}

type Work<Result> = (signal: AbortSignal) => Result;

/** Node.js warns about more than ten listeners on the caller's signal, so all calls share one. */
const followers = new WeakMap<AbortSignal, AbortSignal>();

export class Calls {
  readonly #closing = new Canceller();
  readonly #slots = new Semaphore({ permits: limits.activeCallsMax, waitersMax: limits.waitingCallsMax });

  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  run<Result>(call: Call, work: Work<Promise<Result>>): Promise<Result> {
    return this.runUnlimited(call, (signal) => this.limit(signal, () => work(signal)));
  }

  /** For work that waits for the caller or for other calls. Holding a slot meanwhile could deadlock. */
  async runUnlimited<Result>(call: Call, work: Work<Promise<Result>>): Promise<Result> {
    try {
      using scope = this.#begin(call);
      return await work(scope.signal);
    } catch (error) {
      throw toPublicError(error, call);
    }
  }

  async *iterate<Item>(call: Call, items: Work<AsyncIterable<Item>>): AsyncGenerator<Item, void, undefined> {
    try {
      using scope = this.#begin(call);
      yield* items(scope.signal);
    } catch (error) {
      throw toPublicError(error, call);
    }
  }

  limit<Result>(signal: AbortSignal, work: () => Promise<Result>): Promise<Result> {
    return this.#slots.run(signal, work);
  }

  close(): void {
    this.#closing.abort(new OffshoreError('aborted', {}, { message: 'The connection is closed' }));
  }

  #begin({ options, supported = [] }: Call): { readonly signal: AbortSignal } & Disposable {
    validateOptions(options, [...supported, 'signal']);
    mustNotBeAborted(this.closing);
    if (options.signal === undefined) return { signal: this.closing, [Symbol.dispose]: () => {} };
    mustNotBeAborted(options.signal);
    const follower = followers.get(options.signal) ?? anySignal([options.signal]);
    followers.set(options.signal, follower);
    const { signal, off } = joinSignals(follower, this.closing);
    return { signal, [Symbol.dispose]: off };
  }
}
