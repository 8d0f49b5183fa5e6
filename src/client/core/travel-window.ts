// How many bytes of chunks a client has on their way at once. It begins with two chunks and grows while that makes none of them slower, as TCP Vegas does
// (Brakmo and Peterson, 1995): more would only wait in a queue, and be lost when the client dies.
// Its minimum depends on how long chunks take. Pure.

import { limits, MiB } from '../../base/limits.ts';

export interface TravelWindow {
  readonly bytes: number;
  /** The shortest time lately, of what travels with nobody in its way. */
  readonly fastestMsPerMiB: number;
  /** By the time that the latest chunk took. */
  readonly link: 'fast' | 'distant' | 'slow';
}

export const firstWindow: TravelWindow = { bytes: limits.travelBytesFast, fastestMsPerMiB: Number.POSITIVE_INFINITY, link: 'fast' };

/** So much longer than the fastest is no queue yet. */
const slack = 2;
/** The network may have changed: the fastest time is believed a little less with each that is slower. */
const forgetting = 1.0005;

const bytesMinOf = { fast: limits.travelBytesFast, distant: limits.travelBytesDistant, slow: limits.chunkBytesMax } as const;

export function afterTravel(window: TravelWindow, { bytes, ms }: { readonly bytes: number; readonly ms: number }): TravelWindow {
  // Small ones tell how far away seeders are, not how busy.
  if (bytes < MiB) return window;
  const msPerMiB = Math.max(0.01, (ms * MiB) / bytes);
  const fastestMsPerMiB = Math.min(window.fastestMsPerMiB * forgetting, msPerMiB);
  const link = ms > limits.slowChunkMs ? 'slow' : ms > limits.distantChunkMs ? 'distant' : 'fast';
  const change = link !== 'slow' && msPerMiB <= slack * fastestMsPerMiB ? (bytes * bytes) / window.bytes : -bytes / 2;
  // A higher minimum is approached chunk by chunk: the link may be slow with one more.
  const bytesMin = Math.min(bytesMinOf[link], window.bytes + bytes);
  return { bytes: Math.min(limits.travelBytesMax, Math.max(bytesMin, window.bytes + change)), fastestMsPerMiB, link };
}
