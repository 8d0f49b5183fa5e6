// Small byte arrays cut from a larger one. An array with memory of its own costs a call of the allocator and work for
// the garbage collector. Each part keeps its whole slab alive, so parts are for messages, not for caches.

import { KiB } from './limits.ts';

const slabBytes = 64 * KiB;

export class Slab {
  #memory = new ArrayBuffer(0);
  #used = 0;

  /** Zeros that no other caller gets. */
  take(length: number): Uint8Array {
    if (length > slabBytes / 2) return new Uint8Array(length);
    if (this.#used + length > this.#memory.byteLength) {
      this.#memory = new ArrayBuffer(slabBytes);
      this.#used = 0;
    }
    const part = new Uint8Array(this.#memory, this.#used, length);
    this.#used += length;
    return part;
  }
}
