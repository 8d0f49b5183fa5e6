// Buffers of one chunk each that are used again and again: received into, hashed and written to disk without a copy. They lie in shared memory,
// so that hashing threads read them where they are. A buffer is lent until `end`; a later reader sees another chunk.
// It stays until the process is idle and ends those threads: they let go of shared memory late, so that buffers made anew after each pause would pile up.

import { registerSpareMemory } from '../../async/spare-memory.ts';
import { assert } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';

export interface BufferPoolOptions {
  /** Called with the bytes of each buffer that is free again. Tests overwrite them, so that a use that comes too late fails a checksum. */
  readonly onFree?: (bytes: Uint8Array) => void;
}

/** One chunk's place in memory. */
export interface Lease {
  /** Room for a chunk of the greatest size, or what `moveOut` left. */
  readonly bytes: Uint8Array;
  /** False after `moveOut`. */
  readonly isPooled: boolean;
  /** Copies the first `filled` bytes into memory of its own, of `length` bytes, and frees the buffer. It still counts for its borrower. */
  moveOut(filled: number, length: number): void;
  /** Nothing reads or writes the bytes any more. Called once. */
  end(): void;
}

interface Wish {
  readonly borrower: string;
  readonly use: (lease: Lease) => void;
}

export class BufferPool {
  readonly #onFree: (bytes: Uint8Array) => void;
  /** The last one was used last. */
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

  /** Calls `use` with a buffer: at once where one is free and the borrower may have it, else in its turn. Returns how to stop waiting. */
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
