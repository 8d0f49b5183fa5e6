// Switches that the test runner sets through NODE_DEBUG (docs/HACKING.md). They are not options, and may change.

import { debuglog } from 'node:util';

export const testSwitches = {
  /** Overwrites a buffer when it returns to its pool, so that any later use fails a checksum. */
  poisonsBuffers: debuglog('offshore-buffers').enabled,
  /** For clusters that live for seconds: nodes optimize their code late, and new storage classes get few partitions. */
  isShortLived: debuglog('offshore-short-lived').enabled,
} as const;

export const shortLivedPartitions = 64;
