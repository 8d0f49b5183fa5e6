// A pool of chunk-sized buffers, in which a chunk is received, hashed and written to disk without a copy. They are in
// shared memory, so that hashing threads read them in place. A buffer is lent until `release`; a later read sees another
// chunk. Buffers are kept until the process is idle and stops those threads: the threads release shared memory late, so
// buffers that were reallocated after each pause would accumulate.

import { registerReclaimableMemory } from '../../async/reclaimable-memory.ts';
import { assert } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';

export interface BufferPoolOptions {
  /** Called with each buffer that is returned. Tests overwrite it, so that a use after free fails a checksum. */
  readonly onFree?: (bytes: Uint8Array) => void;
}

/** The memory lent for one chunk. */
export interface BorrowedBuffer {
  /** A buffer for a chunk of the maximum size, or the copy that `moveOut` made. */
  readonly bytes: Uint8Array;
  /** False after `moveOut`. */
  readonly isPooled: boolean;
  /**
   * Copies the first `filled` bytes into a new array of `length` bytes, and frees the pooled buffer. The lease still
   * counts against its borrower.
   */
  moveOut(filled: number, length: number): void;
  /** Releases the lease. Call it once, when nothing reads or writes the bytes any more. */
  release(): void;
}

interface Waiter {
  readonly borrower: string;
  readonly use: (lease: BorrowedBuffer) => void;
}

export class BufferPool {
  readonly #onFree: (bytes: Uint8Array) => void;
  /** A stack: the most recently used buffer is last. */
  readonly #free: Uint8Array[] = [];
  #lent = 0;
  readonly #leases = new Map<string, number>();
  readonly #waiters = new Set<Waiter>();

  constructor(options: BufferPoolOptions = {}) {
    this.#onFree = options.onFree ?? (() => undefined);
    registerReclaimableMemory(this);
  }

  releaseMemory(): void {
    this.#free.length = 0;
  }

  /**
   * Calls `use` with a buffer: immediately if one is free and the borrower is within its limit, otherwise in order of
   * arrival. Returns a function that cancels the wait.
   */
  acquire(borrower: string, use: (lease: BorrowedBuffer) => void): () => void {
    const waiter: Waiter = { borrower, use };
    this.#waiters.add(waiter);
    this.#serve();
    return () => void this.#waiters.delete(waiter);
  }

  #serve(): void {
    for (const waiter of this.#waiters) {
      if (this.#lent >= limits.relayBuffersMax) return;
      if ((this.#leases.get(waiter.borrower) ?? 0) >= limits.relayBuffersPerSeederMax) continue;
      this.#waiters.delete(waiter);
      waiter.use(this.#lend(waiter.borrower));
    }
  }

  #lend(borrower: string): BorrowedBuffer {
    const buffer = this.#free.pop() ?? new Uint8Array(new SharedArrayBuffer(limits.chunkBytesMax));
    this.#lent += 1;
    this.#leases.set(borrower, (this.#leases.get(borrower) ?? 0) + 1);
    let bytes = buffer;
    let state: 'pooled' | 'moved' | 'released' = 'pooled';
    return {
      get bytes() {
        return bytes;
      },
      get isPooled() {
        return state === 'pooled';
      },
      moveOut: (filled, length) => {
        assert(state === 'pooled', 'only a pooled buffer can be moved out');
        state = 'moved';
        bytes = new Uint8Array(length);
        bytes.set(buffer.subarray(0, filled));
        this.#reclaim(buffer);
      },
      release: () => {
        assert(state !== 'released', 'a buffer must not be released twice');
        const before = state;
        state = 'released';
        const left = (this.#leases.get(borrower) ?? 0) - 1;
        if (left === 0) this.#leases.delete(borrower);
        else this.#leases.set(borrower, left);
        if (before === 'pooled') this.#reclaim(buffer);
        else this.#serve();
      },
    };
  }

  #reclaim(buffer: Uint8Array): void {
    this.#onFree(buffer);
    this.#free.push(buffer);
    this.#lent -= 1;
    this.#serve();
  }
}
