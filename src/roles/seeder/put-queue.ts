// Chunks wait here for the store instead of being refused by its full queue, so that one user's uploads delay those of others and do not
// fail them. They take only a part of the store's queue: stamps, deletions and the feed always find room.

import { within } from '../../async/deadline.ts';
import { Semaphore } from '../../async/semaphore.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';

// A stop aborts nothing here: a store that closes finishes its puts.
const { signal: never } = new AbortController();

export class PutQueue {
  readonly #deps: { readonly clock: Clock };
  readonly #room = new Semaphore({ permits: limits.putBytesMax, waitersMax: limits.uploadWaitersMax });
  #waitingBytes = 0;

  constructor(deps: { readonly clock: Clock }) {
    this.#deps = deps;
  }

  /** Throws `overloaded` when the disk hangs: then the sender should try another seeder. */
  async run(bytes: number, put: () => Promise<void>): Promise<void> {
    const { clock } = this.#deps;
    const permits = Math.min(Math.max(1, bytes), limits.putBytesMax);
    if (this.#room.waiting === 0 && this.#room.free >= permits) return this.#room.run(never, put, permits);
    if (this.#waitingBytes + bytes > limits.putWaitingBytesMax)
      throw new OffshoreError('overloaded', { queuedBytes: this.#waitingBytes });
    this.#waitingBytes += bytes;
    const release = await within(never, limits.putWaitMsMax, clock, (signal) => this.#room.acquire(signal, permits))
      .catch((error: unknown) => {
        throw isOffshoreError(error, 'timeout') ? new OffshoreError('overloaded', {}, { cause: error }) : error;
      })
      .finally(() => {
        this.#waitingBytes -= bytes;
      });
    await put().finally(release);
  }
}
