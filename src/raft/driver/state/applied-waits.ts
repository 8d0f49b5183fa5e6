// Wakes callers that wait for this tracker to apply more of the log, so that they need not poll.

import { mustNotBeAborted, toAbortError } from '../../../async/abort.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { Waiting } from '../waiting.ts';

interface Wait {
  readonly beyond: LogIndex;
  readonly waiting: Waiting<void>;
}

export class AppliedWaits {
  #waits: readonly Wait[] = [];

  get size(): number {
    return this.#waits.length;
  }

  /** Resolves once an entry after `index` is applied. `applied` is the last applied index. */
  beyond(index: LogIndex, applied: LogIndex, signal: AbortSignal): Promise<void> {
    mustNotBeAborted(signal);
    if (applied > index) return Promise.resolve();
    this.#waits = this.#waits.filter(({ waiting }) => waiting.state === 'waiting');
    if (this.#waits.length >= limits.appliedWaitersMax)
      throw new OffshoreError('overloaded', { waiters: this.#waits.length });
    const waiting = new Waiting<void>(signal, () => toAbortError(signal));
    this.#waits = [...this.#waits, { beyond: index, waiting }];
    return waiting.promise;
  }

  applied(index: LogIndex): void {
    if (this.#waits.length === 0) return;
    const due = this.#waits.filter(({ beyond }) => index > beyond);
    this.#waits = this.#waits.filter(({ beyond }) => index <= beyond);
    for (const { waiting } of due) waiting.resolve();
  }

  close(error: OffshoreError): void {
    for (const { waiting } of this.#waits) waiting.reject(error);
    this.#waits = [];
  }
}
