// Writes the parts of one message to a socket in one system call.

import type { Writable } from 'node:stream';

/** `done` is called even if the socket is destroyed first. */
export function writeParts(socket: Writable, parts: readonly Uint8Array[], done?: () => void): void {
  if (parts.length > 1) socket.cork();
  for (const [at, part] of parts.entries()) socket.write(part, at === parts.length - 1 ? done : undefined);
  if (parts.length > 1) socket.uncork();
}
