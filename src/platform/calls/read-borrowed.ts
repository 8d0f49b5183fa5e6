// Gives an accepted TLS socket the `onread` option, which Node.js offers only for outgoing ones. Without it, every
// record of 16 KiB costs a buffer and a pass through the stream (docs/decisions/0296).

import type { Socket } from 'node:net';
import { limits } from '../../base/limits.ts';

interface Internals {
  readonly _handle?: { useUserBuffer?(buffer: Buffer): void } | null;
}

/** Shared by all sockets, since a listener has returned before the next read. */
const buffer = Buffer.allocUnsafeSlow(limits.tlsRecordBytesMax);

/**
 * Passes what arrives to `listener` instead of the `data` event. The part is overwritten once `listener` has returned.
 * Does nothing without TLS, or if this Node.js lacks the internals.
 */
export function maybeReadBorrowed(socket: Socket, listener: (part: Buffer) => void): void {
  const { _handle: handle } = socket as Internals;
  const symbols = Object.getOwnPropertySymbols(socket);
  const [bufferKey, listenerKey] = ['kBuffer', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  if (!('encrypted' in socket) || socket.readableLength > 0 || !handle?.useUserBuffer || !bufferKey || !listenerKey)
    return;
  Object.assign(socket, { [bufferKey]: buffer, [listenerKey]: (bytes: number) => listener(buffer.subarray(0, bytes)) });
  handle.useUserBuffer(buffer);
}
