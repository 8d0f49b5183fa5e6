// Allocates small byte arrays from a larger one. An array with its own memory costs an allocator call and work for the
// garbage collector. Each part keeps its whole slab alive, so use parts for messages, not for caches.

import { KiB } from './limits.ts';

const slabBytes = 64 * KiB;

export class Slab {
  #memory = new ArrayBuffer(0);
  #used = 0;

  /** Returns zeroed bytes that no other caller shares. */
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
