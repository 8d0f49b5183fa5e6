// Reads from an accepted socket directly into a buffer. Node offers that only for outgoing sockets; for accepted ones
// it allocates a buffer and emits an event for every 64 KiB (docs/decisions/0296).

import { readSync } from 'node:fs';
import type { Socket } from 'node:net';

/**
 * Reads what the kernel has received, without blocking, and returns the number of bytes. Errors and the end of the
 * stream are left to the socket's events. Reads nothing with TLS, on Windows, or while the socket has buffered earlier
 * bytes.
 */
export function readAvailable(socket: Socket, into: Uint8Array): number {
  const fd = (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
  if (fd < 0 || 'encrypted' in socket || socket.readableLength > 0) return 0;
  try {
    return readSync(fd, into);
  } catch {
    // Mostly EAGAIN. After a reset, the socket's own next read finds the end of the stream.
    return 0;
  }
}
