// Writes the parts of one message to a socket: in one system call, or in slices where TLS makes that cheaper.

import type { Writable } from 'node:stream';
import { totalBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';

/** `done` is called even if the socket is destroyed first. */
export function writeParts(socket: Writable, parts: readonly Uint8Array[], done?: () => void): void {
  if (parts.length > 1) socket.cork();
  for (const [at, part] of parts.entries()) socket.write(part, at === parts.length - 1 ? done : undefined);
  if (parts.length > 1) socket.uncork();
}

/**
 * Like `writeParts`, but nothing else may be written before `done`. TLS copies all of a write twice into fresh memory,
 * so a long message is cheaper in slices that fit the processor's cache.
 */
export function writeSliced(socket: Writable, parts: readonly Uint8Array[], done: () => void): void {
  if (!('encrypted' in socket) || totalBytes(parts) <= limits.tlsSliceBytes) {
    writeParts(socket, parts, done);
    return;
  }
  const rest = parts.toReversed();
  const writeNext = (): void => {
    if (rest.length === 0 || !socket.writable) done();
    else writeParts(socket, takeSlice(rest), writeNext);
  };
  writeNext();
}

/** `stack` has the next part on top. */
function takeSlice(stack: Uint8Array[]): Uint8Array[] {
  const slice: Uint8Array[] = [];
  let room = limits.tlsSliceBytes;
  for (let part = stack.pop(); part !== undefined; part = room > 0 ? stack.pop() : undefined) {
    if (part.length > room) stack.push(part.subarray(room));
    slice.push(part.subarray(0, room));
    room -= part.length;
  }
  return slice;
}
