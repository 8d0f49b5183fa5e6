// Limits the memory of a transfer. Every transfer may buffer one step; anything more is charged to the caller's share.

import type { Release } from '../async/semaphore.ts';
import type { ByteRange } from '../base/byte-range.ts';
import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import type { RemoteFile } from '../client/remote-files.ts';

/** Waits for `takeMemory` once more than a step has arrived. It is called only once, so uploads cannot deadlock on each other. */
export async function* chargedBody(
  body: AsyncIterable<Uint8Array>,
  takeMemory: () => Promise<void>,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0;
  for await (const part of body) {
    if (bytes <= limits.httpStepBytes && bytes + part.length > limits.httpStepBytes) await takeMemory();
    bytes += part.length;
    yield part;
  }
}

export interface Pacing {
  readonly signal: AbortSignal;
  readonly cache: BlockCache | undefined;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly tryReadAhead: () => Release | undefined;
}

/** Reads whole chunks ahead while the client keeps up and its share allows it, and one step at a time otherwise. It never waits for a share. */
export async function* pacedRead(
  file: Pick<RemoteFile, 'read'>,
  { start, end }: ByteRange,
  { signal, cache, clock, tryReadAhead }: Pacing,
): AsyncGenerator<Uint8Array, void, undefined> {
  const stepBytes = limits.httpStepBytes;
  const options = { signal, fetch: 'blocks', chunksInFlight: limits.httpChunksAhead, ...(cache && { cache }) } as const;
  // Bytes sent since the client was last slow. Socket buffers take megabytes at once, so one quick step proves nothing.
  let quickBytes = Number.POSITIVE_INFINITY;
  for (let at = start; at < end; ) {
    const release = end - at > stepBytes && quickBytes >= 2 * limits.chunkBytesMax ? tryReadAhead() : undefined;
    const stop = release !== undefined || end - at <= stepBytes ? end : at - (at % stepBytes) + stepBytes;
    const from = at;
    try {
      for await (const part of file.read({ start: at, end: stop }, options)) {
        const startedMs = clock.monotonicMs();
        yield part;
        at += part.length;
        const isSlow =
          clock.monotonicMs() - startedMs >
          (limits.httpSlowChunkMs * Math.max(part.length, stepBytes)) / limits.chunkBytesMax;
        quickBytes = isSlow ? 0 : quickBytes + part.length;
        if (isSlow) break;
      }
    } finally {
      release?.();
    }
    // The range extends beyond the end of the file.
    if (at === from) return;
  }
}
