// The process-wide pool of buffers for large bodies: allocating fresh memory costs more than reading a chunk into it.
// Returning a buffer is optional. A buffer that is returned too early exposes another user's data to its reader, so
// only its last user may return it, after the last write from it has completed.

import { limits } from '../base/limits.ts';
import { registerReclaimableMemory } from './reclaimable-memory.ts';

export class ChunkBuffers {
  /** Keyed by length: a power of two, plus two pages for aligned buffers. */
  readonly #free = new Map<number, ArrayBufferLike[]>();
  #freeBytes = 0;
  /** Buffers beyond the pool's limit. They occupy memory until they are collected, so they are reused until then. */
  readonly #surplus = new Map<number, WeakRef<ArrayBufferLike>[]>();
  readonly #checkedOut = new WeakSet<ArrayBufferLike>();
  /** What became of buffers that went to another thread and back. */
  readonly #successors = new WeakMap<ArrayBufferLike, Uint8Array>();
  readonly #handedOver = new WeakSet<Uint8Array>();
  /**
   * With `NODE_DEBUG=offshore-buffers`, as in the tests, a node overwrites returned buffers to expose a use after
   * return.
   */
  onReturn: ((bytes: Uint8Array) => void) | undefined;

  /** Undefined for a length that is not pooled. The buffer holds stale data, so the caller must overwrite all of it. */
  take(length: number): Uint8Array | undefined {
    if (length < limits.pooledBytesMin || length > limits.chunkBytesMax) return undefined;
    const size = powerOfTwoFor(length);
    return this.#checkOut(this.#reuse(size) ?? new ArrayBuffer(size), length);
  }

  /**
   * Like `take`, for direct I/O: the buffer is page-aligned, and has room for a partial page at each end of a chunk.
   */
  takeAligned(length: number): Uint8Array {
    const slack = 2 * limits.pageBytes;
    const size = powerOfTwoFor(Math.max(limits.pooledBytesMin, length - slack)) + slack;
    // V8 maps the memory of a resizable buffer itself, in whole pages.
    return this.#checkOut(this.#reuse(size) ?? new ArrayBuffer(size, { maxByteLength: size }), length);
  }

  /** Returns a buffer to the pool. No part of it may be used afterwards. Buffers from elsewhere are ignored. */
  release({ buffer }: Uint8Array): void {
    if (!this.#checkedOut.delete(buffer)) return;
    const successor = this.#successors.get(buffer);
    if (successor !== undefined) this.release(successor);
    const size = buffer.byteLength;
    // It was transferred to a thread.
    if (size === 0) return;
    this.onReturn?.(new Uint8Array(buffer));
    if (this.#freeBytes + size > limits.pooledFreeBytesMax) {
      push(this.#surplus, size, new WeakRef(buffer));
    } else {
      push(this.#free, size, buffer);
      this.#freeBytes += size;
    }
  }

  isCheckedOut({ buffer }: Uint8Array): boolean {
    return this.#checkedOut.has(buffer);
  }

  /** For a checked-out buffer that comes back from another thread, as a new object. Either view can release it. */
  adopt(returned: Uint8Array, sent = returned): void {
    this.#checkedOut.add(returned.buffer);
    if (returned.buffer !== sent.buffer) this.#successors.set(sent.buffer, returned);
  }

  /** The caller keeps no reference to these bytes, so the socket or file that they are written to is their last user. */
  handOver(bytes: Uint8Array): Uint8Array {
    if (this.#checkedOut.has(bytes.buffer)) this.#handedOver.add(bytes);
    return bytes;
  }

  /** Call after a write has completed. Returns the buffer to the pool only if this exact array was handed over. */
  sent(bytes: Uint8Array): void {
    if (this.#handedOver.delete(bytes)) this.release(bytes);
  }

  releaseMemory(): void {
    this.#free.clear();
    this.#surplus.clear();
    this.#freeBytes = 0;
  }

  #reuse(size: number): ArrayBufferLike | undefined {
    let reused = this.#free.get(size)?.pop();
    if (reused !== undefined) this.#freeBytes -= size;
    const surplus = this.#surplus.get(size) ?? [];
    while (reused === undefined && surplus.length > 0) reused = surplus.pop()?.deref();
    return reused;
  }

  #checkOut(buffer: ArrayBufferLike, length: number): Uint8Array {
    this.#checkedOut.add(buffer);
    return new Uint8Array(buffer, 0, length);
  }
}

function push<Item>(lists: Map<number, Item[]>, size: number, item: Item): void {
  const list = lists.get(size) ?? [];
  list.push(item);
  lists.set(size, list);
}

function powerOfTwoFor(length: number): number {
  return 2 ** Math.ceil(Math.log2(length));
}

export const chunkBuffers = new ChunkBuffers();
registerReclaimableMemory(chunkBuffers);
