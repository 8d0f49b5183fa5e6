// Chunks wait here instead of being rejected by the store's full queue, so that one user's uploads delay other uploads
// but do not fail them. Chunks may fill only part of the store's queue, which leaves capacity for stamps, deletions and
// the feed.

import { within } from '../../async/deadline.ts';
import { Semaphore } from '../../async/semaphore.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';

// Shutdown aborts nothing here: a closing store finishes its puts.
const { signal: never } = new AbortController();

export class PutQueue {
  readonly #deps: { readonly clock: Clock };
  readonly #capacity = new Semaphore({ permits: limits.putBytesMax, waitersMax: limits.uploadWaitersMax });
  #waitingBytes = 0;

  constructor(deps: { readonly clock: Clock }) {
    this.#deps = deps;
  }

  /** Throws `overloaded` when the disk hangs: then the sender should try another seeder. */
  async run(bytes: number, put: () => Promise<void>): Promise<void> {
    const { clock } = this.#deps;
    const permits = Math.min(Math.max(1, bytes), limits.putBytesMax);
    if (this.#capacity.waiting === 0 && this.#capacity.free >= permits) return this.#capacity.run(never, put, permits);
    if (this.#waitingBytes + bytes > limits.putWaitingBytesMax)
      throw new OffshoreError('overloaded', { queuedBytes: this.#waitingBytes });
    this.#waitingBytes += bytes;
    const release = await within(never, limits.putWaitMsMax, clock, (signal) => this.#capacity.acquire(signal, permits))
      .catch((error: unknown) => {
        throw isOffshoreError(error, 'timeout') ? new OffshoreError('overloaded', {}, { cause: error }) : error;
      })
      .finally(() => {
        this.#waitingBytes -= bytes;
      });
    await put().finally(release);
  }
}
