// On Windows, virus scanners and indexers open new files for a moment, and renaming fails meanwhile. The rename is
// repeated, as graceful-fs does. The wait blocks the thread, because some callers are synchronous.

import { limits } from './limits.ts';

const heldCodes: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY'];

export function retryWhileHeld(rename: () => void, wait: (ms: number) => void = block): void {
  for (let delayMs = 5; ; delayMs *= 2) {
    try {
      rename();
      return;
    } catch (error) {
      const isHeld = error instanceof Error && 'code' in error && heldCodes.includes(error.code);
      if (!isHeld || delayMs > limits.heldFileDelayMsMax) throw error;
      wait(delayMs);
    }
  }
}

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
