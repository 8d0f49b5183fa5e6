// A pool of chunk buffers for all uploads of a client, so that their budget bounds the memory however many files are
// sent. The buffers are shared memory, so that hashing threads read them in place. All are freed when the last upload
// finishes.

import type { Release } from '../../async/semaphore.ts';

export class UploadBufferPool {
  readonly #bytes: number;
  readonly #free: Uint8Array[] = [];
  #users = 0;

  /** `bytes`: the size of one buffer. */
  constructor(bytes: number) {
    this.#bytes = bytes;
  }

  /** Free buffers are kept until every user has called the function that this returns. */
  join(): () => void {
    this.#users += 1;
    return () => {
      this.#users -= 1;
      if (this.#users === 0) this.#free.length = 0;
    };
  }

  /** The buffer may be reused after the returned `release`, which also calls the given one. */
  take(release: Release): { readonly into: Uint8Array; readonly release: Release } {
    const into = this.#free.pop() ?? new Uint8Array(new SharedArrayBuffer(this.#bytes));
    let state: 'taken' | 'free' = 'taken';
    return {
      into,
      release: () => {
        // A release may be called twice.
        if (state === 'taken' && this.#users > 0) this.#free.push(into);
        state = 'free';
        release();
      },
    };
  }
}
