// The limits of one connection of the library.

import { GiB } from './measures.ts';

export const libraryLimits = {
  /** Further calls wait, so that they do not overflow the client's queues. */
  activeCallsMax: 256,
  /** For calls and for small writes, each. Further ones are refused with `overloaded`. */
  waitingCallsMax: 1_000_000,
  /** As in `node:fs`. `readFile` refuses a longer file with `file-too-large`. */
  readFileBytesMax: 2 * GiB,
} as const;
