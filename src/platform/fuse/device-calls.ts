// System calls on /dev/fuse without Node's wrappers. A program waits for each, and the wrappers cost as much as the
// calls; `readSync` also builds an exception whenever no request is waiting.

import { loadFfi } from '../bundled-file.ts';

/** `read` and `write` return the number of bytes, or -1 for any error. */
export interface DeviceCalls {
  readonly read: (file: number, into: Uint8Array, bytesMax: number) => number;
  readonly write: (file: number, from: Uint8Array, bytes: number) => number;
  /** Blocks the main thread until the file is readable or the event loop has other work, for at most `ms`. */
  readonly waitUntilReadable: (file: number, ms: number) => void;
}

const pollIn = 1;

/** Undefined on a system without the addon. */
export function maybeDeviceCalls(): DeviceCalls | undefined {
  const library = loadFfi()?.load(null);
  if (library === undefined) return undefined;
  const poll = library.func('int poll(void *, unsigned long, int)');
  const loop = library.func('void *uv_default_loop()')();
  const idleMsOf = library.func('int uv_backend_timeout(void *)');
  const loopFile = library.func('int uv_backend_fd(void *)')(loop) as number;
  // Two of `struct pollfd`: a descriptor, then the requested and the returned events in 16 bits each.
  const files = Int32Array.of(0, pollIn, loopFile, pollIn);
  return {
    read: library.func('int read(int, void *, size_t)') as DeviceCalls['read'],
    write: library.func('int write(int, const void *, size_t)') as DeviceCalls['write'],
    waitUntilReadable: (file, ms) => {
      // -1 if no timer is set.
      const idleMs = idleMsOf(loop) as number;
      if (idleMs >= 0 && idleMs < ms) return;
      files[0] = file;
      poll(files, 2, ms);
    },
  };
}
