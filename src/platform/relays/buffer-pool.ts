// A pool of chunk-sized buffers, in which a chunk is received, hashed and written to disk without a copy. They are in
// shared memory, so that hashing threads read them in place. A buffer is lent until `end`; a later read sees another
// chunk. Buffers are kept until the process is idle and stops those threads: the threads release shared memory late, so
// buffers that were reallocated after each pause would accumulate.

import { registerSpareMemory } from '../../async/spare-memory.ts';
import { assert } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';

export interface BufferPoolOptions {
  /** Called with each buffer that is returned. Tests overwrite it, so that a use after free fails a checksum. */
  readonly onFree?: (bytes: Uint8Array) => void;
}

/** The memory lent for one chunk. */
export interface Lease {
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
  end(): void;
}

interface Wish {
  readonly borrower: string;
  readonly use: (lease: Lease) => void;
}

export class BufferPool {
  readonly #onFree: (bytes: Uint8Array) => void;
  /** A stack: the most recently used buffer is last. */
  readonly #free: Uint8Array[] = [];
  #lent = 0;
  readonly #leases = new Map<string, number>();
  readonly #wishes = new Set<Wish>();

  constructor(options: BufferPoolOptions = {}) {
    this.#onFree = options.onFree ?? (() => undefined);
    registerSpareMemory(this);
  }

  releaseMemory(): void {
    this.#free.length = 0;
  }

  /**
   * Calls `use` with a buffer: immediately if one is free and the borrower is within its limit, otherwise in order of
   * arrival. Returns a function that cancels the wait.
   */
  ask(borrower: string, use: (lease: Lease) => void): () => void {
    const wish: Wish = { borrower, use };
    this.#wishes.add(wish);
    this.#serve();
    return () => void this.#wishes.delete(wish);
  }

  #serve(): void {
    for (const wish of this.#wishes) {
      if (this.#lent >= limits.relayBuffersMax) return;
      if ((this.#leases.get(wish.borrower) ?? 0) >= limits.relayBuffersPerSeederMax) continue;
      this.#wishes.delete(wish);
      wish.use(this.#lend(wish.borrower));
    }
  }

  #lend(borrower: string): Lease {
    const buffer = this.#free.pop() ?? new Uint8Array(new SharedArrayBuffer(limits.chunkBytesMax));
    this.#lent += 1;
    this.#leases.set(borrower, (this.#leases.get(borrower) ?? 0) + 1);
    let bytes = buffer;
    let state: 'pooled' | 'outside' | 'ended' = 'pooled';
    return {
      get bytes() {
        return bytes;
      },
      get isPooled() {
        return state === 'pooled';
      },
      moveOut: (filled, length) => {
        assert(state === 'pooled', 'bytes leave a buffer once');
        state = 'outside';
        bytes = new Uint8Array(length);
        bytes.set(buffer.subarray(0, filled));
        this.#takeBack(buffer);
      },
      end: () => {
        assert(state !== 'ended', 'a lease ends once');
        const before = state;
        state = 'ended';
        const left = (this.#leases.get(borrower) ?? 0) - 1;
        if (left === 0) this.#leases.delete(borrower);
        else this.#leases.set(borrower, left);
        if (before === 'pooled') this.#takeBack(buffer);
        else this.#serve();
      },
    };
  }

  #takeBack(buffer: Uint8Array): void {
    this.#onFree(buffer);
    this.#free.push(buffer);
    this.#lent -= 1;
    this.#serve();
  }
}
