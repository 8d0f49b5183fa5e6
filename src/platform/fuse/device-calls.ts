// read(2) and write(2) on /dev/fuse without Node's wrappers. A program waits for each, and the wrappers cost as much as
// the calls; `readSync` also builds an exception whenever no request is waiting.

import { loadFfi } from '../bundled-file.ts';

/** Both return the number of bytes, or -1 for any error. */
export interface DeviceCalls {
  readonly read: (file: number, into: Uint8Array, bytesMax: number) => number;
  readonly write: (file: number, from: Uint8Array, bytes: number) => number;
}

/** Undefined on a system without the addon. */
export function maybeDeviceCalls(): DeviceCalls | undefined {
  const library = loadFfi()?.load(null);
  if (library === undefined) return undefined;
  return {
    read: library.func('int read(int, void *, size_t)') as DeviceCalls['read'],
    write: library.func('int write(int, const void *, size_t)') as DeviceCalls['write'],
  };
}
