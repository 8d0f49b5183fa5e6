// Buffers for the kernel's requests. Each read of /dev/fuse needs a buffer that fits the largest write, though nearly
// all requests are small. A buffer is never reused while a message refers to it.

import { KiB, limits } from '../../base/limits.ts';
import { Slab } from '../../base/slab.ts';
import type { KernelMessage } from '../../mount/device.ts';

/** Space for the headers that precede the data of the largest write. */
const headerBytes = 4 * KiB;
/** Messages up to this size are copied, so that their buffer can be reused immediately. */
const copiedBytesMax = 2 * KiB;
const pooledBuffersMax = 8;

export class RequestBuffers {
  readonly #free: Uint8Array[] = [];
  readonly #slab = new Slab();
  #unreleased = 0;

  /** True if no request is waiting for its response. */
  get areAllReleased(): boolean {
    return this.#unreleased === 0;
  }

  take(): Uint8Array {
    return this.#free.pop() ?? new Uint8Array(limits.mountRequestBytesMax + headerBytes);
  }

  /** The request that was read into `buffer`. The caller takes another buffer for its next read. */
  toMessage(buffer: Uint8Array, length: number): KernelMessage {
    const read = buffer.subarray(0, length);
    this.#unreleased += 1;
    if (length > copiedBytesMax) return { bytes: read, release: () => this.#release(buffer) };
    const bytes = this.#slab.take(length);
    bytes.set(read);
    this.recycle(buffer);
    return { bytes, release: this.#release };
  }

  recycle(buffer: Uint8Array): void {
    if (this.#free.length < pooledBuffersMax) this.#free.push(buffer);
  }

  readonly #release = (buffer?: Uint8Array): void => {
    this.#unreleased -= 1;
    if (buffer !== undefined) this.recycle(buffer);
  };
}
