// Frees the memory of a buffer at once. Ciphers and sockets allocate one for each call. Left to the garbage collector,
// each would be fresh memory, whose page faults and cache misses cost as much as the encryption itself.

import { KiB } from '../base/limits/measures.ts';

const freedBytesMin = 16 * KiB;
let closedPort: InstanceType<typeof MessageChannel>['port1'] | undefined;

/** The caller must be the only user of `bytes`. Small arrays, and parts of a larger buffer, are ignored. */
export function freeBuffer({ buffer, length }: Uint8Array): void {
  if (length < freedBytesMin || length !== buffer.byteLength) return;
  if (closedPort === undefined) {
    closedPort = new MessageChannel().port1;
    closedPort.close();
  }
  // Node.js 20 has no ArrayBuffer.transfer. A closed port detaches the buffer and discards the message.
  closedPort.postMessage(undefined, [buffer as ArrayBuffer]);
}
