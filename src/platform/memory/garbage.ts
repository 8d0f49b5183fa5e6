// Runs V8's garbage collector at moments that V8 would not choose (docs/decisions/0288).

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { limits } from '../../base/limits.ts';

type Collector = (options?: { readonly type: 'minor' }) => void;

let collector: Collector | undefined;
let socketBytes = 0;

export function collectGarbage(generations: 'young' | 'all'): void {
  if (collector === undefined) {
    setFlagsFromString('--expose-gc');
    collector = runInNewContext('gc') as Collector;
  }
  if (generations === 'young') collector({ type: 'minor' });
  else collector();
}

/**
 * A server's socket allocates a buffer for each read. The buffers are outside the heap, so tens of megabytes of them
 * accumulate before V8 collects them.
 */
export function countSocketBuffer({ length }: Uint8Array): void {
  if (length < limits.socketGarbagePartBytesMin) return;
  socketBytes += length;
  if (socketBytes < limits.socketGarbageBytesMax) return;
  socketBytes = 0;
  collectGarbage('young');
}
