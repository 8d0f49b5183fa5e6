// Wakes callers that wait for this tracker to apply more of the log, so that they need not poll.

import { mustNotBeAborted, toAbortError } from '../../../async/abort.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { Waiting } from '../waiting.ts';

interface Waiter {
  readonly afterIndex: LogIndex;
  readonly waiting: Waiting<void>;
}

export class AppliedWaits {
  #waiters: readonly Waiter[] = [];

  get size(): number {
    return this.#waiters.length;
  }

  /** Resolves once an entry after `index` is applied. `applied` is the last applied index. */
  waitBeyond(index: LogIndex, applied: LogIndex, signal: AbortSignal): Promise<void> {
    mustNotBeAborted(signal);
    if (applied > index) return Promise.resolve();
    this.#waiters = this.#waiters.filter(({ waiting }) => waiting.state === 'waiting');
    if (this.#waiters.length >= limits.appliedWaitersMax)
      throw new OffshoreError('overloaded', { waiters: this.#waiters.length });
    const waiting = new Waiting<void>(signal, () => toAbortError(signal));
    this.#waiters = [...this.#waiters, { afterIndex: index, waiting }];
    return waiting.promise;
  }

  applied(index: LogIndex): void {
    if (this.#waiters.length === 0) return;
    const due = this.#waiters.filter(({ afterIndex }) => index > afterIndex);
    this.#waiters = this.#waiters.filter(({ afterIndex }) => index <= afterIndex);
    for (const { waiting } of due) waiting.resolve();
  }

  close(error: OffshoreError): void {
    for (const { waiting } of this.#waiters) waiting.reject(error);
    this.#waiters = [];
  }
}
