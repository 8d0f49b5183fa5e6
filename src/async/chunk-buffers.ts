// The buffers of this process for large bodies, used again and again: fresh memory costs more than reading a chunk into it.
// Nobody has to return one. A buffer that is returned too early shows its reader another user's bytes, so only its last
// user returns it, after the last write of it has completed.

import { limits } from '../base/limits.ts';
import { registerSpareMemory } from './spare-memory.ts';

export class ChunkBuffers {
  /** By length, which is a power of two, and a little more for aligned ones. */
  readonly #free = new Map<number, ArrayBufferLike[]>();
  #freeBytes = 0;
  /** Those beyond the bound. They take memory until they are collected, so they serve until then. */
  readonly #surplus = new Map<number, WeakRef<ArrayBufferLike>[]>();
  readonly #lent = new WeakSet<ArrayBufferLike>();
  readonly #handedOver = new WeakSet<Uint8Array>();
  /** With `NODE_DEBUG=offshore-buffers`, as in the tests, a node overwrites what is returned, so that a late reader fails. */
  onReturn: ((bytes: Uint8Array) => void) | undefined;

  /** Undefined for a length that is not pooled. The caller must overwrite all of it: it holds earlier bytes. */
  take(length: number): Uint8Array | undefined {
    if (length < limits.pooledBytesMin || length > limits.chunkBytesMax) return undefined;
    const size = powerOfTwoFor(length);
    return this.#lend(this.#reuse(size) ?? new ArrayBuffer(size), length);
  }

  /** The same for direct I/O: it starts on a page, and may be longer than a chunk by the pages that the chunk cuts. */
  takeAligned(length: number): Uint8Array {
    const slack = 2 * limits.pageBytes;
    const size = powerOfTwoFor(Math.max(limits.pooledBytesMin, length - slack)) + slack;
    // V8 maps the memory of a resizable buffer itself, in whole pages.
    return this.#lend(this.#reuse(size) ?? new ArrayBuffer(size, { maxByteLength: size }), length);
  }

  /** Nothing reads or writes any part of this buffer any more. Memory that is not from here is ignored. */
  giveBack({ buffer }: Uint8Array): void {
    if (!this.#lent.delete(buffer)) return;
    this.onReturn?.(new Uint8Array(buffer));
    const size = buffer.byteLength;
    if (this.#freeBytes + size > limits.pooledFreeBytesMax) {
      push(this.#surplus, size, new WeakRef(buffer));
    } else {
      push(this.#free, size, buffer);
      this.#freeBytes += size;
    }
  }

  isLent({ buffer }: Uint8Array): boolean {
    return this.#lent.has(buffer);
  }

  /** For a lent buffer that comes back from another thread, as a new object. */
  adopt({ buffer }: Uint8Array): void {
    this.#lent.add(buffer);
  }

  /** The caller keeps no reference to these bytes, so the socket or file that they are written to is their last user. */
  handOver(bytes: Uint8Array): Uint8Array {
    if (this.#lent.has(bytes.buffer)) this.#handedOver.add(bytes);
    return bytes;
  }

  /** After a write has completed. Only the very array that was handed over is returned. */
  sent(bytes: Uint8Array): void {
    if (this.#handedOver.delete(bytes)) this.giveBack(bytes);
  }

  releaseMemory(): void {
    this.#free.clear();
    this.#surplus.clear();
    this.#freeBytes = 0;
  }

  #reuse(size: number): ArrayBufferLike | undefined {
    let used = this.#free.get(size)?.pop();
    if (used !== undefined) this.#freeBytes -= size;
    const surplus = this.#surplus.get(size) ?? [];
    while (used === undefined && surplus.length > 0) used = surplus.pop()?.deref();
    return used;
  }

  #lend(buffer: ArrayBufferLike, length: number): Uint8Array {
    this.#lent.add(buffer);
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
registerSpareMemory(chunkBuffers);
